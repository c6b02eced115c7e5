import { randomBytes } from 'node:crypto';
import { type Secret } from '@whoosh/lifecycle/config';
import { type Instant, sha256Hex } from '@whoosh/stdx';
import { SignJWT } from 'jose';
import { type Agent } from '../agents/domain/agent.ts';

const JOIN_TOKEN_BYTES = 32;
/** Agents renew their token from half of this time. */
const AGENT_TOKEN_VALID_MS = 60 * 60 * 1_000;
/** A coding agent reads its token once, and a task can last for hours. */
const MODEL_TOKEN_VALID_MS = 24 * 60 * 60 * 1_000;

/** A token with which the agent of one attempt registers. Only its hash is stored. */
export function newJoinToken(): { token: string; sha256: string } {
  const token = randomBytes(JOIN_TOKEN_BYTES).toString('base64url');
  return { token, sha256: sha256Hex(token) };
}

/** A deployed agent, a registered one, or one that works on an assignment. */
type TokenOwner = Pick<Agent, 'agentId' | 'generation'> &
  Partial<Pick<Agent, 'deploymentId'>> & { readonly assignmentId?: string; readonly runId?: string };

interface IssuedToken {
  readonly token: string;
  readonly expiresAtMs: number;
}

/** Issues the tokens that agents send to the gateway. */
export class AgentTokens {
  readonly #key: Uint8Array;

  constructor(secret: Secret) {
    this.#key = new TextEncoder().encode(secret.reveal());
  }

  async issue(agent: TokenOwner, now: Instant): Promise<IssuedToken> {
    return await this.#sign(agent, 'agent', now, AGENT_TOKEN_VALID_MS);
  }

  /** For the coding agent of a deployed agent. Only the model relay accepts it. */
  async issueForModel(agent: TokenOwner, now: Instant): Promise<IssuedToken> {
    return await this.#sign(agent, 'model', now, MODEL_TOKEN_VALID_MS);
  }

  async #sign(
    { agentId, deploymentId = null, assignmentId, runId, generation }: TokenOwner,
    role: 'agent' | 'model',
    now: Instant,
    validMs: number,
  ): Promise<IssuedToken> {
    const issuedAt = Math.floor(now / 1_000);
    const expiresAt = issuedAt + validMs / 1_000;
    const token = await new SignJWT({
      user_id: agentId,
      role,
      ...(deploymentId !== null && { deployment_id: deploymentId }),
      ...(assignmentId !== undefined && { assignment_id: assignmentId }),
      ...(runId !== undefined && { run_id: runId }),
      ...(generation !== null && { generation }),
    })
      .setProtectedHeader({ alg: 'HS256', typ: 'JWT' })
      .setIssuedAt(issuedAt)
      .setExpirationTime(expiresAt)
      .sign(this.#key);
    return { token, expiresAtMs: expiresAt * 1_000 };
  }
}
