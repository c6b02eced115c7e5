import { type git } from '@whoosh/contracts';
import { type Instant } from '@whoosh/stdx';
import { isForgeError } from '../errors.ts';
import { type Connection, type Forge, type ForgeRepository } from '../forge.ts';
import { type IssuePage, type Repository, type Server, type User } from '../model.ts';
import { encodePath } from './domain/address.ts';
import { serverUrls } from './domain/server-urls.ts';
import { GiteaCi } from './actions/ci.ts';
import { GiteaBranches } from './branches.ts';
import { GiteaConflicts } from './conflicts.ts';
import { GiteaDiffs } from './diffs.ts';
import { RepositoryDocument, UserDocument } from './documents.ts';
import { Api } from './http/api.ts';
import { PublicLinks } from './http/public-links.ts';
import { type GiteaOptions, GiteaRequests } from './http/requests.ts';
import { GiteaIssues, readIssuePages } from './issues.ts';
import { giteaLabels } from './labels.ts';
import { giteaMerging } from './merging.ts';
import { giteaMilestones } from './milestones.ts';
import { findOwnAuthor } from './own-author.ts';
import { GiteaPullRequests } from './pull-requests.ts';
import { listPushedRepositories } from './pushes.ts';
import { checkReader } from './readers.ts';
import { RepositoryScope, Session } from './scope.ts';
import { readServer } from './server.ts';
import { hasSigningKey } from './signing-keys.ts';
import { giteaStatuses } from './statuses.ts';
import { checkToken, isTokenOnlyUser } from './token.ts';
import { giteaWebhooks } from './webhooks.ts';
import { readWriters } from './writers.ts';

/** Shorter than the deadline of a call, so that the caller gets the reason. */
const CALL_TIMEOUT_MS = 3_500;
const SYSTEM_USERS: ReadonlySet<string> = new Set(['gitea-actions', 'forgejo-actions']);

/** The adapter for Gitea and Forgejo. Opening it makes no request. */
export function openGitea(options: GiteaOptions): Forge {
  const requests = new GiteaRequests(options);
  return new Gitea(requests, new Api(requests, options.log, {}, new PublicLinks(requests)), new WeakMap());
}

class Gitea implements Forge {
  readonly #requests: GiteaRequests;
  readonly #api: Api;
  readonly #sessions: WeakMap<Connection, Session>;

  constructor(requests: GiteaRequests, api: Api, sessions: WeakMap<Connection, Session>) {
    this.#requests = requests;
    this.#api = api;
    this.#sessions = sessions;
  }

  get state(): string {
    return this.#requests.state;
  }

  get time(): Instant | undefined {
    return this.#requests.serverTime;
  }

  within(signal: AbortSignal, requestMs = CALL_TIMEOUT_MS): Forge {
    const api = this.#api.with({ signal, retriesMax: 0, timeoutMs: requestMs });
    return new Gitea(this.#requests, api, this.#sessions);
  }

  getServer(): Promise<Server> {
    return readServer(this.#api);
  }

  async getOwnUser(): Promise<User | undefined> {
    const session = this.#session();
    if (session.ownUser !== undefined || !session.mayReadUser) return session.ownUser;
    try {
      session.ownUser = await this.#api.get('/user', UserDocument);
    } catch (error) {
      if (!isForgeError(error, 'forbidden')) throw error;
      session.mayReadUser = false;
    }
    return session.ownUser;
  }

  isTokenOnlyUser(): Promise<boolean> {
    return isTokenOnlyUser(this.#api);
  }

  checkToken(): ReturnType<Forge['checkToken']> {
    return checkToken(this.#api);
  }

  hasSigningKey(key: git.SigningKey): Promise<boolean | undefined> {
    return hasSigningKey(this.#api, key);
  }

  isSystemUser(login: string): boolean {
    return SYSTEM_USERS.has(login.toLowerCase());
  }

  async getRepository(idOrFullName: number | string): Promise<Repository> {
    if (typeof idOrFullName === 'number') return this.#scope(idOrFullName).get();
    return this.#api.get(`/repos/${encodePath(idOrFullName)}`, RepositoryDocument);
  }

  async listRepositories(limit: number): Promise<Repository[]> {
    const found: Repository[] = [];
    for await (const { entries, response } of this.#api.pages('/user/repos')) {
      found.push(...this.#api.readable(response.path, entries, RepositoryDocument));
      if (found.length >= limit) break;
    }
    return found.slice(0, limit);
  }

  searchIssues(since: Instant): AsyncIterable<IssuePage> {
    return readIssuePages(this.#api, '/repos/issues/search', { since, withPulls: true });
  }

  listPushedRepositories(since: Instant): Promise<number[] | undefined> {
    return listPushedRepositories(this.#api, since);
  }

  repository(id: number): ForgeRepository {
    const scope = this.#scope(id);
    const getOwnUser = (): Promise<User | undefined> => this.getOwnUser();
    const pulls = new GiteaPullRequests(scope, getOwnUser);
    return {
      get: () => scope.get(),
      getWriters: () => readWriters(scope),
      checkReader: (login) => checkReader(scope, login),
      getServerUrls: async () =>
        serverUrls(await scope.getCloneUrls(), this.#requests.connection?.baseUrl ?? ''),
      findOwnAuthor: (issue) => findOwnAuthor(scope, issue),
      issues: new GiteaIssues(scope),
      ci: new GiteaCi(scope),
      conflicts: new GiteaConflicts(scope),
      labels: giteaLabels(scope),
      milestones: giteaMilestones(scope),
      pulls,
      diffs: new GiteaDiffs(scope, pulls),
      branches: new GiteaBranches(scope, getOwnUser),
      statuses: giteaStatuses(scope),
      merging: giteaMerging(scope),
      webhooks: giteaWebhooks(scope),
    };
  }

  #scope(id: number): RepositoryScope {
    return new RepositoryScope(this.#api, this.#session(), id);
  }

  #session(): Session {
    const { connection } = this.#requests;
    return connection === undefined
      ? new Session()
      : this.#sessions.getOrInsertComputed(connection, () => new Session());
  }
}
