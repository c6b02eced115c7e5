import { execFile } from 'node:child_process';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { ROOT, trackedFiles } from './repository.ts';
import { simulateCi } from './simulate-ci.ts';

const ROW = `'1000 test-swarm TEST_SUITE=quick' '350 test-observability' '150 test-k8s'`;

/** Runs a script with the options and functions of `.ci/run`, in an empty folder. */
async function bash(script: string): Promise<string[]> {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'whoosh ci '));
  const { stdout } = await promisify(execFile)(
    'bash',
    ['--norc', '-euo', 'pipefail', '-c', `source "$0"; ${script}`, join(ROOT, '.ci/order.sh')],
    { cwd: folder.path, env: { PATH: process.env['PATH'], GIT_CEILING_DIRECTORIES: tmpdir() } },
  );
  return stdout.split('\n').filter((line) => line !== '');
}

/** Returns the different orders that eight commits get. */
async function orders(changed: readonly string[]): Promise<string[]> {
  const lines = await bash(`printf '%s\\n' ${changed.join(' ')} >changed
    for commit in {1..8}; do order_parts $commit changed ${ROW} | cut -d ' ' -f 1,4 | xargs; done`);
  return [...new Set(lines)].toSorted();
}

test('the part with the most changed files is first for each commit', async () => {
  const many = Array.from({ length: 10 }, (_, index) => `deploy/k8s/${index}.yaml`);
  expect(await orders([...many, 'deploy/stack.yml', 'deploy/Dockerfile', 'README.md'])).toEqual([
    '10 test-k8s 2 test-swarm 0 test-observability',
  ]);
});

test('the commit chooses only among the parts without changed files', async () => {
  expect(await orders(['deploy/prometheus/alerts.yml', 'docs/test/k8s/a.md'])).toEqual([
    '1 test-observability 0 test-k8s 0 test-swarm',
    '1 test-observability 0 test-swarm 0 test-k8s',
  ]);
});

test('each further part has paths, and they include its own tests', async () => {
  const { started } = await simulateCi({ args: ['--all'] });
  for (const [name = ''] of started.slice(3).map((part) => part.split(' '))) {
    const paths = new RegExp(`^(${(await bash(`part_paths ${name}`)).join()})`);
    const own = trackedFiles().filter((file) => file.startsWith(`${name.replace('-', '/')}/`));
    expect([name, own.length > 0, own.filter((file) => !paths.test(file))]).toEqual([name, true, []]);
  }
});

const HISTORY = `git init -q
  for n in {1..25}; do git -c user.name=a -c user.email=a@example.com commit -q --allow-empty -m $n; done
  git update-ref refs/remotes/origin/main HEAD~2
  release() { mkdir -p test/releases/surface/releases; touch test/releases/surface/releases/$1-$(git rev-parse --short=8 $2).json; }`;
const RELEASES = 'release 2027-01-02T1336 HEAD~9; release 2027-01-02T2040 HEAD~4';

test.each([
  ['the target of a pull request', `${RELEASES}; GITHUB_BASE_REF=main`, ['23']],
  ['the newest release', RELEASES, ['21']],
  ['the newest release, when the target was not fetched', `${RELEASES}; GITHUB_BASE_REF=next`, ['21']],
  ['a recent commit without a release', ':', ['5']],
  ['a recent commit, when the release is the head', 'release 2027 HEAD', ['5']],
  ['missing in a shallow clone', 'git clone -q --depth 1 "file://$PWD" shallow; cd shallow', []],
  ['missing without a repository', 'rm -rf .git', []],
])('the base is %s', async (_name, scene, expected) => {
  const show = 'base=$(find_base); [ -z "$base" ] || git log -1 --format=%s "$base"';
  expect(await bash(`${HISTORY}; ${scene}; ${show}`)).toEqual(expected);
});
