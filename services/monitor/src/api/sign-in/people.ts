import { setTimeout as delay } from 'node:timers/promises';
import { isForgeError, type PersonAccess, type PersonTokens, type SignIn } from '@whoosh/forge';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { type SessionStore, type StoredGrant } from './session-store.ts';
import { type OpenForge, refusal } from './setup.ts';

export interface PersonRights {
  readonly login: string;
  /** Undefined for an administrator. */
  readonly access: PersonAccess | undefined;
}

interface Options {
  readonly sessions: SessionStore;
  readonly log: Log;
  readonly administrators: readonly string[];
  readonly openForge: () => Promise<OpenForge | undefined>;
}

/** Another replica may have used the refresh token a moment ago. It stores the new one within this time. */
const OTHER_REPLICA_MS = 1_000;
const ATTEMPTS_MAX = 3;

/** Asks Gitea for the rights of a person, with the person's tokens, and renews these when they have expired. */
export class People {
  readonly #options: Options;

  constructor(options: Options) {
    this.#options = options;
  }

  /** Returns undefined after it has ended the sessions, when Gitea no longer accepts the person. Throws when the rights are unknown. */
  async read(
    grantKey: string,
    giteaIds: readonly number[],
    before?: PersonRights,
  ): Promise<PersonRights | undefined> {
    const { sessions, log, openForge } = this.#options;
    const forge = await openForge();
    if (forge === undefined) throw refusal('no_answer');
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      const grant = await sessions.readGrant(grantKey);
      if (grant === undefined) return undefined;
      const isSameServer = grant.credentials.baseUrl === forge.connection.baseUrl;
      const rights = isSameServer
        ? await this.#ask(forge.signIn, grant.credentials.tokens, giteaIds, before)
        : 'locked';
      if (typeof rights === 'object') return rights;
      if (rights === 'expired' && (await this.#renew(forge.signIn, grant))) continue;
      if (!(await sessions.endGrant(grant))) continue;
      log.info(
        { grant: grantKey, login: before?.login },
        'sessions ended, gitea no longer accepts the person',
      );
      return undefined;
    }
    throw refusal('no_answer');
  }

  async #ask(
    signIn: SignIn,
    tokens: PersonTokens,
    giteaIds: readonly number[],
    before: PersonRights | undefined,
  ): Promise<PersonRights | 'locked' | 'expired'> {
    try {
      const person = await signIn.readPerson(tokens);
      if (person === undefined) return 'locked';
      const { login } = person;
      const isListed = this.#options.administrators.some(
        (name) => name.toLowerCase() === login.toLowerCase(),
      );
      if (person.isAdmin || isListed) return { login, access: undefined };
      return { login, access: await signIn.readAccess(tokens, person, giteaIds, before?.access) };
    } catch (error) {
      if (isForgeError(error, 'unauthenticated')) return 'expired';
      throw error;
    }
  }

  /** Returns false when Gitea refuses. */
  async #renew(signIn: SignIn, { key, credentials }: StoredGrant): Promise<boolean> {
    try {
      const tokens = await signIn.refresh(credentials.application, credentials.tokens);
      await this.#options.sessions.saveGrant(key, { ...credentials, tokens });
      return true;
    } catch (error) {
      if (!isForgeError(error, 'unauthenticated')) throw error;
      await delay(OTHER_REPLICA_MS);
      return false;
    }
  }
}
