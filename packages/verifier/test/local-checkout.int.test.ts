/** The checkouts that people really have. A shell script is the check, so that only git takes time. */
import { randomUUID } from 'node:crypto';
import { mkdtempDisposableSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { quietLog } from '@whoosh/testkit';
import { expect, onTestFinished, test } from 'vitest';
import { Cache, UserCheckout } from '@whoosh/workspace';
import { noSandbox } from '@whoosh/workspace/isolation';
import { type WantedCommits } from '../src/local/choose-commits.ts';
import { verifyCheckout } from '../src/local/verify-checkout.ts';
import { git, writeFiles } from '@whoosh/workspace/testing';

const PASSED = [{ status: 'passed' }];
const rules = (check: string) => ({ '.whoosh.yaml': JSON.stringify({ checks: [check] }) });

function newFolder(): string {
  const folder = mkdtempDisposableSync(join(tmpdir(), 'whoosh local-'));
  onTestFinished(() => folder.remove());
  return folder.path;
}

function commit(folder: string, files: Record<string, string>): string {
  writeFiles(folder, files);
  git(folder, 'add', '-A');
  git(folder, 'commit', '-qm', 'Change');
  return git(folder, 'rev-parse', 'HEAD');
}

function create(files: Record<string, string>, ...options: string[]): string {
  const folder = newFolder();
  git(folder, 'init', '-q', '--template=', '-b', 'main', ...options);
  commit(folder, files);
  return folder;
}

async function verify(path: string, wanted: WantedCommits = {}, isConfined = false) {
  const [folder, { signal }, log] = [newFolder(), new AbortController(), quietLog()];
  return await verifyCheckout(await UserCheckout.open(path, signal), {
    ...wanted,
    folder,
    signal,
    log,
    isolation: { ...noSandbox(), isConfined },
    cache: new Cache({ folder: join(folder, 'cache'), isShared: true, mibMax: 100, log }),
    run: randomUUID(),
    timeoutMs: 60_000,
    transcript: { add: () => undefined, newId: randomUUID },
    onStart: () => undefined,
  });
}

function contents(folder: string): string[][] {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => [parentPath, name, readFileSync(join(parentPath, name), 'hex')]);
}

test('the working tree counts with staged, unstaged, new and deleted files, and not a byte of the checkout changes', async () => {
  const check = 'cat staged src/unstaged "new ü"; ls; echo spoiled > staged; git branch spoiled';
  const folder = create({
    ...rules(check),
    '.gitignore': 'secret',
    staged: '0',
    'src/unstaged': '0',
    gone: '',
  });
  writeFiles(folder, {
    staged: '1',
    'src/unstaged': '2',
    'new ü': '3\n',
    secret: '',
    'node_modules/a.js': '',
  });
  git(folder, 'config', 'core.splitIndex', 'true');
  git(folder, 'add', 'staged');
  git(folder, 'init', '-q', '--template=', 'nested');
  rmSync(join(folder, 'gone'));
  writeFiles(folder, { '.git/hooks/post-index-change': '#!/bin/sh\ntouch hooked' });
  const before = contents(folder);
  const { checks, isUncommitted, notices } = await verify(join(folder, 'src'));
  expect([isUncommitted, checks[0]?.output]).toEqual([true, '123\nnew ü\nsrc\nstaged\n']);
  expect(notices[0]).toContain('`nested/`');
  expect(contents(folder)).toEqual(before);
});

test('the base is where a branch has left the default branch, or the parent of a merged commit', async () => {
  const folder = create({ a: '0' });
  const [first, fork] = [git(folder, 'rev-parse', 'HEAD'), commit(folder, { a: '1' })];
  commit(folder, { a: '2' });
  git(folder, 'checkout', '-qb', 'feature', fork);
  const own = commit(folder, { b: '1' });
  commit(folder, { b: '2' });
  const baseOf = async (wanted: WantedCommits) => (await verify(folder, wanted)).base?.commit;
  expect(await baseOf({})).toBe(fork);
  expect(await baseOf({ commit: 'feature' })).toBe(fork);
  git(folder, 'update-ref', 'refs/remotes/origin/fetched', own);
  expect(await baseOf({ base: 'fetched' })).toBe(own);
  expect(await baseOf({ base: 'HEAD~' })).toBe(own);
  expect(await baseOf({ commit: fork })).toBe(first);
  expect(await baseOf({ commit: first })).toBeUndefined();
  await expect(baseOf({ commit: 'main..feature' })).rejects.toThrow('is a range');
  await expect(baseOf({ base: '--all' })).rejects.toThrow('no branch, tag or commit "--all"');
});

test('an uncommitted rules file is tried without a proof, also before the first commit', async () => {
  const [folder, empty] = [create(rules('false')), newFolder()];
  git(empty, 'init', '-q');
  for (const each of [folder, empty]) {
    writeFiles(each, rules('echo tried'));
    expect(await verify(each)).toMatchObject({
      proof: null,
      checks: [{ status: 'passed', output: 'tried\n' }],
    });
  }
  writeFiles(folder, { '.whoosh.yaml': 'setup: echo one; echo two; false\nchecks: [ls]' });
  expect((await verify(folder)).checks).toMatchObject([
    { name: 'setup', status: 'could_not_run', output: expect.stringContaining('one\ntwo') as string },
  ]);
  writeFiles(folder, { a: '' });
  expect((await verify(folder)).notices).toEqual([
    expect.stringContaining('A pull request uses that of its base'),
  ]);
  writeFiles(folder, { '.whoosh.yaml': 'cheks: [a]' });
  await expect(verify(folder)).rejects.toThrow(/is invalid.*cheks/);
});

test('a clone can be shallow, partial, sparse or with CRLF, and a working tree can be a further one', async () => {
  const origin = create({
    ...rules('git log --oneline && git describe --tags && grep -x 2 deep/a'),
    'deep/a': '1\n',
  });
  commit(origin, { 'deep/a': '2\n' });
  git(origin, 'tag', 'v1');
  git(origin, 'config', 'uploadpack.allowFilter', 'true');
  const clone = (...options: string[]) => {
    const folder = newFolder();
    git(folder, 'clone', '-q', ...options, `file://${origin}`, '.');
    return folder;
  };
  const [shallow, further] = [clone('--depth=1'), newFolder()];
  git(origin, 'worktree', 'add', '-q', '--detach', further);
  for (const folder of [
    shallow,
    further,
    clone('--filter=blob:none', '--sparse'),
    clone('-c', 'core.autocrlf=true'),
  ])
    expect(await verify(folder)).toMatchObject({ isUncommitted: false, checks: PASSED, notices: [] });
  await expect(verify(shallow, { commit: 'HEAD' })).rejects.toThrow('git fetch --deepen=1');
});

test('a repository with SHA-256 gets its proof', async () => {
  const folder = create(
    { ...rules('sh test.sh'), 'test.sh': 'true\n', value: '1' },
    '--object-format=sha256',
  );
  writeFiles(folder, { 'test.sh': 'grep -q 2 value\n', value: '2' });
  expect(await verify(folder)).toMatchObject({ checks: PASSED, proof: { verdict: 'proven' } });
});

test('submodules come from the checkout, and what they lack is named', async () => {
  const folder = create(rules('grep 1 library/a'));
  git(folder, '-c', 'protocol.file.allow=always', 'submodule', '-q', 'add', create({ a: '1' }), 'library');
  commit(folder, {});
  writeFiles(folder, { 'library/a': '2' });
  expect(await verify(folder)).toMatchObject({
    checks: PASSED,
    notices: [expect.stringContaining('`library`')],
  });
  git(folder, 'submodule', '-q', 'deinit', '-f', 'library');
  expect((await verify(folder)).checks).toMatchObject([
    { status: 'could_not_run', note: expect.stringContaining('git submodule update') as string },
  ]);
});

test('the files of Git LFS come from the checkout', async () => {
  const folder = create({ ...rules('grep -x large a.bin'), '.gitattributes': '*.bin filter=lfs -text\n' });
  git(folder, 'lfs', 'install', '--local');
  commit(folder, { 'a.bin': 'large\n' });
  expect(git(folder, 'show', 'HEAD:a.bin')).toContain('oid sha256:');
  expect(await verify(folder)).toMatchObject({ checks: PASSED, notices: [] });
});

test('unresolved conflicts and a folder without git are errors', async () => {
  const folder = create({ a: '0' });
  commit(folder, { a: '1' });
  commit(folder, { a: '2' });
  expect(() => git(folder, 'revert', 'HEAD~')).toThrow('could not revert');
  await expect(verify(folder)).rejects.toThrow('unresolved conflicts');
  await expect(verify(newFolder())).rejects.toThrow('not a git repository');
});

test.each([{}, rules('echo old')])(
  'an uncommitted file of rules counts for a named commit',
  async (files) => {
    const folder = create({ a: '0', ...files });
    const named = commit(folder, { a: '1' });
    writeFiles(folder, rules('echo new'));
    expect((await verify(folder, { commit: named })).checks).toMatchObject([{ name: 'echo new' }]);
  },
);

const workflow = (run: string) => ({
  '.github/workflows/ci.yml': JSON.stringify({
    on: 'push',
    jobs: { test: { 'runs-on': 'ubuntu-latest', steps: [{ run }, { run: 'make test' }] } },
  }),
});

test.each([
  ["the base's workflow runs in the sandbox", 'test -d data', true, 'passed'],
  ['the guess runs without the sandbox', 'test -d data', false, 'could_not_run'],
  ['a change cannot cause a repair', 'test -d data -a ! -f new', true, 'failed'],
])('%s', async (_, check, isConfined, status) => {
  const folder = create({ Makefile: `test:\n\t${check}\n`, ...workflow('mkdir data') });
  writeFiles(folder, { new: '', ...workflow('mkdir other') });
  expect(await verify(folder, {}, isConfined)).toMatchObject({ checks: [{ status }] });
});
