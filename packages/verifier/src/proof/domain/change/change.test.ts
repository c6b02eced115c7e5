import { expect, test } from 'vitest';
import { divideChange, WHOLE } from './change.ts';
import { type ChangedFile } from './changed-file.ts';
import { roleOf } from './file-roles.ts';
import { isConfiguration } from './product-files.ts';

const divide = (...files: ChangedFile[]) => divideChange(files, { commands: 'make test', areNew: false });
const added = (path: string, after: string): ChangedFile => ({ path, before: undefined, after });

test.each(
  Object.entries({
    test: 'a.test.ts src/a.spec.jsx test.js test/a.js src/__tests__/a.tsx a_test.go test_a.py app/tests.py tests/cli.rs src/tests.rs m/src/test/java/A.java src/integrationTest/kotlin/A.kt spec/a_spec.rb xmltest.cpp run-tests.sh a.bats',
    helper:
      'conftest.py tests/common/mod.rs spec/spec_helper.rb src/test-utils.tsx src/setupTests.ts internal/testutil/db.go src/__mocks__/a.js test/fixtures/a.js',
    data: 'testdata/a.md tests/a.json src/__snapshots__/a.test.ts.snap m/src/test/resources/a.xml test/fixtures/app/package.json',
    runner: 'jest.config.js vitest.config.mts pytest.ini .mocharc.yml .rspec',
    build: 'Makefile tests/CMakeLists.txt pom.xml a/package.json Cargo.toml',
    documentation:
      'README.md tests/README.md docs/a.png CHANGES LICENSE-APACHE-2.0 COPYING.LESSER UNLICENSE RELEASE-NOTES.txt spec/format.md releasenotes/notes/a.yaml changelogs/fragments/a.yml .changes/unreleased/a.yaml changelog/12.txt changelog/unreleased/issue-3 changelog.d/+fee.fixed pkg/a/.changes/x.yaml LICENSES/MIT.txt pkg/OWNERS',
    source:
      'latest.js contest.c src/attest.py test_mode.go src/main/java/test/Verifier.java docs/conf.py requirements.txt src/inspect.ts license.py license-check.js License-Check.js changelog/parse.go changelog/rules.yml changelog/view.html newsfragments/__init__.py licenses/list.json bin/owners releasenotes/build.py',
  }),
)('these files have the role %s', (role, paths) => {
  expect(paths.split(' ').filter((path) => roleOf(path) !== role)).toEqual([]);
});

test.each([
  [
    'a.test.ts',
    "it.each([\n  [1],\n])('adds %i', (n) => {\n  f(n);\n});\ntest(\n  'it\\'s long',\n  () => {},\n);",
    ['adds %i', "it's long"],
  ],
  [
    'test_a.py',
    '\uFEFFclass A:\r\n    @mark(\r\n        1,\r\n    )\r\n    async def test_a(self):\r\n        x = """\r\ndef test_text(): pass\r\n"""\r\n',
    ['test_a'],
  ],
  [
    'a_test.go',
    'func TestMain(m *testing.M) {\n}\nfunc (s *S) TestA() {\n}\nfunc ExampleB() {\n}',
    ['TestA', 'ExampleB'],
  ],
  ['tests/a.rs', '#[tokio::test]\nasync fn a() {\n}\nfn helper() {}', ['a']],
  [
    'ATest.java',
    'class A {\n  @ParameterizedTest\n  @CsvSource({\n    "1"\n  })\n  void a(int n) {\n  }\n  @Test public void b() {}\n  void c() {}\n}',
    ['a', 'b'],
  ],
  ['a_spec.rb', "describe A do\n  it 'adds' do\n    a\n  end\nend", ['adds']],
  ['a_test.cc', 'TEST_F(Math, Adds) {\n}\nstatic void test_b(void)\n{\n}', ['Adds', 'test_b']],
  ['a.bats', '@test "adds" {\n  run a\n}', ['adds']],
])('the single tests of %s are found', (path, text, names) => {
  expect(divide(added(path, text)).tests.map(({ name }) => name)).toEqual(names);
});

test('the base gets the tests of a Rust file, and keeps its code', () => {
  const file = (code: string, helper: string, tests: string) =>
    `const A: &str = "}";\n#[cfg(not(test))]\nfn f() { ${code} }\nimpl S {\n    fn g() { '{'; }\n${helper}}\n#[cfg(test)]\nmod tests {\n${tests}}\nfn last() { ${code} }\n`;
  const helper = '    #[cfg(test)]\n    fn sample() {}\n';
  const { edits, product } = divide({
    path: 'src/a.rs',
    before: file('old', '', '    #[test]\n    fn first() {}\n'),
    after: file('new', helper, '    #[test]\n    fn second() { r#"}"#; }\n'),
  });
  const text = String(edits.get('src/a.rs'));
  expect(text).toMatch(
    /fn f\(\) \{ old \}\nimpl S \{[^]*fn sample\(\) \{\}\s*\}\s*fn last\(\) \{ old \}\s*#\[cfg\(test\)\]\nmod tests \{[^]*second/,
  );
  expect(text).not.toMatch(/new|first/);
  expect(product).toHaveLength(1);
});

test('the base gets the tests of vitest in a source file', () => {
  const tests = "if (import.meta.vitest) {\n  it('a', () => {\n  });\n}";
  const { edits } = divide({ path: 'a.ts', before: 'old();\n', after: `fixed();\n${tests}\n` });
  expect(edits.get('a.ts')).toBe(`old();\n\n\n${tests}\n`);
});

test('a module that only tests use is applied as a whole', () => {
  const parent = { path: 'src/lib.rs', before: '', after: '#[cfg(test)]\nmod samples;\n' };
  expect(divide(parent, added('src/samples.rs', 'pub fn one() {}')).edits.get('src/samples.rs')).toBe(WHOLE);
});

test('a manifest gives the base only what registers a test', () => {
  const entry = '[[test]]\nname = "cli"\npath = "tests/cli.rs"\n';
  const manifest = {
    path: 'Cargo.toml',
    before: '[dependencies]\na = "1"\n\n',
    after: `[dependencies]\na = "2"\n\n${entry}`,
  };
  const { edits, changedCommands } = divide(manifest, added('tests/cli.rs', 'fn main() {}'));
  expect(edits.get('Cargo.toml')).toBe(manifest.before + entry);
  expect(changedCommands).toEqual([]);
});

test('a further command beside a registered test is not applied', () => {
  const rule = 'test:\n\tsh tests/a.sh\n';
  const makefile = { path: 'Makefile', before: rule, after: `${rule}\tsh tests/b.sh && grep -q fixed app\n` };
  const { edits, changedCommands } = divide(makefile, added('tests/b.sh', 'true'));
  expect([edits.has('Makefile'), changedCommands]).toEqual([false, ['Makefile']]);
});

test('the settings of pytest are applied without the dependencies', () => {
  const file = (version: number, marker: string) =>
    `[project]\ndependencies = ["a>=${version}"]\n[tool.pytest.ini_options]\nmarkers = ["${marker}"]\n`;
  const { edits } = divide({ path: 'pyproject.toml', before: file(1, 'old'), after: file(2, 'slow') });
  expect(edits.get('pyproject.toml')).toMatch(
    /^\[project\]\ndependencies = \["a>=1"\]\s+\[tool.pytest.ini_options\]\nmarkers = \["slow"\]\n$/,
  );
});

test('moved tests, comments and formatting are nothing to run', () => {
  const text = "import a from './a';\ntest('a', () => {\n  expect(a(1, 2)).toBe('x');\n});\n";
  const formatted =
    '// Why.\nimport a from "./a"\ntest("a", () => {\n  expect(\n    a(1, 2),\n  ).toBe("x")\n})\n';
  const hasNewContent = (...files: ChangedFile[]) =>
    divide(...files).testFiles.some((file) => file.hasNewContent);
  expect(hasNewContent({ path: 'a.test.js', before: text, after: formatted })).toBe(false);
  expect(
    hasNewContent(
      { path: 'a.test.js', before: text, after: undefined },
      added('test/a.js', text.replace('./a', '../a')),
    ),
  ).toBe(false);
  expect(hasNewContent({ path: 'a.test.js', before: text, after: text.replace('1, 2', '2, 1') })).toBe(true);
});

test('no test is expected for the files of tools, but for product code with similar names', () => {
  const tools =
    'bench.py benchmarking/a.js dev.requirements.txt ci-constraints.txt phpstan-baseline.neon psalm.xml.dist gulpfile.js magefile.go Jenkinsfile gradle/wrapper/gradle-wrapper.jar';
  const product = 'src/bench.py bench.go data/constraints.txt workbench.js constraints.py src/psalm.php';
  expect(`${tools} ${product}`.split(' ').filter(isConfiguration).join(' ')).toBe(tools);
});
