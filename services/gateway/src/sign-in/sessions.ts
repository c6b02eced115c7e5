import { randomBytes } from 'node:crypto';
import { type Bus } from '@whoosh/bus';
import { CallError, type Principal, signIn } from '@whoosh/contracts';
import { BoundedSet } from '@whoosh/stdx';
import { HttpError } from '../domain/failure.ts';
import { type KnownCaller, SESSION_ENDED, tokenDigest, GATEWAY } from '../domain/identity.ts';
import { ALL_RIGHTS, type Rights } from '../domain/rights.ts';
import { ShortCache } from './short-cache.ts';

/** After this time, every replica knows of a sign-out. It adds to the time for which the monitor keeps rights. */
const SESSION_KEPT_MS = 2_000;
/** The monitor may have to ask Gitea several times. */
const CALL = { principal: GATEWAY, timeoutMs: 10_000 };
const TOKEN_BYTES = 32;
const VALID_KEYS_MAX = 10_000;

interface Session {
  readonly principal: Principal;
  readonly expiresAtMs: number;
  readonly rights: Rights;
}

interface Finish {
  readonly attempt: string;
  readonly response: string;
  readonly token_sha256?: string | undefined;
}

/** The sessions of people who have signed in with Gitea. The monitor stores them, so they hold on all replicas and after a restart. */
export class Sessions {
  readonly #bus: Bus;
  readonly #sessions = new ShortCache<Session | undefined>(SESSION_KEPT_MS);
  readonly #state = new ShortCache<signIn.SignInState>(SESSION_KEPT_MS);
  readonly #validKeys = new BoundedSet<string>(VALID_KEYS_MAX);

  constructor(bus: Bus) {
    this.#bus = bus;
  }

  /**
   * Undefined when the token has no session. Throws 503 when the person's rights are unknown.
   * @param beforeSearch throws to refuse the search for a token that this replica has not seen valid
   */
  async identify(digest: Buffer, beforeSearch?: () => Promise<void>): Promise<KnownCaller | undefined> {
    const sessionKey = digest.toString('hex');
    if (!this.#validKeys.has(sessionKey)) await beforeSearch?.();
    const session = await this.#read(sessionKey);
    if (session === undefined) return undefined;
    const readRights = async (): Promise<Rights> => {
      const now = await this.#read(sessionKey);
      if (now === undefined) throw new HttpError('unauthenticated', SESSION_ENDED);
      return now.rights;
    };
    return { principal: session.principal, expiresAtMs: session.expiresAtMs, sessionKey, readRights };
  }

  readState(): Promise<signIn.SignInState> {
    return this.#state.read('', async () => {
      const { address, problem } = await this.#bus.call(signIn.checkSignIn, {}, CALL);
      return { address, problem };
    });
  }

  start() {
    return this.#bus.call(signIn.startSignIn, {}, CALL);
  }

  /** The command line makes its own token and lets the browser pass the digest. A browser gets its token here. */
  async finish({ attempt, response, token_sha256: given }: Finish) {
    const token = `${signIn.SESSION_TOKEN_PREFIX}${randomBytes(TOKEN_BYTES).toString('base64url')}`;
    const key = given ?? tokenDigest(token).toString('hex');
    const opened = await this.#bus.call(signIn.finishSignIn, { attempt, response, token_sha256: key }, CALL);
    this.#sessions.forget(key);
    return { ...opened, token: given === undefined ? token : null };
  }

  async end(token: string): Promise<void> {
    const key = tokenDigest(token).toString('hex');
    await this.#bus.call(signIn.endSession, { token_sha256: key }, CALL);
    this.#sessions.forget(key);
  }

  #read(key: string): Promise<Session | undefined> {
    return this.#sessions.read(key, async () => {
      const { person } = await this.#bus
        .call(signIn.resolveSession, { token_sha256: key }, CALL)
        .catch(rightsUnknown);
      if (person === null) this.#validKeys.delete(key);
      else this.#validKeys.add(key);
      return person === null ? undefined : sessionOf(person);
    });
  }
}

function sessionOf({ login, expires_at: expiresAt, repositories }: signIn.SignedInPerson): Session {
  const reached = repositories?.map(
    ({ id, full_name: name, may_write: mayWrite }) => [id, { id, name, mayWrite }] as const,
  );
  return {
    principal: {
      kind: 'user',
      id: login,
      role: reached === undefined ? 'admin' : 'user',
      is_gitea_login: true,
    },
    expiresAtMs: Date.parse(expiresAt),
    rights: reached === undefined ? ALL_RIGHTS : { kind: 'limited', repositories: new Map(reached) },
  };
}

function rightsUnknown(error: unknown): never {
  if (!(error instanceof CallError) || error.code === 'internal') throw error;
  throw new CallError(
    'unavailable',
    'WHOOSH cannot read your rights, because Gitea or the monitor does not answer. Try again in a moment.',
    { cause: error },
  );
}
