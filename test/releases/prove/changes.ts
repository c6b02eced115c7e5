/** Tiny changes, and what the `whoosh prove --json` of a checkout prints for them. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempDisposableSync, realpathSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';

export const FIXTURES = join(import.meta.dirname, 'fixtures');

type Files = Readonly<Record<string, string>>;

interface Change {
  /** What the base has besides `PROJECT`. */
  readonly base?: Files;
  readonly files: Files;
  readonly isCommitted?: true;
  readonly options?: readonly string[];
}

export interface Printed {
  readonly exit_code: number | null;
  readonly output: unknown;
}

const testFile = (name: string, ...sums: string[]) =>
  [
    "const assert = require('node:assert');",
    "const { test } = require('node:test');",
    "const add = require('./add.js');",
    `test('${name}', () => {`,
    ...sums.map((sum) => `  assert.equal(${sum});`),
    '});\n',
  ].join('\n');

const PROJECT = {
  '.whoosh.yaml': 'checks: [{ name: tests, run: node --test }]\n',
  'add.js': 'module.exports = (a, b) => a - b;\n',
  'zero.test.js': testFile('adds zero', 'add(1, 0), 1', 'add(2, 0), 2'),
};
const TEST = { 'two.test.js': testFile('adds two', 'add(1, 2), 3') };
const FIX = { 'add.js': 'module.exports = (a, b) => a + b;\n' };

/** The stored outputs belong to these changes, so add a change instead of editing one. */
export const CHANGES: Readonly<Record<string, Change>> = {
  'a proven fix': { files: { ...TEST, ...FIX }, isCommitted: true },
  'a new failure beside a known one': {
    base: { 'three.test.js': testFile('adds three', 'add(1, 2, 3), 6') },
    files: TEST,
  },
  'a weakened test': { files: { ...TEST, ...FIX, 'zero.test.js': testFile('adds zero', 'add(1, 0), 1') } },
  'no change': {
    base: { '.whoosh.yaml': `install: echo installed\nsetup: echo ready\n${PROJECT['.whoosh.yaml']}` },
    files: {},
  },
  'an untested place': {
    files: { ...TEST, ...FIX, 'wipe.js': 'exports.wipe = (list) => {\n  list.length = 0;\n};\n' },
    options: ['--untested'],
  },
  'a check that cannot run': {
    base: { '.whoosh.yaml': 'checks: [missing-runner]\n' },
    files: { ...TEST, ...FIX },
  },
};

/** @param whoosh an installed checkout of WHOOSH */
export async function proveChange(whoosh: string, change: Change): Promise<Printed> {
  using root = mkdtempDisposableSync(join(realpathSync(tmpdir()), 'whoosh-prove-'));
  const cwd = join(root.path, 'shop');
  const env = {
    ...process.env,
    PATH: [dirname(process.execPath), process.env['PATH']].join(delimiter),
    XDG_CACHE_HOME: root.path,
    GIT_CONFIG_GLOBAL: '/dev/null',
  };
  const git = (...args: string[]) =>
    execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@localhost', ...args], { cwd, env });
  const stage = (files: Files) => {
    for (const [path, content] of Object.entries(files)) writeFileSync(join(cwd, path), content);
    git('add', '.');
  };
  mkdirSync(cwd);
  git('init', '-qb', 'main');
  stage({ ...PROJECT, ...change.base });
  git('commit', '-qm', 'Begin');
  stage(change.files);
  if (change.isCommitted) git('commit', '-qm', 'Fix the sum');

  const args = ['--json', '--no-sandbox', ...(change.options ?? []), ...(change.isCommitted ? ['HEAD'] : [])];
  const main = join(whoosh, 'packages/launcher/src/main.ts');
  const child = spawn(process.execPath, [main, 'prove', ...args], { cwd, env });
  const [output, errors] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
  if (output === '') throw new Error(`whoosh prove has printed no JSON:\n${errors}`);
  return { exit_code: child.exitCode, output: JSON.parse(output.replaceAll(root.path, '/CACHE')) };
}
