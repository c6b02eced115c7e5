import { describe, expect, test } from 'vitest';
import { divideChange } from '../change/change.ts';
import { type ChangedFile } from '../change/changed-file.ts';
import { readFindings } from './weakened.ts';

const weakened = (...files: ChangedFile[]) =>
  readFindings(divideChange(files, { commands: 'npm test', areNew: false })).flatMap(({ is, text }) =>
    is === 'value' || is === 'needless' ? [] : text,
  );
const edit = (path: string, before: string, text: string | RegExp, by: string): ChangedFile => {
  expect(before.replace(text, by)).not.toBe(before);
  return { path, before, after: before.replace(text, by) };
};
const deleted = (path: string, before: string): ChangedFile => ({ path, before, after: undefined });
const added = (path: string, after: string): ChangedFile => ({ path, before: undefined, after });

const ADDS =
  "  it('adds', () => {\n    expect(add(1, 2)).toBe(3);\n    expect(add(0, 0)).toEqual({\n      sum: 0,\n    });\n  });\n";
const THROWS = "  it('throws', () => {\n    assert.throws(() => add());\n  });\n";
const SCRIPT = `import { add } from './add.js';\ndescribe('add', () => {\n${ADDS}${THROWS}});\n`;
const PYTHON = 'class Math(TestCase):\n    def test_adds(self):\n        self.assertEqual(add(1, 2), 3)\n';
const GO =
  'package m\nfunc TestAdds(t *testing.T) {\n\tcases := []c{\n\t\t{1, 2, 3},\n\t\t{0, 0, 0},\n\t}\n\tif got != 3 {\n\t\tt.Errorf("wrong")\n\t}\n\trequire.NoError(t, err)\n}\n';
const RUST =
  'fn add() {}\n#[cfg(test)]\nmod tests {\n    #[test]\n    fn adds() {\n        assert_eq!(add(1, 2), 3);\n    }\n}\n';
const JAVA =
  'class MathTest {\n  @Test\n  void adds() {\n    String expected =\n        "3";\n    assertEquals(expected, add(1, 2));\n  }\n}\n';
const RUBY = "describe Math do\n  it 'adds' do\n    expect(add(1, 2)).to eq(3)\n  end\nend\n";
const C =
  'static void test_adds(void) {\n  TEST_ASSERT_EQUAL(3, add(1, 2));\n}\nint main(void) {\n  RUN_TEST(test_adds);\n}\n';
const SHELL = 'set -e\n[ "$(add 1 2)" = 3 ]\n[ "$(add 0 0)" = 0 ]\n';

test.each<[string, string, string | RegExp, string, string]>([
  ['a.test.js', SCRIPT, THROWS, '', '"throws" in a.test.js was removed'],
  ['a.test.js', SCRIPT, THROWS, `/*\n${THROWS}*/\n`, '"throws" in a.test.js was removed'],
  ['a.test.js', SCRIPT, "it('adds'", "it.skip('adds'", '"adds" in a.test.js is now skipped'],
  ['a.test.js', SCRIPT, "'adds', ()", "'adds', { skip: true }, ()", 'is now skipped'],
  ['a.test.js', SCRIPT, '    expect(', '    return;\n    expect(', 'is now skipped'],
  ['a.test.js', SCRIPT, 'describe(', 'xdescribe(', 'file a.test.js now skips tests'],
  ['a.test.js', SCRIPT, "it('adds'", "it.only('adds'", 'other tests do not run'],
  ['a.test.js', SCRIPT, 'expect(add(1', '// expect(add(1', 'has 1 assertion fewer'],
  ['a.test.js', SCRIPT, '.toBe(3)', '.not.toBe(3)', 'demands less'],
  ['a.test.js', SCRIPT, 'add(1, 2)', '3', 'has 1 assertion fewer'],
  ['test_a.py', PYTHON, /self.assertEqual.*/, 'assert True', 'has 1 assertion fewer'],
  ['a.test.js', SCRIPT, 'sum: 0', 'sum: 1', 'has changed expectations'],
  ['a.test.js', SCRIPT, /adds([^]*?)3/, 'works$14', '"adds" in a.test.js was replaced by "works"'],
  ['test_a.py', PYTHON, '    def', '    @unittest.skip("later")\n    def', 'is now skipped'],
  ['test_a.py', PYTHON, 'class', 'pytestmark = pytest.mark.xfail\nclass', 'now skips tests'],
  ['test_a.py', PYTHON, 'def test_', 'def _test_', '"test_adds" in test_a.py was removed'],
  ['test_a.py', PYTHON, 'assertEqual', 'assertGreaterEqual', 'demands less'],
  ['a_test.go', GO, '\tcases', '\tt.Skip()\n\tcases', 'is now skipped'],
  ['a_test.go', GO, 'package', '//go:build never\npackage', 'now skips tests'],
  ['a_test.go', GO, '\t\t{0, 0, 0},\n', '', 'has fewer cases'],
  ['a_test.go', GO, 'got != 3', 'got > 3', 'demands less'],
  ['a_test.go', GO, 'Errorf', 'Logf', 'has 1 assertion fewer'],
  ['a_test.go', GO, '\trequire.NoError(t, err)\n', '', 'has 1 assertion fewer'],
  ['src/a.rs', RUST, '#[test]', '#[test]\n    #[ignore]', '"adds" in src/a.rs is now skipped'],
  ['src/a.rs', RUST, '    #[test]\n', '', 'was removed'],
  ['src/a.rs', RUST, /#\[cfg[^]*/, '', 'was removed'],
  ['MathTest.java', JAVA, '@Test', '@Test @Disabled', 'is now skipped'],
  ['MathTest.java', JAVA, '"3"', '"4"', 'has changed expectations'],
  ['a_spec.rb', RUBY, '  it', '  xit', 'is now skipped'],
  ['a_spec.rb', RUBY, '    expect', "    skip 'later'\n    expect", 'is now skipped'],
  ['a_spec.rb', RUBY.replace(/expect.*/, 'a.wont_be :closed?'), /a.wont.*/, 'a', '`a.wont_be :closed?`'],
  ['a_spec.rb', RUBY.replace('eq', 'receive(:a).with'), /expect.*/, 'a', 'receive(:a).with(3)`'],
  ['tests/a.c', C, '  RUN_TEST(test_adds);\n', '', 'file tests/a.c has 1 assertion fewer'],
  ['tests/a.sh', SHELL, '= 3 ]', '= 3 ] || true', 'demands less'],
  ['tests/a.sh', SHELL, 'set -e', 'exit 0', 'now skips tests'],
  ['a.test.js.snap', 'exports.a = 3;', '3', '4', 'expected output in a.test.js.snap was changed'],
  ['pytest.ini', '[pytest]\ntestpaths = unit slow\n', ' slow', '', 'no report shows which tests still run'],
  ['build.gradle', 'test {\n}', '}', '  ignoreFailures = true\n}', 'ignores a failure'],
  [
    'CMakeLists.txt',
    'project(a)\nadd_test(NAME a COMMAND a)\n',
    'add_test',
    '# add_test',
    'removes a line that runs tests',
  ],
  ['package.json', '{"scripts":{"test":"jest"}}', 'jest', 'jest || true', 'changes the script "test"'],
  [
    'package.json',
    '{"scripts":{"test":"node --test"}}',
    '--test',
    '--test a.test.js',
    'changes the script "test"',
  ],
])('in %s, change %# is named once', (path, before, text, by, finding) => {
  expect(weakened(edit(path, before, text, by))).toEqual([expect.stringContaining(finding)]);
});

test('a deleted file is named without its single tests, and a deleted helper is not', () => {
  expect(
    weakened(
      deleted('a.test.js', SCRIPT),
      deleted('tests/a.sh', SHELL),
      deleted('tests/helpers.py', 'x = 1'),
    ),
  ).toEqual(['The test file a.test.js was deleted.', 'The test file tests/a.sh was deleted.']);
});

test("deleted test data is named, and a linter's deleted settings among the tests are not", () => {
  expect(weakened(deleted('test/cases.yml', 'a: 1'), deleted('test/.lintrc.yml', 'env: test'))).toEqual([
    'The test data test/cases.yml was deleted.',
  ]);
});

test('a rename to a name that no runner reads is named', () => {
  expect(weakened(deleted('tests/test_a.py', PYTHON), added('tests/old_a.py', PYTHON))).toEqual([
    expect.stringContaining('which is no name of a test'),
  ]);
});

describe('nothing is weakened by', () => {
  test.each<[string, string | RegExp, string]>([
    ['another title', "'adds'", "'expect(a) to add, and does not assert it.skip'"],
    ['a further assertion', '    assert.throws', '    assert.ok(1);\n    assert.throws'],
    ['a new test that is skipped', THROWS, `${THROWS}  it.skip('later', () => {});\n`],
    ['a formatter', /'/g, '"'],
    ['other line ends', /\n/g, '\r\n'],
    ['a split test', '    expect(add(0', "  });\n  it('adds zeros', () => {\n    expect(add(0"],
  ])('%s', (_, text, by) => {
    expect(weakened(edit('a.test.js', SCRIPT, text, by))).toEqual([]);
  });

  test('a moved file, or a test that moves to another file', () => {
    expect(weakened(deleted('tests/a.sh', SHELL), added('tests/sums/a.sh', SHELL))).toEqual([]);
    expect(
      weakened(deleted('a.test.js', SCRIPT), added('test/b.test.js', SCRIPT.replace('./', '../'))),
    ).toEqual([]);
    expect(weakened(edit('a.test.js', SCRIPT, THROWS, ''), added('b.test.js', THROWS))).toEqual([]);
  });

  test('a function of the product with a new name', () => {
    expect(
      weakened(
        edit('a.test.js', SCRIPT, /add\(/g, 'plus('),
        edit('add.js', 'function add() {}', 'add', 'plus'),
      ),
    ).toEqual([]);
  });

  test.each([
    ['pyproject.toml', '[tool.ruff]\n', /$/, 'exclude = ["tests"]\n'],
    ['package.json', '{"scripts":{"test":"jest"}}', 'jest', 'jest --coverage'],
    ['Makefile', 'test:\n\t./a\n\t-uv run old-lint check --files a\n', 'old', 'new'],
    ['Makefile', 'test: a\n\t./a\n', 'test: a', 'test: a b'],
  ])('another setting in %s', (path, before, text, by) => {
    expect(weakened(edit(path, before, text, by))).toEqual([]);
  });
});
