import { randomUUID } from 'node:crypto';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { quietLog } from '@whoosh/testkit';
import { openLocalRepository, UserCheckout } from '@whoosh/workspace';
import { noSandbox } from '@whoosh/workspace/isolation';
import { git, writeFiles } from '@whoosh/workspace/testing';
import { expect, onTestFinished, test } from 'vitest';
import { chooseCommits, type WantedCommits } from '../src/local/choose-commits.ts';

function newFolder(): string {
  const folder = mkdtempDisposableSync(join(tmpdir(), 'whoosh-commits-'));
  onTestFinished(() => folder.remove());
  return folder.path;
}

function commit(folder: string): string {
  writeFiles(folder, { [randomUUID()]: '' });
  git(folder, 'add', '-A');
  git(folder, 'commit', '-qm', 'Change');
  return git(folder, 'rev-parse', 'HEAD');
}

/** The branch `fix` is two commits ahead of `fork`, where the default branch is checked out. */
function create(branch = 'main') {
  const origin = newFolder();
  git(origin, 'init', '-q', '--template=', '-b', branch);
  commit(origin);
  const fork = commit(origin);
  git(origin, 'checkout', '-qb', 'fix');
  commit(origin);
  commit(origin);
  git(origin, 'checkout', '-q', branch);
  return { origin, fork };
}

function clone(origin: string, ...options: string[]): string {
  const folder = newFolder();
  git(folder, 'clone', '-q', ...options, `file://${origin}`, '.');
  return folder;
}

async function choose(path: string, wanted: WantedCommits = {}) {
  const { signal } = new AbortController();
  const checkout = await UserCheckout.open(path, signal);
  const options = { folder: newFolder(), isolation: noSandbox(), signal, run: randomUUID(), log: quietLog() };
  return await chooseCommits(checkout, (await openLocalRepository(checkout, options)).repository, wanted);
}

const baseOf = async (path: string, wanted?: WantedCommits) => (await choose(path, wanted)).base?.commit;

test.each([
  ['--depth=1', 'main', 'fix'],
  ['--depth=1', 'main', '--detach'],
  ['--depth=1', 'fix', '--detach'],
  ['--single-branch', 'main', 'fix'],
  ['--single-branch', 'fix', 'fix'],
])(
  'a clone with %s of a remote on %s, checked out as %s, is told how to fetch its base',
  async (option, remoteHead, own) => {
    const { origin, fork } = create();
    git(origin, 'checkout', '-q', remoteHead);
    const folder = clone(origin, option, '--branch=fix', '--origin=forge');
    git(folder, 'checkout', '-q', own);
    const message = await baseOf(folder).catch(String);
    expect(message).toContain('The base is missing');
    expect(await baseOf(folder, { base: 'HEAD' })).toBe(git(folder, 'rev-parse', 'HEAD'));
    git(folder, ...`${/(?<=`git )[^`]+/.exec(message ?? '')?.[0]} -q`.split(' '));
    expect(await baseOf(folder)).toBe(fork);
    expect(await baseOf(folder, { base: 'main' })).toBe(fork);
  },
);

test('a commit that was fetched alone has no base', async () => {
  const folder = newFolder();
  git(folder, 'init', '-q');
  git(folder, 'fetch', '-q', create().origin, 'fix');
  git(folder, 'checkout', '-q', 'FETCH_HEAD');
  await expect(choose(folder)).rejects.toThrow('The base is missing');
});

test('a shallow clone of both branches is told to fetch their history', async () => {
  const folder = clone(create().origin, '--depth=1', '--no-single-branch', '--branch=fix');
  await expect(choose(folder)).rejects.toThrow('git fetch --unshallow');
});

test.each([
  ['main', '--depth=1'],
  ['dev', '--depth=1'],
  ['live', '--no-single-branch'],
])('the default branch %s is its own base, also in a clone with %s', async (branch, option) => {
  const { origin, fork } = create(branch);
  for (const folder of [origin, clone(origin, option)])
    expect(await choose(folder)).toMatchObject({ head: fork, base: { commit: fork } });
});

test('the HEAD of a remote is the default branch on a server, and can be the change in a folder', async () => {
  const { origin } = create();
  git(origin, 'checkout', '-q', 'fix');
  const folder = clone(origin);
  expect((await choose(folder)).base?.name).toBe('origin/main');
  git(folder, 'remote', 'set-url', 'origin', 'git@example.test:shop');
  expect((await choose(folder)).base?.name).toBe('origin/fix');
});

test('the nearest default branch of any remote is the base, and unpushed commits belong to the change', async () => {
  const { origin } = create();
  const folder = clone(clone(origin));
  const newer = commit(origin);
  for (const [name, path] of Object.entries({ company: origin, another: create().origin }))
    git(folder, 'remote', 'add', name, path);
  git(folder, 'fetch', '-q', '--all');
  git(folder, 'merge', '-q', 'company/main');
  commit(folder);
  git(folder, 'checkout', '-qb', 'mine');
  commit(folder);
  expect((await choose(folder)).base).toEqual({ commit: newer, name: 'company/main' });
});

test('an uncommitted merge counts for the working tree, and not for a named commit', async () => {
  const { origin, fork } = create();
  const [merged, folder] = [commit(origin), newFolder()];
  git(origin, 'worktree', 'add', '-q', folder, 'fix');
  git(folder, 'merge', '-q', '--no-commit', 'main');
  commit(origin);
  expect(await baseOf(folder)).toBe(merged);
  expect(await baseOf(folder, { base: 'main' })).toBe(merged);
  expect(await baseOf(folder, { commit: 'HEAD' })).toBe(fork);
});

test('a stopped rebase has its new base, and a notice', async () => {
  const { origin } = create();
  const onto = commit(origin);
  expect(() => git(origin, 'rebase', '-q', '--exec=false', 'main', 'fix')).toThrow('execution failed');
  expect(await choose(origin)).toMatchObject({
    base: { commit: onto },
    notices: [expect.stringContaining('rebase')],
  });
});
