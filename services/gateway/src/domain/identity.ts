import { hash, timingSafeEqual } from 'node:crypto';
import * as z from 'zod';
import { gateway, Id, type Principal, seatIdOf } from '@whoosh/contracts';
import { type Rights } from './rights.ts';

/** The claims that a JWT must have. The gateway ignores all others. */
const Claims = z.object({
  user_id: gateway.TokenUser,
  role: z.enum(['admin', 'user', 'agent', 'service']),
  exp: z.number(),
  deployment_id: Id.optional(),
  assignment_id: Id.optional(),
  run_id: Id.optional(),
  generation: z.int().min(1).optional(),
});

/** Older gateways do not know this role. So they refuse the token, instead of ignoring its limit. */
const LimitedClaims = Claims.pick({ user_id: true, exp: true }).extend({
  role: z.literal('limited'),
  repository_ids: z.array(Id).max(gateway.TOKEN_REPOSITORIES_MAX),
  may_write: z.boolean(),
});

export interface RepositoryLimit {
  readonly ids: readonly string[];
  readonly mayWrite: boolean;
}

export function limitClaims({ ids, mayWrite }: RepositoryLimit) {
  return { role: 'limited', repository_ids: ids, may_write: mayWrite };
}

/** Returns the caller of a token that is limited to repositories. Undefined for all other claims. */
export function callerOfLimitedClaims(
  claims: unknown,
  rightsReader: (limit: RepositoryLimit) => () => Promise<Rights>,
): KnownCaller | undefined {
  const read = LimitedClaims.safeParse(claims);
  if (!read.success) return undefined;
  const { user_id: id, exp, repository_ids: ids, may_write: mayWrite } = read.data;
  const principal: Principal = { kind: 'user', id, role: 'user' };
  return { principal, expiresAtMs: exp * 1_000, readRights: rightsReader({ ids, mayWrite }) };
}

export const SESSION_ENDED = 'This sign-in has ended. Sign in again.';

const KIND_OF_ROLE = { admin: 'user', user: 'user', agent: 'agent', service: 'service' } as const;

export interface KnownCaller {
  readonly principal: Principal;
  /** When the token expires, in Unix milliseconds. Event streams end then. */
  readonly expiresAtMs?: number;
  /**
   * Returns the repositories that the caller reaches now. Missing for a caller without such a limit. It throws an `HttpError` when the
   * sign-in has ended or the rights are unknown. Results are cached, so streams can ask for each event.
   */
  readonly readRights?: () => Promise<Rights>;
  /** Event streams end when this becomes true. */
  readonly isRevoked?: () => Promise<boolean>;
  /** Names the sign-in of a person who has signed in with Gitea. */
  readonly sessionKey?: string;
}

/** Returns the caller that the claims of a verified JWT name. Undefined when a claim is missing or invalid. */
export function callerOfClaims(claims: unknown): KnownCaller | undefined {
  const read = Claims.safeParse(claims);
  if (!read.success) return undefined;
  const { user_id: id, role, exp, deployment_id, assignment_id, run_id, generation } = read.data;
  const principal: Principal = { kind: KIND_OF_ROLE[role], id, role };
  if (deployment_id !== undefined) principal.deployment_id = deployment_id;
  if (assignment_id !== undefined) principal.assignment_id = assignment_id;
  if (run_id !== undefined) principal.run_id = run_id;
  if (generation !== undefined) principal.generation = generation;
  return { principal, expiresAtMs: exp * 1_000 };
}

const ModelClaims = Claims.extend({
  role: z.literal('model'),
  generation: z.int().min(1),
}).refine((claims) => seatIdOf(claims) !== undefined);

/**
 * Returns the agent that a model token belongs to. A coding agent gets this token and only the model relay accepts it: its role is
 * unknown everywhere else.
 */
export function callerOfModelClaims(claims: unknown): KnownCaller | undefined {
  const read = ModelClaims.safeParse(claims);
  if (!read.success) return undefined;
  return callerOfClaims({ ...read.data, role: 'agent' });
}

/** Returns the digest that the gateway uses to compare, count and name a token. So the token itself is never stored. */
export function tokenDigest(token: string): Buffer {
  return hash('sha256', token, 'buffer');
}

/**
 * Returns the service that has this token. Compares all known tokens in constant time, so that the response time does not reveal parts
 * of a token.
 */
export function callerOfServiceToken(presented: Buffer, known: readonly Buffer[]): KnownCaller | undefined {
  let found = false;
  for (const digest of known) if (timingSafeEqual(presented, digest)) found = true;
  if (!found) return undefined;
  const name = presented.toString('hex').slice(0, 12);
  return { principal: { kind: 'service', id: `service:${name}`, role: 'service' } };
}

/** Returns a caller with a join token. The orchestrator checks the token when the agent registers. */
export function callerOfJoinToken(presented: Buffer): KnownCaller {
  return {
    principal: { kind: 'join', id: 'join', role: 'none', token_sha256: presented.toString('hex') },
  };
}

const BEARER_CHARACTERS = 'A-Za-z0-9._~+/=-';
const BEARER_LENGTH_MAX = 8_192;
const BEARER = new RegExp(`^Bearer +([${BEARER_CHARACTERS}]{1,${BEARER_LENGTH_MAX}})$`, 'i');
const TOKEN = new RegExp(`^[${BEARER_CHARACTERS}]{1,${BEARER_LENGTH_MAX}}$`);

/** Returns the token of an `Authorization: Bearer …` header, or undefined. */
export function bearerToken(header: string | undefined): string | undefined {
  return BEARER.exec(header ?? '')?.[1];
}

const BASIC = /^Basic +([A-Za-z0-9+/]+={0,2})$/i;

/** Returns the password of an `Authorization: Basic …` header, or undefined. The user name has no meaning. */
export function passwordOf(header: string | undefined): string | undefined {
  const [, encoded] = BASIC.exec(header ?? '') ?? [];
  if (encoded === undefined || encoded.length > 2 * BEARER_LENGTH_MAX) return undefined;
  const text = Buffer.from(encoded, 'base64').toString('utf8');
  const password = text.slice(text.indexOf(':') + 1);
  return text.includes(':') && TOKEN.test(password) ? password : undefined;
}

/** Whether a token has the form of a JWT: three parts separated by dots. Service tokens and join tokens must not have it. */
export function looksLikeJwt(token: string): boolean {
  return /^[A-Za-z0-9_-]+\.[A-Za-z0-9_-]+\.[A-Za-z0-9_-]*$/.test(token);
}

/** Returns why a configured service token cannot work, or undefined when it can. The text never contains the token. */
export function tokenProblem(token: string): string | undefined {
  if (token.length > BEARER_LENGTH_MAX) return `is longer than ${BEARER_LENGTH_MAX} characters`;
  if (!TOKEN.test(token)) return 'has invalid characters: use A-Z a-z 0-9 . _ ~ + / = -';
  if (looksLikeJwt(token)) return 'has the form of a JWT (a.b.c): use a token without two dots';
  return undefined;
}

export const GATEWAY: Principal = { kind: 'service', id: 'gateway', role: 'service' };

/** The caller, or the reason why the token is not valid. */
export type Identity =
  | { readonly known: true; readonly caller: KnownCaller; readonly digest: Buffer }
  | {
      readonly known: false;
      readonly why: 'missing' | 'malformed' | 'unknown' | 'expired' | 'ended' | 'revoked';
    };

export function isRevocable({ principal }: KnownCaller): boolean {
  return principal.kind === 'user' || principal.kind === 'service';
}
