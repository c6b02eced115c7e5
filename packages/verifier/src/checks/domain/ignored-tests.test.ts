import { spawnSync } from 'node:child_process';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ignoresTests, makeIgnoresTests } from './ignored-tests.ts';

function runWithFailingTests(line: string, makefile = '') {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'ignored-tests-'));
  writeFileSync(join(folder.path, 'test.sh'), 'echo FAIL; exit 1\n');
  writeFileSync(join(folder.path, 'Makefile'), makefile);
  const env = { PATH: process.env['PATH'] };
  return spawnSync('sh', ['-c', `exec 2>&1; ${line}`], { cwd: folder.path, env, encoding: 'utf8' });
}

test.each([
  'sh test.sh || true',
  'sh test.sh || /bin/true',
  'sh test.sh || true; echo done',
  'sh test.sh; exit 0',
  'sh test.sh; ls missing; exit 0',
  'sh test.sh; rm log || true',
  'sh test.sh\necho "exit code $?"',
  'sh test.sh && echo fine || echo "It fails"',
  'ls && CI=1 sh test.sh 2>&1 | tee log',
  'cd . && { sh test.sh || :; } > log',
  'if sh test.sh; then echo fine; else echo wrong; fi',
  "sh -ec 'sh test.sh || true\necho done'",
  "bash -c 'sh test.sh | tail -n 5' && echo done",
  'cd . || exit 1; sh test.sh || true',
  'eval "a=1" && sh test.sh install.txt || true',
  "trap 'exit 1' EXIT; sh test.sh || true",
  'sh test.sh || exit 1',
  'sh test.sh || { echo no; exit 1; }; echo done',
  'sh test.sh || sh test.sh',
  'sh test.sh && echo fine',
  'sh test.sh; code=$?; rm -f log; exit $code',
  'sh test.sh; exit',
  'sh test.sh | grep -q OK',
  'sh test.sh > log; ! grep -q FAIL log',
  'sh test.sh > log; grep -q FAIL log && exit 1; echo fine',
  'sh test.sh || failed=1; test -z "$failed"',
  'set -eu; sh test.sh; echo done',
  'die() { exit 1; }; sh test.sh || die; echo done',
  'rm test.log || true; sh test.sh',
  'test -f log || true; sh test.sh',
  'if sh test.sh; then echo fine; else false; fi',
  'for each in 1 2; do sh test.sh; done',
  "sh -ec 'sh test.sh\necho done'",
  "bash -c 'set -o pipefail && sh test.sh | tee log'",
  "bash -o pipefail -c 'sh test.sh | tee log'",
])('the reading of %j agrees with the shell', (line) => {
  expect(ignoresTests(line)).toBe(runWithFailingTests(line).status === 0);
});

test.each([
  'notify || true',
  'pip install pytest || true',
  'sh test.sh || kill $$',
  'test -f log || true',
  'echo "run the tests"; exit 0',
  'sh test.sh || "',
])('%j ignores no tests', (line) => expect(ignoresTests(line)).toBe(false));

test.each([
  [['-sh test.sh'], true],
  [['-sh test.sh', '@echo done'], true],
  [['sh test.sh || true'], true],
  [['which bats || echo "no bats"', '@sh test.sh | grep -q FAIL'], false],
  [['sh test.sh prepare || true', 'sh test.sh | grep -q FAIL'], false],
  [['-sh test.sh prepare', 'sh test.sh | grep -q FAIL'], false],
  [['-ls missing', 'sh test.sh | grep -q FAIL'], false],
  [['sh test.sh | grep -q FAIL', '-rm test.log'], false],
  [['rm test.log || true', 'sh test.sh | grep -q FAIL'], false],
])('the recipe %j ignores its tests: %s', (recipe, isIgnored) => {
  const { status, stdout } = runWithFailingTests('make test', `test:\n\t${recipe.join('\n\t')}\n`);
  expect([status, makeIgnoresTests(stdout.split('\n'))]).toEqual([0, isIgnored]);
});

test('a failed clean-up after the tests is no ignored test', () => {
  const cleanUp = [
    'docker stop db',
    'Error: no such container',
    'make: [Makefile:3: test] Error 1 (ignored)',
  ];
  expect(makeIgnoresTests(['sh test.sh', 'fine', ...cleanUp])).toBe(false);
});
