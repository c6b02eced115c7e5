import { BoundedMap } from '@whoosh/stdx';
import { errors, type JWTPayload, jwtVerify } from 'jose';
import { type Request, type RequestHandler } from 'express';
import { signIn } from '@whoosh/contracts';
import {
  isRevocable,
  type Identity,
  bearerToken,
  callerOfClaims,
  callerOfJoinToken,
  callerOfLimitedClaims,
  callerOfModelClaims,
  callerOfServiceToken,
  type KnownCaller,
  looksLikeJwt,
  tokenDigest,
} from '../domain/identity.ts';
import { type LimitedTokens } from '../sign-in/limited-tokens.ts';
import { type Sessions } from '../sign-in/sessions.ts';
import { type TokenRecords } from '../sign-in/token-records.ts';
import { stateOf } from './request-state.ts';

export interface AuthSecrets {
  /** The current secret first, then the previous ones during a rotation. */
  readonly jwt: readonly string[];
  readonly serviceTokens: readonly string[];
}

interface People {
  readonly tokens: Pick<LimitedTokens, 'rightsReader'>;
  readonly sessions: Pick<Sessions, 'identify'>;
  readonly records?: Pick<TokenRecords, 'isRevoked'>;
}

/** The allowed difference between the clocks of two machines. */
const CLOCK_TOLERANCE_SECONDS = 5;
const VERIFIED_MAX = 10_000;

/** Finds the caller that a token belongs to. It rejects no request; `authorize` does that for each route. */
export class Authenticator {
  readonly #jwtKeys: readonly Uint8Array[];
  readonly #serviceDigests: readonly Buffer[];
  readonly #people: People;
  /** The claims of tokens with a valid signature, by digest. The keys do not change while the process runs. */
  readonly #verified = new BoundedMap<string, JWTPayload>(VERIFIED_MAX);

  constructor(secrets: AuthSecrets, people: People) {
    this.#people = people;
    this.#jwtKeys = secrets.jwt.map((secret) => new TextEncoder().encode(secret));
    this.#serviceDigests = secrets.serviceTokens.map(tokenDigest);
  }

  async identify(
    authorization: string | undefined,
    takesJoinTokens: boolean,
    beforeSearch?: () => Promise<void>,
  ): Promise<Identity> {
    if (authorization === undefined || authorization === '') return { known: false, why: 'missing' };
    const token = bearerToken(authorization);
    if (token === undefined) return { known: false, why: 'malformed' };
    if (!token.startsWith(signIn.SESSION_TOKEN_PREFIX)) return this.identifyToken(token, takesJoinTokens);
    const digest = tokenDigest(token);
    if (callerOfServiceToken(digest, this.#serviceDigests)) return this.identifyToken(token);
    const caller = await this.#people.sessions.identify(digest, beforeSearch);
    return caller ? { known: true, caller, digest } : { known: false, why: 'ended' };
  }

  async identifyToken(token: string | undefined, takesJoinTokens = false): Promise<Identity> {
    if (token === undefined) return { known: false, why: 'missing' };
    const identity = await this.#verify(token, takesJoinTokens);
    const { records } = this.#people;
    // The token of an agent ends with its seat.
    if (records === undefined || !identity.known || !isRevocable(identity.caller)) return identity;
    const isRevoked = () => records.isRevoked(token);
    return (await isRevoked())
      ? { known: false, why: 'revoked' }
      : { ...identity, caller: { ...identity.caller, isRevoked } };
  }

  async #verify(token: string, takesJoinTokens: boolean): Promise<Identity> {
    const digest = tokenDigest(token);
    if (looksLikeJwt(token)) return this.#fromJwt(token, digest, (claims) => this.#callerOf(claims));
    const caller = callerOfServiceToken(digest, this.#serviceDigests);
    if (caller) return { known: true, caller, digest };
    if (takesJoinTokens) return { known: true, caller: callerOfJoinToken(digest), digest };
    return { known: false, why: 'unknown' };
  }

  /** The agent that a model token belongs to. No other token is valid here. */
  async identifyModel(token: string | undefined): Promise<Identity> {
    if (token === undefined) return { known: false, why: 'missing' };
    return this.#fromJwt(token, tokenDigest(token), callerOfModelClaims);
  }

  #callerOf(claims: unknown): KnownCaller | undefined {
    return (
      callerOfClaims(claims) ??
      callerOfLimitedClaims(claims, (limit) => this.#people.tokens.rightsReader(limit))
    );
  }

  async #fromJwt(token: string, digest: Buffer, readClaims: typeof callerOfClaims): Promise<Identity> {
    const identityOf = (claims: JWTPayload): Identity => {
      const caller = readClaims(claims);
      return caller ? { known: true, caller, digest } : { known: false, why: 'unknown' };
    };
    const name = digest.toString('base64');
    const verified = this.#verified.get(name);
    if (verified !== undefined && isInTime(verified)) return identityOf(verified);
    let isExpired = false;
    for (const key of this.#jwtKeys) {
      try {
        const { payload } = await jwtVerify(token, key, {
          algorithms: ['HS256'],
          clockTolerance: CLOCK_TOLERANCE_SECONDS,
          requiredClaims: ['exp'],
        });
        this.#verified.set(name, payload);
        return identityOf(payload);
      } catch (cause) {
        if (!(cause instanceof errors.JOSEError)) throw cause;
        if (cause instanceof errors.JWTExpired) isExpired = true;
      }
    }
    return { known: false, why: isExpired ? 'expired' : 'unknown' };
  }

  /** @param checkAddress throws for an address above its rate limit, so that invented tokens cannot keep the monitor busy */
  middleware(
    isRegistration: (path: string) => boolean,
    checkAddress: (request: Request) => Promise<void>,
  ): RequestHandler {
    return async (request, _response, next) => {
      const takesJoinTokens = request.method === 'POST' && isRegistration(request.path);
      stateOf(request).identity = await this.identify(request.get('authorization'), takesJoinTokens, () =>
        checkAddress(request),
      );
      next();
    };
  }
}

/** Stricter than the full check, which decides about a token near its limits. */
function isInTime({ nbf = 0, exp = 0 }: JWTPayload): boolean {
  const now = Date.now() / 1_000;
  return nbf <= now && now < exp;
}
