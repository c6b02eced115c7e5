import { expect, test } from 'vitest';
import { file } from '../../../../test/judge-files.ts';
import { divideChange } from '../change/change.ts';
import { type ChangedFile } from '../change/changed-file.ts';
import { readFindings } from './weakened.ts';

const findings = (...files: ChangedFile[]) =>
  readFindings(divideChange(files, { commands: '', areNew: false }), true).map(({ text }) => text);

const it = (title: string, value = 2) =>
  `it('${title}', () => {\n  assert.equal(fee(${value}), ${value});\n});\n`;
const suite = (call: string, title: string, body: string) => `${call}('${title}', () => {\n${body}});\n`;
const SCRIPT = suite('describe', 'fee', it('charges'));
const SLOW = 'const slow = process.env.SLOW ? describe : describe.skip;\n';
const PYTHON = 'from shop import fee\n\ndef test_fee():\n    assert fee(1) == 2\n';
const NEW_TEST = 'def test_tax():\n    assert tax(3) == 4\n';
const POSIX = 'posix = pytest.mark.skipif(WINDOWS, reason="no fork")\n';
const GO = 'package a\nfunc TestFee(t *testing.T) {\n\tassert.Equal(t, 2, Fee(open(t)))\n}\n';
const goHelper = (name: string, body: string) =>
  `func ${name}(t *testing.T) int {\n\t${body}\n\treturn 1\n}\n`;
/** With this other edit, the shared code of the file has changed. */
const moved = (text: string) => text.replace('from shop', 'from shop.fees');

test.each([
  ['a suite', 'a.test.js', SCRIPT, `reset();\n${SCRIPT}${suite('describe.skip', 'tax', it('taxes', 3))}`],
  ['a name for suites', 'a.test.js', SCRIPT, SLOW + SCRIPT + suite('slow', 'tax', it('taxes', 3))],
  ['a name for a mark', 'test_a.py', PYTHON, `${moved(PYTHON)}${POSIX}@posix\n${NEW_TEST}`],
  [
    'an optional import in a fixture',
    'test_a.py',
    PYTHON,
    `${PYTHON}@fixture\ndef tax():\n    return pytest.importorskip("taxes")\n${NEW_TEST}`,
  ],
  [
    'a base class',
    'test_a.py',
    PYTHON,
    `${moved(PYTHON)}class Online(TestCase):\n  def setUp(self):\n    self.skipTest("offline")\nclass Tax(Online):\n  def test_tax(self):\n    assert tax()\n`,
  ],
  [
    'a helper',
    'a_test.go',
    GO + goHelper('open', 'a()'),
    `${GO}${goHelper('open', 'b()')}${goHelper('dial', 't.Skip()')}func TestTax(t *testing.T) {\n\tdial(t)\n}\n`,
  ],
])('%s that skips only new tests weakens nothing', (_, path, before, after) => {
  expect(findings(file(path, before, after))).toEqual([]);
});

test.each([
  ['a name for suites', 'a.test.js', SCRIPT, SLOW + suite('slow', 'fee', it('charges'))],
  ['a suite with new titles', 'a.test.js', SCRIPT, suite('describe.skip', 'old', it('has a fee'))],
  [
    'a hook',
    'a.test.js',
    SCRIPT,
    suite('describe', 'fee', `before(function () {\n this.skip();\n});\n${it('charges')}`),
  ],
  ['a name for a mark', 'test_a.py', PYTHON, POSIX + PYTHON.replace('def', '@posix\ndef')],
  [
    'a mark in another name',
    'test_a.py',
    PYTHON,
    `${PYTHON}${POSIX}pytestmark = [posix]\n@posix\n${NEW_TEST}`,
  ],
  [
    'a helper of other files',
    'a_test.go',
    GO + goHelper('dial', 'a()'),
    `${GO}${goHelper('dial', 't.Skip()')}func TestTax(t *testing.T) {\n\tdial(t)\n}\n`,
  ],
  ['an optional import', 'test_a.py', PYTHON, `tax = pytest.importorskip("taxes")\n${PYTHON}${NEW_TEST}`],
  ['a helper', 'a_test.go', GO + goHelper('open', 'a()'), GO + goHelper('open', 't.Skip()')],
])('%s that skips an old test weakens it', (_, path, before, after) => {
  expect(findings(file(path, before, after))).toEqual([`The test file ${path} now skips tests.`]);
});

test('a test that moves to a new file may keep the mark of its file, and must not gain one', () => {
  const move = (mark: string) =>
    findings(
      file('test_a.py', mark + PYTHON + NEW_TEST, mark + PYTHON),
      file('test_b.py', undefined, `pytestmark = pytest.mark.skip\n${NEW_TEST}`),
    );
  expect(move('pytestmark = pytest.mark.skip\n')).toEqual([]);
  expect(move('')).toEqual(['The test file test_b.py now skips tests.']);
});

test.each([
  ['a new subtest', 'OLD\nt.Run("fifo", func(t *testing.T) {\nt.Skip()\nassert.True(t, Fifo())\n})', false],
  ['a new subtest around the old code', 't.Run("fee", func(t *testing.T) {\nt.Skip()\nOLD\n})', true],
  ['a new subtest of a suite', 'OLD\ns.Run("fifo", func() {\ns.T().Skip()\ns.True(Fifo())\n})', false],
  ['a subtest of a suite around the old code', 's.Run("fee", func() {\ns.T().Skip()\nOLD\n})', true],
  ['the Run of a server', 's.Run("addr", func() {\nt.Skip()\n})\nOLD', true],
  ['the callback of another Run', 'pool.Run(func() {\nt.Skip()\n})\nOLD', true],
  ['a function that is no subtest', 'func() {\nt.Skip()\n}()\nOLD', true],
  ['a new subtest, and one before it', 't.Skip()\nOLD\nt.Run("a", func(t *testing.T) {\nt.Skip()\n})', true],
])('a skip in %s', (_, body, isWeakened) => {
  const after = GO.replace(/assert.*/, (old) => body.replace('OLD', old));
  expect(findings(file('a_test.go', GO, after))).toEqual(
    isWeakened ? ['The test "TestFee" in a_test.go is now skipped or expected to fail.'] : [],
  );
});

test('the settings of the coverage skip no test, and a hook after them does', () => {
  const settings = (line: string) => `SimpleCov.start do\n  minimum_coverage 80\n\n  ${line}\nend\n`;
  const to = (after: string) =>
    findings(file('spec/spec_helper.rb', settings('enable_coverage :branch'), after));
  expect(to(settings("skip '/spec/'")).join()).not.toContain('skips');
  expect(to(`${settings('')}RSpec.configure do |c|\n  c.before { skip }\nend\n`).join()).toContain(
    'now skips',
  );
});

test('a call that skips the running test is no subtest', () => {
  const after = it('charges').replace('  assert', "  test.skip('later');\n  assert");
  expect(findings(file('a.test.js', it('charges'), after)).join()).toContain('is now skipped');
});
