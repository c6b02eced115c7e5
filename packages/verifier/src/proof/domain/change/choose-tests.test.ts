import { expect, test } from 'vitest';
import { divideChange } from './change.ts';
import { type ChangedFile } from './changed-file.ts';
import { chooseNewTests, chooseOldTests } from './choose-tests.ts';

const file = (path: string, before: string | undefined, after: string | undefined): ChangedFile => ({
  path,
  before,
  after,
});
const js = (name: string, value = 1) => `test('${name}', () => {\n  expect(f()).toBe(${value});\n});\n`;
const go = (name: string) => `func Test${name}(t *testing.T) {\n\tcheck(t)\n}\n`;
const java = (name: string) => `class SumTest {\n  @Test\n  void ${name}() {\n    assertTrue(f());\n  }\n}\n`;
const NEW_TEST = file('a.test.js', js('old'), js('old') + js('new'));

test.each<[string, ChangedFile[], string[] | undefined, string[] | undefined]>([
  ['a new test', [NEW_TEST], ['new'], []],
  ['a changed test', [file('a.test.js', js('a') + js('b'), js('a') + js('b', 2))], ['b'], ['b']],
  ['a removed test', [file('a.test.js', js('a') + js('b'), js('a'))], undefined, ['b']],
  [
    'code between the tests',
    [file('a.test.js', `const n = 1;\n${js('a')}`, `const n = 2;\n${js('a')}`)],
    undefined,
    ['a'],
  ],
  ['new data', [NEW_TEST, file('test/rows.json', undefined, '[]')], undefined, []],
  ['changed data', [NEW_TEST, file('test/rows.json', '[1]', '[2]')], undefined, undefined],
  ['a changed runner', [NEW_TEST, file('jest.config.js', 'a', 'b')], undefined, undefined],
  [
    'a new helper',
    [file('a.test.js', js('a'), js('a', 2)), file('conftest.py', undefined, 'x = 1')],
    ['a'],
    undefined,
  ],
  [
    'a helper that other files can use',
    [file('a_test.go', `var want = 1\n${go('A')}`, `var want = 2\n${go('A')}`)],
    undefined,
    undefined,
  ],
  [
    'a runner that chooses classes',
    [file('src/test/java/SumTest.java', undefined, java('adds'))],
    ['SumTest › adds'],
    [],
  ],
  [
    'a runner that cannot choose',
    [file('test/a_test.exs', undefined, `test "adds" do\n  expect(1)\nend\n`)],
    undefined,
    [],
  ],
])('the tests to run for %s', (_, files, added, old) => {
  const change = divideChange(files, { commands: 'make test', areNew: false });
  expect([chooseNewTests(change)?.names, chooseOldTests(change)?.names]).toEqual([added, old]);
});
