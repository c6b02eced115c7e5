import { type Clock, type Instant } from '@whoosh/stdx';
import { type ForgeErrorKind } from '../errors.ts';
import { type Forge, type ForgeRepository, type Statuses, type Webhooks, type Writers } from '../forge.ts';
import { type Repository, type User } from '../model.ts';
import { memoryBranches } from './branches.ts';
import { memoryCi } from './ci.ts';
import { memoryConflicts, memoryDiffs } from './diffs.ts';
import { addCommit } from './history.ts';
import { issuePage, memoryIssues, memoryLabels } from './issues.ts';
import { memoryMerging } from './merging.ts';
import { otherActions, type OtherActions } from './other-actions.ts';
import { memoryMilestones } from './planning.ts';
import { memoryPulls } from './pulls.ts';
import { type Context, refuse, remote, type StoredRepository } from './state.ts';

type Facts = Partial<
  Pick<
    Repository,
    'fullName' | 'defaultBranch' | 'isArchived' | 'hasIssues' | 'hasPullRequests' | 'mergeStyle'
  >
>;

/**
 * A forge for tests that need speed or a manual clock. People act through {@link as}; the other methods do what the interface does not
 * offer. All repositories are public. It has no organizations, forks, submodules, signatures, CI of its own or deliveries.
 */
export class MemoryForge {
  /** While it is set, every call fails with this kind. */
  failure: ForgeErrorKind | undefined;
  readonly #clock: Clock;
  readonly #users = new Map<string, User>();
  readonly #repositories = new Map<number, StoredRepository>();
  #lastId = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** The owner administers it. Unless it is empty, `main` has a README. Returns the id. */
  createRepository(fullName: string, { isEmpty = false } = {}): number {
    const id = ++this.#lastId;
    const owner = fullName.replace(/\/.*/, '');
    const features = {
      isMirror: false,
      isArchived: false,
      hasIssues: true,
      hasPullRequests: true,
      hasActions: false,
    };
    const repository: StoredRepository = {
      facts: { id, fullName, description: '', defaultBranch: 'main', mergeStyle: 'merge', ...features },
      roles: new Map([[owner, 'admin']]),
      issues: [],
      labels: new Map(),
      milestones: new Map(),
      webhooks: new Map(),
      commits: new Map(),
      branches: new Map(),
      pushedAt: this.#now(),
      statuses: new Map(),
      reactions: new Map(),
      protections: new Map(),
    };
    if (!isEmpty)
      repository.branches.set('main', addCommit(repository, owner, [], new Map([['README.md', '']])));
    this.#repositories.set(id, repository);
    return id;
  }

  editRepository(id: number, facts: Facts): void {
    Object.assign(this.#stored(id).facts, facts);
  }

  /** @param login in lower case */
  setRole(id: number, login: string, role: 'read' | 'write' | 'admin'): void {
    if (role === 'read') this.#stored(id).roles.delete(login);
    else this.#stored(id).roles.set(login, role);
  }

  setCheck(id: number, hash: string, name: string, state: string): void {
    const status = { id: ++this.#lastId, context: name, status: state, description: '', target_url: '' };
    this.#stored(id)
      .statuses.getOrInsert(hash, [])
      .push({ ...status, updated_at: this.#now() });
  }

  /** Replaces a rule of the same name. */
  protect(
    id: number,
    rule: string,
    settings: {
      canPush: boolean;
      requiredChecks: readonly string[];
      needsSignatures?: boolean;
      approvals?: number;
    },
  ): void {
    this.#stored(id).protections.set(rule, { rule, ...settings, users: undefined, hasTeams: false });
  }

  /** The forge as this user sees it. The first call creates the user. */
  as(login: string): Forge {
    const user = this.#user(login);
    const now = (): Instant => this.#now();
    const state = (): string => this.failure ?? 'ok';
    const all = (): StoredRepository[] => this.#answer([...this.#repositories.values()]);
    const forge: Forge = {
      get state() {
        return state();
      },
      get time() {
        return now();
      },
      within: () => forge,
      isSystemUser: () => false,
      isTokenOnlyUser: () => Promise.try(() => this.#answer(true)),
      repository: (id) => openRepository(this.#context(user, id)),
      listPushedRepositories: (since) =>
        Promise.try(() => all().flatMap(({ facts, pushedAt }) => (pushedAt >= since ? facts.id : []))),
      async *searchIssues(since) {
        yield issuePage(all(), { since, withPulls: true }, now());
      },
      ...remote<
        Pick<
          Forge,
          'getServer' | 'getOwnUser' | 'checkToken' | 'hasSigningKey' | 'getRepository' | 'listRepositories'
        >
      >({
        getServer: () =>
          this.#answer({
            product: 'Memory',
            version: '1',
            capabilities: { checkEvents: false, jobLogs: false, signInScopes: false },
            warnings: [],
          }),
        getOwnUser: () => this.#answer(user),
        checkToken: () => this.#answer({ login, checks: [] }),
        hasSigningKey: () => this.#answer(false),
        getRepository: (key) => {
          const found = all().find(({ facts }) => facts.id === key || facts.fullName === key);
          return repositoryView(found ?? refuse('not_found', `The repository ${key} does not exist.`), user);
        },
        listRepositories: (limit) =>
          all()
            .filter(({ roles }) => roles.has(login))
            .slice(0, limit)
            .map((each) => repositoryView(each, user)),
      }),
    };
    return forge;
  }

  /** What a user can do and see in a repository beyond the interface of a forge. */
  otherActions(login: string, id: number): OtherActions {
    return otherActions(this.#context(this.#user(login), id));
  }

  #user(login: string): User {
    return this.#users.getOrInsertComputed(login, () => ({ id: ++this.#lastId, login }));
  }

  #now(): Instant {
    return Math.floor(this.#clock.now() / 1_000) * 1_000;
  }

  #context(user: User, id: number): Context {
    return {
      user,
      now: () => this.#now(),
      nextId: () => ++this.#lastId,
      userNamed: (login) => this.#users.get(login),
      open: (need) => this.#open(id, user, need),
    };
  }

  #answer<T>(value: T): T {
    return this.failure === undefined ? value : refuse(this.failure, 'The test lets the forge fail.');
  }

  #stored(id: number): StoredRepository {
    return this.#repositories.get(id) ?? refuse('not_found', `The repository ${id} does not exist.`);
  }

  #open(id: number, { login }: User, need: Parameters<Context['open']>[0]): StoredRepository {
    const repository = this.#stored(this.#answer(id));
    const role = repository.roles.get(login);
    if ((need === 'write' && role === undefined) || (need === 'admin' && role !== 'admin'))
      refuse('forbidden', `${login} lacks the role ${need}.`);
    if (repository.facts.isArchived && (need === 'comment' || need === 'write'))
      refuse('archived', 'The repository is archived.');
    return repository;
  }
}

function repositoryView({ pushedAt, facts, roles, branches }: StoredRepository, { login }: User): Repository {
  const [owner = '', name = ''] = facts.fullName.split('/');
  const rights = { canPush: roles.has(login), canAdminister: roles.get(login) === 'admin' };
  return {
    ...facts,
    ...rights,
    owner,
    name,
    url: `http://forge.invalid/${facts.fullName}`,
    isEmpty: branches.size === 0,
    changedAt: pushedAt,
  };
}

function openRepository(context: Context): ForgeRepository {
  const { login } = context.user;
  const readWriters = (): Writers => {
    const logins = new Set(context.open().roles.keys());
    const answers = new Map<string, boolean>();
    const canWrite = (name: string): boolean =>
      logins.has(name) || answers.getOrInsertComputed(name, () => context.open().roles.has(name));
    return remote<Writers>({ check: (name) => (canWrite(name.toLowerCase()) ? 'granted' : 'denied') });
  };
  return {
    get: () => Promise.try(() => repositoryView(context.open(), context.user)),
    getWriters: () => Promise.try(readWriters),
    ...remote<Pick<ForgeRepository, 'checkReader' | 'getServerUrls' | 'findOwnAuthor'>>({
      checkReader: () => context.open() && 'granted',
      getServerUrls: () => context.open() && ['http://forge.invalid/'],
      findOwnAuthor: () => context.open() && { name: login, email: `${login}@example.com` },
    }),
    issues: memoryIssues(context),
    ci: memoryCi(context),
    conflicts: memoryConflicts(context),
    diffs: memoryDiffs(context),
    labels: memoryLabels(context),
    milestones: memoryMilestones(context),
    pulls: memoryPulls(context),
    branches: memoryBranches(context),
    merging: memoryMerging(context),
    statuses: remote<Statuses>({
      create(hash, { name, state, description, url }) {
        const status = { id: context.nextId(), context: name, status: state, description, target_url: url };
        context
          .open('write')
          .statuses.getOrInsert(hash, [])
          .push({ ...status, updated_at: context.now() });
      },
    }),
    webhooks: remote<Webhooks>({
      list: () => [...context.open('admin').webhooks.values()],
      create(url) {
        const id = context.nextId();
        context.open('admin').webhooks.set(id, { id, url, isComplete: true });
        return id;
      },
      delete: (id) => void context.open('admin').webhooks.delete(id),
    }),
  };
}
