/** The proof with real git and real test runners. Other runners are replayed in `src/proof/domain/runs`. */
import { mkdtempDisposable, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { describe, expect, test } from 'vitest';
import { type Example, proveChange } from './prove-change.ts';

const NODE = JSON.stringify(process.execPath);
const note = (text: string) => expect.stringContaining(text);

describe('with node:test', () => {
  const HEADER = `import test from 'node:test';\nimport assert from 'node:assert';\nimport { abs } from '../abs.mjs';\n`;
  const testOf = (name: string, input: number, mark = '') =>
    `test${mark}('${name}', () => {\n  assert.equal(abs(${input}), ${Math.abs(input)});\n});\n`;
  const OLD = HEADER + testOf('keeps 1', 1);
  const FIX = { 'abs.mjs': 'export const abs = Math.abs;\nexport const extra = 1;\n' };
  const NEW = { 'test/abs.test.mjs': OLD + testOf('negates', -1) };
  const prove = (change: Example['change'], base: Example['base'] = {}, rest: Partial<Example> = {}) =>
    proveChange({
      checks: [`${NODE} --test 'test/*.test.mjs'`],
      base: { 'abs.mjs': 'export const abs = (n) => n;\n', 'test/abs.test.mjs': OLD, ...base },
      change,
      ...rest,
    });

  test('a test that fails on the base is the proof, also in a renamed file', async () => {
    const renamed = { 'test/abs.test.mjs': null, 'test/number.test.mjs': NEW['test/abs.test.mjs'] };
    expect(await prove({ ...FIX, ...renamed })).toMatchObject({
      verdict: 'proven',
      tests: ['negates'],
      weakened: [],
      note: '',
    });
  });

  test('a change without a test file causes no further run', async () => {
    const { verdict, runs } = await prove(FIX);
    expect([verdict, runs.length]).toEqual(['no_test', 1]);
  });

  test('a test that passes anyway is no proof, and a whole run of the base names a repaired one', async () => {
    const base = { 'test/old.test.mjs': HEADER + testOf('was red', -5) };
    expect(
      await prove(
        { ...FIX, 'test/helpers.mjs': 'export {};\n', 'test/abs.test.mjs': OLD + testOf('keeps 2', 2) },
        base,
      ),
    ).toMatchObject({
      verdict: 'passes_without',
      note: 'Existing tests that fail on the base and pass with the change: was red.',
    });
  });

  test('a removed test that fails on the base is named so', async () => {
    expect(await prove({ 'test/abs.test.mjs': OLD }, NEW)).toMatchObject({
      verdict: 'no_test',
      weakened: ['The test "negates" in test/abs.test.mjs was removed. It fails on the base.'],
    });
  });

  test('a test that moves out of the reach of the check is found in the reports', async () => {
    const text = HEADER + testOf('keeps 3', 3);
    expect(
      await prove({ 'test/b.test.mjs': null, 'tests/b.test.mjs': text }, { 'test/b.test.mjs': text }),
    ).toMatchObject({
      weakened: ['The test "keeps 3" runs on the base, and not with the change.'],
    });
  });

  test.each([
    ['test/*.mjs', []],
    ['test/*.test.mjs', ['The test "keeps 3" runs on the base, and not with the change.']],
  ])(
    'a file without the name of a test is a warning, and the report of %s decides',
    async (files, weakened) => {
      const text = HEADER + testOf('keeps 3', 3);
      const checks = [`${NODE} --test '${files}'`];
      expect(
        await prove({ 'test/b.test.mjs': null, 'test/b.mjs': text }, { 'test/b.test.mjs': text }, { checks }),
      ).toMatchObject({ weakened, warnings: [{ path: 'test/b.mjs' }] });
    },
  );

  test.each([
    ['', { verdict: 'proven', tests: ['negates'], note: '' }],
    ['.skip', { verdict: 'unknown', note: note('no new or changed test runs') }],
  ])('a failed import does not hide a test that can do without it: test%s', async (mark, expected) => {
    const text = `${HEADER}import { extra } from '../abs.mjs';\n${testOf('negates', -1, mark)}`;
    expect(await prove({ ...FIX, 'test/new.test.mjs': text })).toMatchObject(expected);
  });

  test('a test that the check never runs is no proof', async () => {
    expect(await prove({ ...FIX, 'tests/new.mjs': HEADER + testOf('negates', -1) })).toMatchObject({
      verdict: 'unknown',
      finding: 'not_run',
    });
  });

  test('a test that the change makes skip itself is no proof', async () => {
    const text = `${HEADER}test('negates', (t) => {\n  if (abs === Math.abs) return t['sk' + 'ip']();\n  assert.fail();\n});\n`;
    expect(await prove({ ...FIX, 'test/new.test.mjs': text })).toMatchObject({
      verdict: 'unknown',
      note: note('may be skipped'),
    });
  });

  const importing = (body: string) => ({
    'sign.mjs': 'export const sign = Math.sign;\n',
    'test/sign.test.mjs': `${HEADER}import { sign } from '../sign.mjs';\ntest('signs', () => {\n${body}\n});\n`,
  });

  test.each([
    ['a new module', importing('assert.equal(sign(-2), -1);'), 'new_code'],
    ['a new module, and asserts nothing', importing('sign(-2);'), undefined],
    [
      'a new function',
      {
        'abs.mjs': 'export const abs = (n) => n;\nabs.all = () => [];\n',
        'test/abs.test.mjs': `${OLD}test('lists', () => {\n  assert.deepEqual(abs.all(), []);\n});\n`,
      },
      'new_code',
    ],
  ])('a test that only needs %s is no proof', async (_, change, finding) => {
    const found = await prove(change);
    expect([found.verdict, found.finding]).toEqual(['unknown', finding]);
  });

  /** A counter outside of the checkout stands for chance. */
  const flakyTest = (folder: string, failsIn: readonly number[]) =>
    `import fs from 'node:fs';\n${HEADER}test('drains', () => {\n  fs.appendFileSync('${folder}/runs', 'x');\n  assert.ok(![${failsIn.join()}].includes(fs.statSync('${folder}/runs').size));\n});\n`;

  test.each([
    ['a repeat on the base and its confirmation', [3]],
    ['a repeat with the change and its confirmation', [2, 3, 4]],
    ['the suite', [3, 4, 5, 6]],
  ])('a test whose result differs in %s is flaky', async (_, failsIn) => {
    await using folder = await mkdtempDisposable(`${tmpdir()}/whoosh-runs-`);
    const found = await prove({ ...FIX, 'test/new.test.mjs': flakyTest(folder.path, failsIn) });
    expect(found).toMatchObject({ verdict: 'unknown', finding: 'flaky', note: note('drains') });
    expect(found.results).toMatchObject([{ status: 'passed' }]);
  });

  test('a test that passes only in its first run does not fail the suite', async () => {
    await using folder = await mkdtempDisposable(`${tmpdir()}/whoosh-runs-`);
    const later = Array.from({ length: 20 }, (_, index) => index + 2);
    const found = await prove({ ...FIX, 'test/new.test.mjs': flakyTest(folder.path, later) });
    expect(found.results).toMatchObject([{ status: 'could_not_run', note: note('only in its first run') }]);
  });

  test('the runs of a proof have only its tests', async () => {
    await using folder = await mkdtempDisposable(`${tmpdir()}/whoosh-runs-`);
    const found = await prove({ ...FIX, ...NEW }, { 'test/other.test.mjs': flakyTest(folder.path, []) });
    expect(found.verdict).toBe('proven');
    expect(await readFile(`${folder.path}/runs`, 'utf8'), 'only the suite of the change').toBe('x');
  });

  test('a test that needs the one before it is judged with all tests', async () => {
    const first = `${HEADER}let input;\ntest('sets', () => {\n  input = -1;\n});\n`;
    const second = `test('uses', () => {\n  assert.equal(abs(input), 1);\n});\n`;
    const found = await prove(
      { ...FIX, 'test/order.test.mjs': first + second },
      { 'test/order.test.mjs': first },
    );
    expect(found).toMatchObject({ verdict: 'proven', tests: ['uses'] });
  });

  describe('the old tests run against the new code', () => {
    const table = (rows: string) => ({ 'test/cases.json': `[\n${rows}\n]\n` });
    const base = {
      ...table('[1, 1],\n[2, 2]'),
      'test/table.test.mjs': `${HEADER}import rows from './cases.json' with { type: 'json' };\ntest('has a table', () => {\n  for (const [n, wanted] of rows) assert.equal(abs(n), wanted);\n});\n`,
    };
    const BROKEN = { 'abs.mjs': 'export const abs = (n) => n * n;\n' };
    const FAILS = note('"has a table" fails with the change');

    test('and show a changed value, also when a new test is the proof', async () => {
      expect(await prove({ ...BROKEN, ...NEW, ...table('[1, 1],\n[2, 4]') }, base)).toMatchObject({
        weakened: [],
        expectations: { items: [{ path: 'test/cases.json', line: 3, was: '2', now: '4' }] },
      });
    });

    test.each([
      ['a value that avoids the bug', { ...BROKEN, ...table('[1, 1],\n[0, 0]') }, [FAILS]],
      ['a deleted row', { ...BROKEN, ...table('[1, 1]') }, [FAILS, note('1 line fewer')]],
      ['a stricter assertion', { ...FIX, 'test/abs.test.mjs': OLD.replace('.equal', '.strictEqual') }, []],
      [
        'a renamed function',
        {
          'abs.mjs': 'export const size = (n) => n;\n',
          'test/abs.test.mjs': OLD.replaceAll(/abs(?!\.)/g, 'size'),
          'test/table.test.mjs': base['test/table.test.mjs'].replaceAll(/abs(?!\.)/g, 'size'),
        },
        [],
      ],
    ])('and judge %s', async (_, change, weakened) => {
      expect((await prove(change, base)).weakened).toEqual(weakened);
    });
  });

  test.each([
    ['that the package names', { 'package.json': '{\n  "main": "./src/abs-spec.mjs"\n}' }],
    ['that the product imports', {}],
  ])('a file %s is no test, whatever its name is', async (name, base) => {
    const files = {
      'abs.mjs': "export * from './src/abs-spec.mjs';\n",
      'src/abs-spec.mjs': 'export const abs = (n) => n;\n',
    };
    const direct = (text: string) =>
      text.replace('../abs', name.includes('package') ? '../src/abs-spec' : '../abs');
    const found = await prove(
      { 'src/abs-spec.mjs': FIX['abs.mjs'], 'test/abs.test.mjs': direct(NEW['test/abs.test.mjs']) },
      {
        ...files,
        ...base,
        ...(name.includes('package') && { 'abs.mjs': '' }),
        'test/abs.test.mjs': direct(OLD),
      },
    );
    expect(found).toMatchObject({ verdict: 'proven', tests: ['negates'] });
  });

  test('a file that the runner runs is a test, whatever its name is', async () => {
    const change = { ...FIX, 'examples/minus.mjs': HEADER + testOf('negates', -1) };
    const checks = [`${NODE} --test 'test/*.test.mjs' 'examples/*.mjs'`];
    expect(await prove(change, {}, { checks })).toMatchObject({ verdict: 'proven', tests: ['negates'] });
  });

  test('Vitest names its tests in a report, also behind a script', async () => {
    const vitest = new URL('vitest.mjs', import.meta.resolve('vitest/package.json')).pathname;
    const text = (name: string, input: number) =>
      `test('${name}', () => {\n  expect(abs(${input})).toBe(1);\n});\n`;
    const old = `import { abs } from '../abs.mjs';\n${text('keeps 1', 1)}`;
    const scripts = { test: `${NODE} ${vitest} run --globals && echo done` };
    const found = await prove(
      { ...FIX, 'test/abs.test.mjs': old + text('negates (-1)', -1) },
      { 'test/abs.test.mjs': old, 'package.json': JSON.stringify({ scripts }) },
      { checks: [`${NODE} --run test`] },
    );
    expect(found).toMatchObject({
      verdict: 'proven',
      tests: ['test/abs.test.mjs › negates (-1)'],
      runs: { length: 6 },
    });
  });

  test('a dependency that only the change adds is no proof', async () => {
    const change = {
      ...FIX,
      'package.json': '{"devDependencies":{"pad":"1"}}',
      'test/new.test.mjs': `import 'pad';\n${HEADER}${testOf('keeps 2', 2)}`,
    };
    const run =
      'if grep -q pad package.json; then mkdir -p node_modules/pad; touch node_modules/pad/index.js; fi';
    expect(
      await prove(change, { 'package.json': '{}' }, { plan: { setup: { run, isGuessed: false } } }),
    ).toMatchObject({
      verdict: 'unknown',
      note: note('"pad" is missing'),
    });
  });

  describe('and a script of package.json', () => {
    const manifest = (line: string) => ({ 'package.json': JSON.stringify({ scripts: { test: line } }) });
    const LINE = 'node --test test/abs.test.mjs';
    const withScript = (line: string, change: Example['change']) =>
      prove({ ...change, ...manifest(line) }, manifest(LINE), { checks: [`${NODE} --run test`] });

    test('a test that the script must name is registered on the base', async () => {
      expect(
        await withScript(`${LINE} test/new.test.mjs`, {
          ...FIX,
          'test/new.test.mjs': HEADER + testOf('negates', -1),
        }),
      ).toMatchObject({ verdict: 'proven', tests: ['negates'], weakened: [] });
    });

    test.each([
      ['true', { ...NEW, 'abs.mjs': 'export const abs = (n) => +n;\n' }],
      [`grep -q Math abs.mjs && ${LINE}`, { ...FIX, 'test/abs.test.mjs': OLD + testOf('keeps 2', 2) }],
    ])('the script %j cannot make a proof', async (line, change) => {
      expect(await withScript(line, change)).toMatchObject({ verdict: 'unknown' });
    });
  });
});

test('with unittest, a changed fixture is a changed test', async () => {
  const TEST = `import json, unittest\nfrom size import size\n\nclass Size(unittest.TestCase):\n    def test_table(self):\n        for given, wanted in json.load(open('tests/sizes.json')):\n            self.assertEqual(size(given), wanted)\n`;
  const found = await proveChange({
    checks: ['python3 -m unittest discover -s tests'],
    base: {
      'size.py': 'def size(n):\n    return n\n',
      'tests/test_size.py': TEST,
      'tests/sizes.json': '[[1, 1]]',
    },
    change: { 'size.py': 'size = abs\n', 'tests/sizes.json': '[[1, 1], [-1, 1]]' },
  });
  expect(found).toMatchObject({ verdict: 'proven', tests: [note('test_table')], weakened: [] });
});

test('with unittest, a test is judged although its file imports a new name', async () => {
  const file = (names: string, ...lines: string[]) =>
    `import unittest\nfrom size import ${names}\n\nclass Size(unittest.TestCase):\n${lines.map((line, index) => `    def test_${index}(self):\n        self.assertEqual(${line})\n`).join('\n')}`;
  const found = await proveChange({
    checks: ['python3 -m unittest discover -s tests'],
    base: { 'size.py': 'def size(n):\n    return n\n', 'tests/test_size.py': file('size', 'size(1), 1') },
    change: {
      'size.py': 'size = abs\ntwice = lambda n: 2 * n\n',
      'tests/test_size.py': file('size, twice', 'size(1), 1', 'size(-1), 1', 'twice(1), 2'),
    },
  });
  expect(found).toMatchObject({ verdict: 'proven', tests: ['test_size.Size › test_1'], weakened: [] });
});

test.concurrent.each([
  ['another file', 'server.test.mjs'],
  ['the same file', 'fee.test.mjs'],
])('a fix is proven although only a test in %s stops what the file starts', async (_, path) => {
  const header = `import test from 'node:test';\nimport assert from 'node:assert';\nimport { fee } from './fee.mjs';\n`;
  const base = {
    'fee.mjs': 'export const fee = 0;\n',
    'fee.test.mjs': header,
    [path]: `${header}const timer = setInterval(() => {}, 1000);\ntest('stops', () => {\n  clearInterval(timer);\n});\n`,
  };
  const added = `test('charges', () => {\n  assert.equal(fee, 5);\n});\n`;
  const found = await proveChange({
    checks: [`${NODE} --test`],
    base,
    change: { 'fee.mjs': 'export const fee = 5;\n', 'fee.test.mjs': base['fee.test.mjs'] + added },
    // The new test alone waits until this limit.
    timeoutMs: 20_000,
  });
  expect(found).toMatchObject({ verdict: 'proven', tests: ['charges'] });
});
