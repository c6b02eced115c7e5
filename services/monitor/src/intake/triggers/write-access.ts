import { type Clock, type Instant, isDue } from '@whoosh/stdx';
import { type RefusalReason } from './domain/trigger.ts';
import { type GiteaClient } from '../../gitea/client.ts';
import { type TeamDocument } from '../../gitea/documents.ts';

/** A change of somebody's rights counts after this time at the latest. */
const CACHE_MS = 60_000;
/** Gitea's own user for its actions. */
const BUILT_IN_BOTS = ['gitea-actions'];

interface Writers {
  readonly certain: ReadonlySet<string>;
  /** Members of teams that may write, or only read. */
  readonly possible: ReadonlySet<string>;
}

interface Cached {
  readonly writers: Promise<Writers>;
  /** Answers for users who are not certain. */
  readonly others: Map<string, Promise<boolean>>;
  readonly until: Instant;
}

export interface WriteAccessOptions {
  readonly gitea: GiteaClient;
  readonly clock: Clock;
  /** Logins of bots that set labels. Gitea does not tell them from people. */
  readonly bots: readonly string[];
  /** Accepts labels that the monitor's own user has set. */
  readonly acceptOwnUser: boolean;
}

/** Who may start work in a repository: users with write access, but no bots. */
export class WriteAccess {
  readonly #options: WriteAccessOptions;
  readonly #bots: ReadonlySet<string>;
  readonly #cache = new Map<number, Cached>();

  constructor(options: WriteAccessOptions) {
    this.#options = options;
    this.#bots = new Set([...BUILT_IN_BOTS, ...options.bots].map(fold));
  }

  /** Undefined: the user may. Throws when Gitea does not tell. */
  async refusalOf(giteaId: number, login: string): Promise<RefusalReason | undefined> {
    if (this.#bots.has(fold(login))) return 'bot';
    if (!this.#options.acceptOwnUser) {
      const own = await this.#options.gitea.ownUser();
      if (own !== undefined && fold(own.login) === fold(login)) return 'own_user';
    }
    return this.#accessProblem(giteaId, fold(login));
  }

  async #accessProblem(giteaId: number, login: string): Promise<RefusalReason | undefined> {
    const { writers, others } = this.#cached(giteaId);
    const { certain, possible } = await writers;
    if (certain.has(login)) return undefined;
    const known = others.get(login) ?? this.#askFor(giteaId, login, possible.has(login));
    others.set(login, known);
    const canWrite = await known.catch((cause: unknown) => {
      others.delete(login);
      throw cause;
    });
    if (canWrite) return undefined;
    return possible.has(login) ? 'unknown_access' : 'no_write_access';
  }

  /** The lists lack owners of organisations, administrators of the server, and users who got their rights a moment ago. */
  async #askFor(giteaId: number, login: string, isInOrganisation: boolean): Promise<boolean> {
    const { gitea } = this.#options;
    if (await gitea.hasWritePermission(giteaId, login)) return true;
    return isInOrganisation && (await gitea.ownsOrganisation(giteaId, login));
  }

  /**
   * Gitea's list of assignees contains the users with write access, and in an organisation also the members of teams that may only read.
   * With such a team, only the members of the other teams are certain.
   */
  async #readWriters(giteaId: number): Promise<Writers> {
    const { gitea } = this.#options;
    const [assignees, teams] = await Promise.all([gitea.assignees(giteaId), gitea.teams(giteaId)]);
    const listed = new Set(assignees.map(fold));
    const writing = teams.filter(canWriteCode);
    if (writing.length === teams.length) return { certain: listed, possible: new Set() };
    const members = await Promise.all(writing.map(({ id }) => gitea.teamMembers(id)));
    return { certain: new Set(members.flat().map(fold)), possible: listed };
  }

  #cached(giteaId: number): Cached {
    const now = this.#options.clock.now();
    const known = this.#cache.get(giteaId);
    if (known !== undefined && !isDue(known.until, now, CACHE_MS)) return known;
    const writers = this.#readWriters(giteaId).catch((cause: unknown) => {
      this.#cache.delete(giteaId);
      throw cause;
    });
    const cached = { writers, others: new Map<string, Promise<boolean>>(), until: now + CACHE_MS };
    this.#cache.set(giteaId, cached);
    return cached;
  }
}

function canWriteCode({ units_map: units }: TeamDocument): boolean {
  return ['write', 'admin', 'owner'].includes(units['repo.code'] ?? 'none');
}

/** Gitea compares logins without case. */
function fold(login: string): string {
  return login.toLowerCase();
}
