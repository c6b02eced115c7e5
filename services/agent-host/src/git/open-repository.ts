import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type work } from '@whoosh/contracts';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { type Cache, type CheckoutSource, findProgram } from '@whoosh/workspace';
import { type Author } from '@whoosh/workspace/domain';
import { git, GitRunner } from '@whoosh/workspace/git';
import { type Isolation } from '@whoosh/workspace/isolation';
import { type Branches, Checkout } from './checkout.ts';
import { globalConfig } from './domain/git-config.ts';
import { isWorthRepeating } from './domain/transfer-problem.ts';
import { LocalRelay, type RemoteAccess } from './local-relay.ts';
import { Mirror } from './mirror.ts';
import { Remote } from './remote.ts';
import { WorkRepository } from './work-repository.ts';

/** Commits get this author when the monitor is of an earlier version, or its token may not read its user. */
export const UNKNOWN_AUTHOR: Author = { name: 'WHOOSH', email: 'whoosh@localhost' };
const UNKNOWN_SERVER = 'https://gitea.invalid/';

export interface RepositoryOptions {
  /** The folder of the round. */
  readonly folder: string;
  readonly cache: Cache;
  readonly isolation: Isolation;
  readonly remote: RemoteAccess;
  readonly facts: work.GitFacts | undefined;
  /** By default, checkouts are on the default branch. */
  readonly branches?: Omit<Branches, 'main'>;
  /** False when no commit will be pushed. Then the gateway signs none. */
  readonly mayPush?: boolean;
  /** Marks all processes of the round. */
  readonly run: string;
  readonly signal: AbortSignal;
  readonly log: Log;
}

export interface OpenRepository extends AsyncDisposable {
  /** Names the repository in the cache. */
  readonly key: string;
  readonly repository: WorkRepository;
  readonly remote: Remote;
  readonly source: CheckoutSource;
  /** The text of git's global configuration in a checkout. */
  readonly gitConfig: string;
  checkout(folder: string): Checkout;
  /** Packs the objects in the cache. It may run while the agent works. */
  tidy(): Promise<void>;
}

/** Connects the git of one round: the local relay, the mirror in the cache, and the host's own repository. It fetches nothing yet. */
export async function openRepository(options: RepositoryOptions): Promise<OpenRepository> {
  const { folder, cache, facts, isolation, mayPush = true, run, signal, log } = options;
  const {
    author = UNKNOWN_AUTHOR,
    server_urls: serverUrls = [UNKNOWN_SERVER],
    default_branch: main,
  } = facts ?? {};
  const [serverUrl = UNKNOWN_SERVER] = serverUrls;
  await mkdir(folder, { recursive: true, mode: 0o700 });
  await using resources = new AsyncDisposableStack();
  const relay = resources.use(await LocalRelay.start(options.remote, serverUrl));
  const hasLfs = await findLfs();
  const own = join(folder, 'host.gitconfig');
  const config = globalConfig({ author, serverUrls, relayUrl: relay.url('read'), hasLfs });
  await writeFile(own, config, { mode: 0o600 });
  const runner = new GitRunner({ config: own, isolation, isWorthRepeating, run, signal, log });
  const origin = { url: `${serverUrl}${relay.name}.git`, isPartial: !cache.isShared };
  const key = facts?.repository_id ?? `${options.remote.endpoint} ${relay.name}`;
  const mirror = new Mirror(
    resources.use(await cache.use('repository', `${key} ${origin.isPartial}`)),
    origin,
    runner,
    (refs) => relay.listRefs(refs, signal),
  );
  const repository = await WorkRepository.open(join(folder, 'repository.git'), origin, mirror, runner);
  await mkdir(mirror.folder, { recursive: true });
  resources.use(
    isolation.share({
      readable: [own, repository.folder, mirror.folder],
      ports: [Number(new URL(relay.url('read')).port)],
    }),
  );
  const { base = main ?? 'main', own: branch = base } = options.branches ?? {};
  const parts = { repository, mirror, git: runner, origin, hasLfs, refusals: relay.refusals };
  const checkout = (path: string) => new Checkout(path, { own: branch, base, main: main ?? base }, parts);
  const opened = resources.move();
  return {
    key,
    repository,
    remote: new Remote({
      repository,
      relay,
      git: runner,
      author,
      maySign: mayPush && facts?.author !== undefined,
    }),
    source: {
      checkOut: (path, commit) => checkout(path).create(commit),
      restore: (path, commit) => checkout(path).restore(commit),
    },
    gitConfig: config,
    checkout,
    tidy: () => mirror.tidy(),
    [Symbol.asyncDispose]: () => opened.disposeAsync(),
  };
}

/** Git also finds it beside its own programs. */
async function findLfs(): Promise<boolean> {
  if (findProgram('git-lfs', process.env['PATH']) !== undefined) return true;
  return await git(['lfs', 'version'], { cwd: '/' }).then(
    () => true,
    () => false,
  );
}
