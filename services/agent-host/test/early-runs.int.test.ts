/** Runs side by side, and results that are used again. A test waits for its neighbour, so nothing depends on speed. */
import { existsSync, readFileSync } from 'node:fs';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { freePort } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { playRound } from './play-round.ts';
import { TestGateway } from './test-gateway.ts';

const BUG = { title: 'A fee is wrong', body: 'It is 5.', labels: ['bug'], takes_times: true };
const SIDE_BY_SIDE = { env: { WHOOSH_AGENT_EXTRA_RUNS_MAX: '2' } };
const says = { outcome: 'done', summary: 'Fixed.' };

const shellTests = (check: string) => ({
  '.whoosh.yaml': 'checks: [sh ci.sh]\n',
  'ci.sh': `${check}\nfor t in tests/*.sh; do sh "$t" || exit 1; done\n`,
  'tests/one.sh': 'true\n',
});
const lines = (file: string) => (existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(0, -1) : []);

test('the suite runs once on the head, beside the base, and its result serves the same files again', async () => {
  await using folder = await mkdtempDisposable(`${tmpdir()}/whoosh-runs-`);
  const log = `${folder.path}/runs`;
  const header = `import test from 'node:test';\nimport fs from 'node:fs';\nimport assert from 'node:assert';\nimport { fee } from './fee.mjs';\n`;
  await using gateway = await TestGateway.start(BUG, {
    '.whoosh.yaml': 'checks: [node --test]\n',
    'fee.mjs': 'export const fee = 0;\n',
    'rest.test.mjs': `${header}test('the rest', async () => {\n  fs.appendFileSync('${log}', fee + '\\n');\n  while (fs.statSync('${log}').size < 4) await new Promise((done) => setTimeout(done, 20));\n});\n`,
  });
  const write = (name: string, text: string) => `cat > ${name} <<'END'\n${text}END`;
  // One script serves both tasks: it is a variable of the profile, and so a part of the environment.
  const script = [
    'if [ ! -e fee.test.mjs ]; then',
    write('fee.mjs', 'export const fee = 5;\n'),
    write('fee.test.mjs', `${header}test('is 5', () => {\n  assert.equal(fee, 5);\n});\n`),
    'else',
    write('fee.mjs', 'export const fee = 5;\nexport const fees = [5];\n'),
    write(
      'more.test.mjs',
      `${header}test('lists it', async () => {\n  assert.deepEqual((await import('./fee.mjs')).fees, [5]);\n});\n`,
    ),
    'fi',
  ].join('\n');
  const first = await playRound(gateway, [script], SIDE_BY_SIDE);
  expect(first).toMatchObject({
    checks: [{ status: 'passed' }],
    proof: { verdict: 'proven', tests: ['is 5'] },
  });
  expect(lines(log).toSorted()).toEqual(['0', '5']);
  expect(first.times?.checks_ms).toBeGreaterThan(0);

  // The merge has the files of the head, so the next task has the result of its base.
  gateway.merge(gateway.task.branch, 'main');
  gateway.task = { ...gateway.task, branch: 'whoosh/8-next' };
  const next = await playRound(gateway, [script], SIDE_BY_SIDE);
  expect(next).toMatchObject({ checks: [{ status: 'passed' }], proof: { verdict: 'proven' } });
  expect(lines(log)).toHaveLength(3);
});

test('a passed check is not repeated for the same files, except in a retry', async () => {
  await using folder = await mkdtempDisposable(`${tmpdir()}/whoosh-runs-`);
  await using gateway = await TestGateway.start(
    { ...BUG, labels: [] },
    shellTests(`echo >> ${folder.path}/runs`),
  );
  const play = async (branch: string, attempt: number) => {
    gateway.task = { ...gateway.task, branch, attempt };
    const { checks } = await playRound(gateway, [{ files: { 'a.md': 'a\n' }, says }]);
    return [
      lines(`${folder.path}/runs`).length,
      checks?.[0]?.status,
      checks?.[0]?.output.includes('did not run again'),
    ];
  };
  expect(await play('whoosh/a', 1)).toEqual([1, 'passed', false]);
  expect(await play('whoosh/b', 1)).toEqual([1, 'passed', true]);
  expect(await play('whoosh/c', 2)).toEqual([2, 'passed', false]);
});

test('runs that meet at a fixed port count only when they are repeated alone', async () => {
  await using folder = await mkdtempDisposable(`${tmpdir()}/whoosh-runs-`);
  const met = `${folder.path}/met`;
  // The first server keeps the port until a second one has failed.
  const serve = `const fs = require('fs');
require('net').createServer().listen(${await freePort()}, '127.0.0.1', () => setInterval(() => fs.existsSync('${met}') && process.exit(), 20))
  .on('error', (error) => { fs.writeFileSync('${met}', ''); throw error; });`;
  await using gateway = await TestGateway.start(
    { ...BUG, labels: [] },
    { ...shellTests('node serve.cjs || exit 1'), 'serve.cjs': serve, 'tests/two.sh': 'true\n' },
  );
  const { checks, proof } = await playRound(
    gateway,
    [{ files: { 'tests/two.sh': null }, says }],
    SIDE_BY_SIDE,
  );
  expect(existsSync(met)).toBe(true);
  expect(checks).toEqual([{ name: 'sh ci.sh', status: 'passed', exit_code: 0, output: '' }]);
  expect(proof?.weakened).toEqual([expect.not.stringContaining('fails on the base')]);
});
