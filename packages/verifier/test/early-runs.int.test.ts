/** Runs side by side, and results that are used again. A test waits for its neighbour, so nothing depends on speed. */
import { existsSync, readFileSync } from 'node:fs';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { freePort } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { RunSlots } from '../src/checks/run-slots.ts';
import { type ResultStore } from '../src/checks/stored-results.ts';
import { verifyChange } from '../src/verify.ts';
import { checksOf, TestRepository } from '@whoosh/workspace/testing';
import { verifierOf } from './open-verifier.ts';

const NODE = JSON.stringify(process.execPath);

async function verifySideBySide(origin: TestRepository, head: string, store?: ResultStore) {
  await using verifier = verifierOf(origin, { slots: new RunSlots(origin.cache(), 2, false), store });
  return await verifyChange(verifier, { base: origin.main, head, proof: { title: 'Change the fee' } });
}

const lines = (file: string) => (existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(0, -1) : []);

test('the suite runs once on the head, beside the base, and its result serves the same files again', async () => {
  await using folder = await mkdtempDisposable(`${tmpdir()}/whoosh-runs-`);
  const log = `${folder.path}/runs`;
  const header = `import test from 'node:test';\nimport fs from 'node:fs';\nimport assert from 'node:assert';\nimport { fee } from './fee.mjs';\n`;
  await using origin = await TestRepository.create(
    { checks: checksOf([`${NODE} --test`]) },
    {
      'fee.mjs': 'export const fee = 0;\n',
      'rest.test.mjs': `${header}test('the rest', async () => {\n  fs.appendFileSync('${log}', fee + '\\n');\n  while (fs.statSync('${log}').size < 4) await new Promise((done) => setTimeout(done, 20));\n});\n`,
    },
  );
  const stored = new Map<string, string>();
  const store: ResultStore = {
    read: ({ commit, digest }) => Promise.resolve(stored.get(commit + digest) ?? null),
    write: ({ commit, digest }, result) => Promise.resolve(stored.getOrInsert(commit + digest, result)),
  };
  const fix = origin.commit({
    'fee.mjs': 'export const fee = 5;\n',
    'fee.test.mjs': `${header}test('is 5', () => {\n  assert.equal(fee, 5);\n});\n`,
  });
  const first = await verifySideBySide(origin, fix, store);
  expect(first).toMatchObject({
    checks: [{ status: 'passed' }],
    proof: { verdict: 'proven', tests: ['is 5'] },
  });
  expect(lines(log).toSorted()).toEqual(['0', '5']);

  // Like a merge, this commit has the files of the head. So the next change has the result of its base.
  origin.main = origin.commit({});
  const more = origin.commit({
    'fee.mjs': 'export const fee = 5;\nexport const fees = [5];\n',
    'more.test.mjs': `${header}test('lists it', async () => {\n  assert.deepEqual((await import('./fee.mjs')).fees, [5]);\n});\n`,
  });
  const next = await verifySideBySide(origin, more, store);
  expect(next).toMatchObject({ checks: [{ status: 'passed' }], proof: { verdict: 'proven' } });
  expect(lines(log)).toHaveLength(3);
});

test('where runs are separate, the repeats on the base do not wait for its first run', async () => {
  await using folder = await mkdtempDisposable(`${tmpdir()}/whoosh-runs-`);
  const log = `${folder.path}/runs`;
  const header = `import test from 'node:test';\nimport fs from 'node:fs';\nimport assert from 'node:assert';\nimport { fee } from './fee.mjs';\n`;
  await using origin = await TestRepository.create(
    { checks: checksOf([`${NODE} --test`]) },
    { 'fee.mjs': 'export const fee = 0;\n', 'rest.test.mjs': `${header}test('the rest', () => {});\n` },
  );
  const meet = `if (fee === 0) fs.appendFileSync('${log}', '0\\n');\n  while (fee === 0 && fs.statSync('${log}').size < 4) await new Promise((done) => setTimeout(done, 20));`;
  const head = origin.commit({
    'fee.mjs': 'export const fee = 5;\n',
    'fee.test.mjs': `${header}test('is 5', async () => {\n  ${meet}\n  assert.equal(fee, 5);\n});\n`,
  });
  await using verifier = verifierOf(origin, { slots: new RunSlots(origin.cache(), 2, true) });
  const { proof } = await verifyChange(verifier, {
    base: origin.main,
    head,
    proof: { title: 'Change the fee' },
  });
  expect(proof).toMatchObject({ verdict: 'proven', tests: ['is 5'] });
  expect(lines(log)).toHaveLength(3);
});

test('runs that meet at a fixed port count only when they are repeated alone', async () => {
  await using folder = await mkdtempDisposable(`${tmpdir()}/whoosh-runs-`);
  const met = `${folder.path}/met`;
  // The first server keeps the port until a second one has failed.
  const serve = `const fs = require('fs');
require('net').createServer().listen(${await freePort()}, '127.0.0.1', () => setInterval(() => fs.existsSync('${met}') && process.exit(), 20))
  .on('error', (error) => { fs.writeFileSync('${met}', ''); throw error; });`;
  await using origin = await TestRepository.create(
    { checks: checksOf(['sh ci.sh']) },
    {
      'ci.sh': `${NODE} serve.cjs || exit 1\nfor t in tests/*.sh; do sh "$t" || exit 1; done\n`,
      'serve.cjs': serve,
      'tests/one.sh': 'true\n',
      'tests/two.sh': 'true\n',
    },
  );
  const { checks, proof } = await verifySideBySide(origin, origin.commit({ 'tests/two.sh': null }));
  expect(existsSync(met)).toBe(true);
  expect(checks).toEqual([{ name: 'sh ci.sh', status: 'passed', exit_code: 0, output: '' }]);
  expect(proof?.weakened).toEqual([expect.not.stringContaining('fails on the base')]);
});
