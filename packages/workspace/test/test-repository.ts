import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { deleteFolder, killProcessesWith } from '@whoosh/lifecycle';
import { type EnvironmentPlan } from '@whoosh/environment-plan';
import { quietLog, sharePythonLayer } from '@whoosh/testkit';
import { Cache } from '../src/cache/cache.ts';
import { createEnvironment } from '../src/environment/environment.ts';
import { type Workspace, type CommandEntry, type EnvironmentOptions } from '../src/environment/types.ts';
import { type Isolation, noSandbox } from '../src/isolation/isolation.ts';
import { type LocalRepository, openLocalRepository } from '../src/local/local-repository.ts';
import { UserCheckout } from '../src/local/user-checkout.ts';

type Options = EnvironmentOptions & Pick<LocalRepository, 'repository'>;

const EMPTY_PLAN: EnvironmentPlan = {
  tools: [],
  install: undefined,
  services: [],
  setup: undefined,
  checks: [],
  env: {},
  path: [],
  secrets: [],
  image: undefined,
  recognised: [],
  leftOut: [],
  repairs: [],
};

export function declared(run: string) {
  return { run, isGuessed: false };
}

export function checksOf(lines: readonly string[]): EnvironmentPlan['checks'] {
  return lines.map((run) => ({ name: run, ...declared(run), reports: [] }));
}

export function statuses({ steps }: Workspace): string[] {
  return steps.map(({ name, status }) => `${name}: ${status}`);
}

/** The output of a shell line in the workspace. Throws when it fails. */
export async function outputOf(workspace: Workspace, line: string): Promise<string> {
  const { exitCode, output } = await workspace.run('test', line);
  if (exitCode !== 0) throw new Error(`${line}: ${output}\n${JSON.stringify(workspace.steps)}`);
  return output.trim();
}

/** A git repository with a cache, in a private folder. Its workspaces and verifiers share only that cache. */
export class TestRepository implements AsyncDisposable {
  readonly folder: string;
  readonly run = randomUUID();
  readonly transcript: CommandEntry[] = [];
  readonly plan: EnvironmentPlan;
  /** The commit of the default branch. */
  main = '';
  readonly #origin: string;
  readonly #local: LocalRepository;
  readonly #isolation: Isolation;
  readonly #resources = new AsyncDisposableStack();

  private constructor(folder: string, plan: EnvironmentPlan, local: LocalRepository, isolation: Isolation) {
    this.folder = folder;
    this.plan = plan;
    this.#origin = join(folder, 'origin');
    this.#local = local;
    this.#isolation = isolation;
    this.#resources.use(sharePythonLayer(join(folder, 'cache')));
  }

  static async create(
    plan: Partial<EnvironmentPlan>,
    files: Readonly<Record<string, string>> = {},
    isolation: Isolation = noSandbox(),
  ): Promise<TestRepository> {
    const folder = realpathSync(mkdtempSync(join(tmpdir(), 'whoosh environment-')));
    git(folder, 'init', '-q', '--template=', 'origin');
    const { signal } = new AbortController();
    const checkout = await UserCheckout.open(join(folder, 'origin'), signal);
    const local = await openLocalRepository(checkout, {
      folder,
      isolation,
      signal,
      run: randomUUID(),
      log: quietLog(),
    });
    const created = new TestRepository(folder, { ...EMPTY_PLAN, ...plan }, local, isolation);
    created.main = created.commit(files);
    return created;
  }

  /** Null deletes a file. */
  commit(files: Readonly<Record<string, string | null>>): string {
    for (const [path, text] of Object.entries(files))
      if (text === null) rmSync(join(this.#origin, path));
      else writeFiles(this.#origin, { [path]: text });
    git(this.#origin, 'add', '-A', '-f');
    git(this.#origin, 'commit', '-q', '--allow-empty', '-m', 'Change');
    return git(this.#origin, 'rev-parse', 'HEAD');
  }

  cache(name = 'cache', isShared = true): Cache {
    return new Cache({ folder: join(this.folder, name), isShared, mibMax: 10_000, log: quietLog() });
  }

  options(changed: Partial<Options> = {}): Options {
    const { plan = this.plan } = changed;
    return {
      plan,
      repositoryKey: 'repository',
      defaultBranch: { commit: this.main, plan },
      ...this.#local,
      installs: { request: () => Promise.resolve({ state: 'unavailable', reason: 'No runtime.' }) },
      cache: this.cache(),
      folder: join(this.folder, randomUUID()),
      isolation: this.#isolation,
      run: this.run,
      timeoutMs: 100_000,
      transcript: { newId: randomUUID, add: (entry) => void this.transcript.push(entry) },
      report: () => undefined,
      signal: new AbortController().signal,
      log: quietLog(),
      ...changed,
    };
  }

  /** Disposes of the resource before the folder is deleted. */
  use<Resource extends AsyncDisposable>(resource: Resource): Resource {
    return this.#resources.use(resource);
  }

  async open(changed: Partial<Options> & { readonly commit?: string } = {}): Promise<Workspace> {
    const options = this.options(changed);
    const checkout = join(options.folder, 'checkout');
    if (options.isolation.isConfined)
      this.#resources.use(await options.isolation.openSandbox({ writable: [options.folder] }));
    await options.source.checkOut(checkout, changed.commit ?? this.main);
    const environment = this.#resources.use(createEnvironment(options));
    return await environment.open({ checkout, home: join(options.folder, 'home') });
  }

  /** Opens the folders of a disposed workspace again, as after a restart. */
  resume({ checkout }: Workspace): Promise<Workspace> {
    const environment = this.#resources.use(createEnvironment(this.options()));
    return environment.open({ checkout, home: join(checkout, '../home'), isResumed: true });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#resources.disposeAsync();
    await killProcessesWith('WHOOSH_RUN', this.run);
    await deleteFolder(this.folder);
  }
}

/** A file that begins with `#!` is executable. */
export function writeFiles(folder: string, files: Readonly<Record<string, string>>): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text, { mode: text.startsWith('#!') ? 0o755 : 0o644 });
  }
}

export function git(cwd: string, ...args: string[]): string {
  const env = { PATH: process.env['PATH'], GIT_CONFIG_GLOBAL: '/dev/null' };
  const settings = [
    '-c',
    'user.name=test',
    '-c',
    'user.email=test@example.com',
    '-c',
    'maintenance.auto=false',
  ];
  return execFileSync('git', [...settings, ...args], { cwd, env, encoding: 'utf8' }).trim();
}
