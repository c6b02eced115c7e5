import { type Bus } from '@whoosh/bus';
import { CallError, repositories } from '@whoosh/contracts';
import { type RepositoryLimit, GATEWAY } from '../domain/identity.ts';
import { type Rights } from '../domain/rights.ts';
import { ShortCache } from './short-cache.ts';
import { signToken } from './sign-token.ts';

/** After this time, a token follows a repository that was renamed, removed or added again. */
const NAMES_KEPT_MS = 5_000;

export interface NewToken {
  readonly user: string;
  /** owner/name */
  readonly repositories: readonly string[];
  readonly mayWrite: boolean;
  readonly expiresAtMs: number;
}

/** Tokens for some repositories. They contain the ids, because a name can pass to another repository. */
export class LimitedTokens {
  readonly #bus: Bus;
  readonly #secret: string;
  readonly #names = new ShortCache<ReadonlyMap<string, string>>(NAMES_KEPT_MS);

  constructor(bus: Bus, secret: string) {
    this.#bus = bus;
    this.#secret = secret;
  }

  /** Returns the function that reads the present rights of a token. */
  rightsReader({ ids, mayWrite }: RepositoryLimit): () => Promise<Rights> {
    return async () => {
      const names = await this.#names.read('', () => this.#readNames());
      const added = ids.flatMap((id) => {
        const name = names.get(id);
        return name === undefined ? [] : [[id, { id, name, mayWrite }] as const];
      });
      return { kind: 'limited', repositories: new Map(added) };
    };
  }

  async create({ user, repositories: wanted, mayWrite, expiresAtMs }: NewToken) {
    const names = await this.#readNames();
    // The token must work at once, also for a repository that was added a moment ago.
    this.#names.forget('');
    const found = wanted.map((name) => {
      const [entry, other] = [...names].filter(([, each]) => each.toLowerCase() === name.toLowerCase());
      if (entry === undefined)
        throw new CallError(
          'not_found',
          `${name} is not added to WHOOSH. \`whoosh repos\` lists the added ones.`,
        );
      if (other !== undefined)
        throw new CallError(
          'conflict',
          `Two added repositories are named ${name}. Remove the old one first.`,
        );
      return entry;
    });
    const chosen = new Map(found);
    const limit = { ids: [...chosen.keys()], mayWrite };
    return {
      token: await signToken({ user, limit, expiresAtMs }, this.#secret),
      repositories: [...chosen].map(([id, name]) => ({ id, full_name: name, may_write: mayWrite })),
    };
  }

  async #readNames(): Promise<ReadonlyMap<string, string>> {
    const { items } = await this.#bus.call(repositories.listRepositoryNames, {}, { principal: GATEWAY });
    return new Map(items.map(({ id, full_name: name }) => [id, name]));
  }
}
