/** Commits a case, and lets act and the real `whoosh prove` judge its good and its broken commit. */
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { stringify } from 'yaml';
import { packageFolder } from '../conda-programs.ts';
import { type Case, type Files, GOOD_CHANGE, PROJECT } from './case.ts';

export const ACT_VERSION = '0.2.87';
const RUN_MS_MAX = 120_000;
const WHOOSH = join(import.meta.dirname, '../../packages/launcher/src/main.ts');
const WORKFLOW = '.gitea/workflows/ci.yml';
const RESULTS = ['passed', 'failed', 'misused', 'unknown'];

export interface Comparison {
  readonly isRight: boolean;
  readonly summary: string;
  readonly output: string;
}

export function compare({
  jobs,
  jobsForAct = jobs,
  files,
  breaks,
  isTolerated = false,
  mayOnlyName,
}: Case): Comparison[] {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'whoosh-act-'));
  const home = folder.path;
  mkdirSync(join(home, 'shop'));
  git(home, 'init', '--initial-branch', 'main');
  commit(home, { ...PROJECT, ...files, [WORKFLOW]: workflowText(jobs) });
  writeFileSync(join(home, 'ci.yml'), workflowText(jobsForAct));
  return Object.entries({ good: GOOD_CHANGE, broken: breaks }).map(([name, change]): Comparison => {
    git(home, 'switch', '--create', name, 'main');
    commit(home, change);
    const act = runAct(home);
    // A refactoring needs no proof, so only the checks decide.
    const whoosh = run(home, [
      process.execPath,
      WHOOSH,
      'prove',
      '--sandbox',
      '--markdown',
      '--kind=refactoring',
      '--no-untested',
    ]);
    const table = whoosh.stdout.match(/^\|.*/gm)?.join('\n') ?? '';
    const expected = name === 'good' || isTolerated ? 0 : 1;
    const isNamed = whoosh.status === 0 && mayOnlyName !== undefined && table.includes(mayOnlyName);
    return {
      // A crash has the exit code 1 too, but no table.
      isRight: act.status === expected && table !== '' && (whoosh.status === expected || isNamed),
      summary: `${name}: act ${act.status === 0 ? 'passed' : 'failed'}, WHOOSH ${RESULTS[whoosh.status ?? -1] ?? 'stopped'}`,
      output: act.status === expected ? whoosh.stderr + whoosh.stdout : act.stderr + act.stdout,
    };
  });
}

/** The jobs run on the host. Act gets no network and no Docker, and starts none of its servers. */
function runAct(home: string): SpawnSyncReturns<string> {
  return run(home, [
    ...'bwrap --dev-bind / / --unshare-net --unshare-pid --proc /proc --die-with-parent'.split(' '),
    join(packageFolder('act', ACT_VERSION), 'bin/act'),
    'pull_request',
    `--workflows=${join(home, 'ci.yml')}`,
    '--platform=ubuntu-latest=-self-hosted',
    '--action-offline-mode',
    '--no-cache-server',
    '--container-daemon-socket=-',
    '--secret=GITHUB_TOKEN=none',
  ]);
}

function workflowText(jobs: Case['jobs']): string {
  return stringify({ on: 'pull_request', jobs }, { aliasDuplicateObjects: false });
}

function commit(home: string, files: Files): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(home, 'shop', path)), { recursive: true });
    writeFileSync(join(home, 'shop', path), text);
  }
  git(home, 'add', '--all');
  git(home, '-c', 'user.name=Maria', '-c', 'user.email=maria@example.test', 'commit', '--message=Change');
}

function git(home: string, ...words: readonly string[]): void {
  const { status, stderr } = run(home, ['git', ...words]);
  if (status !== 0) throw new Error(`git ${words.join(' ')} failed: ${stderr}`);
}

function run(home: string, [program = '', ...words]: readonly string[]): SpawnSyncReturns<string> {
  const env = {
    PATH: process.env['PATH'],
    NODE_COMPILE_CACHE: process.env['NODE_COMPILE_CACHE'],
    HOME: home,
    ACT_DISABLE_VERSION_CHECK: '1',
    DOCKER_HOST: `unix://${home}/no-docker.sock`,
  };
  const result = spawnSync(program, words, {
    cwd: join(home, 'shop'),
    env,
    encoding: 'utf8',
    timeout: RUN_MS_MAX,
  });
  if (result.error) throw result.error;
  return result;
}
