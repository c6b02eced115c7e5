import { expect, test } from 'vitest';
import { findUntested, type UntestedRequest } from '../src/untested/find-untested.ts';
import { checksOf, TestRepository } from '@whoosh/workspace/testing';
import { verifierOf } from './open-verifier.ts';

type Files = Record<string, string>;

const testOf = (name: string, condition: string) =>
  `import test from 'node:test';\nimport assert from 'node:assert';\nimport * as shop from './shop.mjs';\ntest('${name}', () => {\n  assert.ok(${condition});\n});\n`;

async function find(check: string, base: Files, change: Files, more: Partial<UntestedRequest> = {}) {
  await using origin = await TestRepository.create({ checks: checksOf([check]) }, base);
  const found = await findUntested(verifierOf(origin, { hasCoverage: true }), {
    base: origin.main,
    head: origin.commit(change),
    ...more,
  });
  const runs = origin.transcript.filter(({ status }) => status === 'running').map(({ title }) => title);
  return { ...found, places: found?.places.map(({ path, line }) => `${path}:${line}`), runs };
}

test('names the guard that no test needs, but not the one that only an old test needs, beside a known failure', async () => {
  const found = await find(
    'node --test',
    {
      'shop.mjs': 'export function price(n) {\n  n = +n;\n  n |= 0;\n  return n;\n}\n',
      'old.test.mjs': testOf('is free', 'shop.price(0) === 0'),
      'red.test.mjs': testOf('always fails', 'false'),
    },
    {
      'shop.mjs':
        'export function price(n) {\n  if (n === 0) return 0;\n  n = +n;\n  if (n > 500) return -1;\n  n |= 0;\n  return n + 1;\n}\n',
      'new.test.mjs': testOf('adds the fee', 'shop.price(1) === 2'),
    },
    { suiteMs: 30_000 },
  );
  expect(found).toMatchObject({ needed: 2, not_needed: 1, unknown: 0, not_tried: 0, places: ['shop.mjs:4'] });
  expect(found.runs).toContain('node --test with the new tests, without shop.mjs:2');
});

test('a function and a file that no test runs are named without a further run', async () => {
  const [shop, wipe] = ['export const fee = 1;\n', 'export function wipe(list) {\n  list.length = 0;\n}\n'];
  expect(
    await find(
      'node --test',
      { 'shop.mjs': shop, 'old.test.mjs': testOf('has a fee', 'shop.fee') },
      { 'shop.mjs': shop + wipe, 'wipe.mjs': wipe },
    ),
  ).toMatchObject({
    not_needed: 2,
    places: ['shop.mjs:2', 'wipe.mjs:1'],
    runs: ['node --test with the whole change'],
  });
});

test.each([
  ['a broken build', '{ echo "shop.c:1:1: error: no such type"; exit 1; }'],
  ['a run that does not end', 'sleep 600'],
  ['a flaky failure', '! mkdir ../../once'],
])('%s decides nothing', async (_, failure) => {
  const found = await find(
    'sh test.sh',
    { 'shop.c': 'f(1);\n', 'test.sh': `grep -q 2 shop.c || ${failure}\n` },
    { 'shop.c': 'f(2);\n' },
  );
  expect(found).toMatchObject({ needed: 0, not_needed: 0, unknown: 1 });
});

test('the exit code of an unknown runner decides, and parts beyond the time limit are counted', async () => {
  const base = { 'shop.c': 'f(1);\ng();\nh(3);\n', 'test.sh': 'grep -q 2 shop.c\n' };
  const change = { 'shop.c': 'f(2);\ng();\nh(4);\n' };
  expect(await find('sh test.sh', base, change)).toMatchObject({ needed: 1, places: ['shop.c:3'] });
  expect(await find('sh test.sh', base, change, { limitMs: 0 })).toMatchObject({
    needed: 0,
    not_tried: 2,
    places: [],
  });
});

test('a suite in which nothing passes names nothing', async () => {
  const found = await find(
    'sh test.sh',
    { 'shop.c': 'f(1);\n', 'test.sh': 'exit 1\n' },
    { 'shop.c': 'f(2);\n' },
    { suiteMs: 100 },
  );
  expect(found.places).toBeUndefined();
});

const STORES = testOf('stores the fee', 'shop.fee === 2');

test.each<[string, Files, Files, string | undefined]>([
  [
    'a skipped test of the change',
    {},
    { 'db.test.mjs': STORES.replace('() => {', '(t) => {\n  return t.skip();') },
    'stores the fee',
  ],
  [
    'a test of the change that fails anyway',
    {},
    { 'db.test.mjs': testOf('stores the fee', 'false') },
    'stores the fee',
  ],
  [
    'a test of the change that no check runs',
    {},
    { 'e2e/db.spec.mjs': STORES, 'new.test.mjs': testOf('loads', 'shop') },
    'stores the fee',
  ],
  ['its own test file that does not load', { 'shop.test.mjs': "import 'missing';\n" }, {}, 'shop.test.mjs'],
  ['no unrelated file that does not load', { 'mail.test.mjs': "import 'missing';\n" }, {}, undefined],
])('%s leaves a part unknown', async (_, base, change, missed) => {
  const found = await find(
    'node --test',
    { ...base, 'old.test.mjs': testOf('has a fee', 'shop.fee'), 'shop.mjs': 'export const fee = 1;\n' },
    { ...change, 'shop.mjs': 'export const fee = 2;\n' },
  );
  expect(found).toMatchObject(
    missed
      ? {
          unknown: 1,
          places: [],
          unconfirmed: { test: expect.stringContaining(missed) as string, places: [{ line: 1 }] },
        }
      : { places: ['shop.mjs:1'] },
  );
});

test('one repeat of a test confirms each part that it needs', async () => {
  const shop = 'export const a = 1;\nexport const b = 0;\nexport const c = 1;\n';
  const found = await find(
    'node --test',
    { 'shop.mjs': shop },
    { 'shop.mjs': shop.replaceAll('1', '2'), 'new.test.mjs': testOf('adds', 'shop.a + shop.c === 4') },
  );
  expect(found.needed).toBe(2);
  expect(found.runs.filter((title) => title.startsWith('node --test without'))).toHaveLength(3);
});
