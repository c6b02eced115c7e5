import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { deleteFolder, killProcessesWith } from '@whoosh/lifecycle';
import { type EnvironmentPlan } from '@whoosh/repository-rules';
import { quietLog } from '@whoosh/testkit';
import {
  Cache,
  type CheckoutSource,
  createEnvironment,
  type EnvironmentOptions,
  type Workspace,
} from '@whoosh/verifier';
import { noSandbox } from '@whoosh/verifier/isolation';
import { type NewEntry } from '../../src/transcript/domain/entry.ts';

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
};

export function declared(run: string) {
  return { run, isGuessed: false };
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

/** A git repository with a cache, in a private folder. Each `open` is a task of its own. */
export class TestRepository implements AsyncDisposable {
  readonly folder = realpathSync(mkdtempSync(join(tmpdir(), 'whoosh environment-')));
  readonly run = randomUUID();
  readonly transcript: NewEntry[] = [];
  readonly plan: EnvironmentPlan;
  /** The commit of the default branch. */
  main: string;
  readonly #origin = join(this.folder, 'origin');
  readonly #environments = new AsyncDisposableStack();

  readonly source: CheckoutSource = {
    checkOut: async (folder, commit) => {
      await deleteFolder(folder);
      git(this.folder, 'clone', '-q', '-n', this.#origin, folder);
      git(folder, 'checkout', '-q', commit);
      return [];
    },
    restore: () => Promise.reject(new Error('The environment does not restore files.')),
  };

  constructor(plan: Partial<EnvironmentPlan>, files: Readonly<Record<string, string>> = {}) {
    this.plan = { ...EMPTY_PLAN, ...plan };
    git(this.folder, 'init', '-q', this.#origin);
    this.main = this.commit(files);
  }

  get objects(): string {
    return join(this.#origin, '.git/objects');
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

  options(changed: Partial<EnvironmentOptions> = {}): EnvironmentOptions {
    const { plan = this.plan } = changed;
    return {
      plan,
      repositoryKey: 'repository',
      defaultBranch: { commit: this.main, plan },
      source: this.source,
      installs: { request: () => Promise.resolve({ state: 'unavailable', reason: 'No runtime.' }) },
      cache: this.cache(),
      folder: join(this.folder, randomUUID()),
      isolation: noSandbox(),
      gitConfig: undefined,
      run: this.run,
      timeoutMs: 100_000,
      transcript: { newId: randomUUID, add: (entry) => void this.transcript.push(entry) },
      report: () => undefined,
      signal: new AbortController().signal,
      log: quietLog(),
      ...changed,
    };
  }

  async open(changed: Partial<EnvironmentOptions> & { readonly commit?: string } = {}): Promise<Workspace> {
    const options = this.options(changed);
    const checkout = join(options.folder, 'checkout');
    await this.source.checkOut(checkout, changed.commit ?? this.main);
    const environment = this.#environments.use(createEnvironment(options));
    return await environment.open({ checkout, home: join(options.folder, 'home') });
  }

  /** Opens the folders of a disposed workspace as a restarted host does. */
  resume({ checkout }: Workspace): Promise<Workspace> {
    const environment = this.#environments.use(createEnvironment(this.options()));
    return environment.open({ checkout, home: join(checkout, '../home'), isResumed: true });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#environments.disposeAsync();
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
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@example.com'];
  return execFileSync('git', [...author, ...args], { cwd, env, encoding: 'utf8' }).trim();
}
