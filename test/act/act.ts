/** Runs git and act for the repository `shop` in a temporary home folder. */
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { packageFolder } from '../conda-programs.ts';
import { type Files } from './case.ts';

export const ACT_VERSION = '0.2.87';
const RUN_MS_MAX = 120_000;

/** The jobs run on the host. Act gets no network and no Docker, and starts none of its servers. */
export function runAct(home: string, ...flags: readonly string[]): SpawnSyncReturns<string> {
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
    ...flags,
  ]);
}

export function commit(home: string, files: Files): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(home, 'shop', path)), { recursive: true });
    writeFileSync(join(home, 'shop', path), text);
  }
  git(home, 'add', '--all');
  git(home, '-c', 'user.name=Maria', '-c', 'user.email=maria@example.test', 'commit', '--message=Change');
}

export function git(home: string, ...words: readonly string[]): void {
  const { status, stderr } = run(home, ['git', ...words]);
  if (status !== 0) throw new Error(`git ${words.join(' ')} failed: ${stderr}`);
}

export function run(home: string, [program = '', ...words]: readonly string[]): SpawnSyncReturns<string> {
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
