import { expect, test } from 'vitest';
import { divideChange } from '../change/change.ts';
import { readTests } from '../change/test-cases.ts';
import { findUnparsed } from '../change/test-facts.ts';
import { readFindings } from '../old-tests/weakened.ts';

const divide = (path: string, before: string, after: string) =>
  divideChange([{ path, before, after }], { commands: '', areNew: false });
const findings = (path: string, before: string, after: string) =>
  readFindings(divide(path, before, after)).map(({ text }) => text);
const names = (path: string, text: string) =>
  readTests(path, text).cases.map(({ name, assertions }) => `${name} ${assertions.length}`);

/** `BODY` stands for the statements of the test `adds`. */
const FORMS = {
  'a.test.js': "test('adds', () => {\n  BODY\n});\n",
  'a.test.ts': "describe('a', () => {\n  it.each([1])('adds', (n: number) => { BODY });\n});\n",
  'test_a.py': 'def test_adds(self):\n  BODY\n',
  'a_test.go': 'package a\nfunc TestAdds(t *testing.T) {\n  BODY\n}\n',
  'tests/a.rs': '#[test]\nfn adds() {\n  BODY\n}\n',
  'tests/b.rs': 'proptest! {\n #[test]\n fn adds(n in 0..9) {\n  BODY\n }\n}\n',
  'ATest.java': 'class ATest {\n @Test void adds() {\n  BODY\n }\n}\n',
  'ATests.cs': 'namespace A;\nclass ATests {\n [Fact]\n public void Adds() {\n  BODY\n }\n}\n',
  'ATest.php': '<?php\nclass ATest {\n public function testAdds() {\n  BODY\n }\n}\n',
  'a_spec.rb': "describe A do\n it 'adds' do\n  BODY\n end\nend\n",
  'tests/a.cpp': 'TEST_CASE("adds") {\n  BODY\n}\n',
  'tests/a.c': 'START_TEST(adds)\n{\n  BODY\n}\nEND_TEST\n',
  'a.bats': '@test "adds" {\n  BODY\n}\n',
  'ATest.kt': 'class ATest {\n @Test\n fun adds() {\n  BODY\n }\n}\n',
  'ATests.swift': 'class ATests {\n func testAdds() {\n  BODY\n }\n}\n',
  'a_test.dart': "void main() {\n test('adds', () {\n  BODY\n });\n}\n",
  'a_test.exs': 'defmodule ATest do\n test "adds" do\n  BODY\n end\nend\n',
};
type Path = keyof typeof FORMS;
const write = (path: Path, body: string) => FORMS[path].replace('BODY', () => body.replaceAll('\n', '\n  '));

test.each<[Path, string, string]>([
  ['a.test.js', 'expect(fee()).toBe(3);', 'if (slow) X'],
  ['a.test.ts', 'assert.equal(<number>fee(), 3);', 'try { X } catch {}'],
  ['test_a.py', 'assert fee() == 3', 'if slow: X'],
  ['a_test.go', 'if Fee() != 3 { t.Fatal() }', 'if slow { return }\nX'],
  ['tests/a.rs', 'assert_eq!(fee(), 3);', 'if slow { X }'],
  ['tests/b.rs', 'assert_eq!(fee(), 3);', 'if slow {\n  X\n}'],
  ['ATest.java', 'assertThat(fee()).isEqualTo(3);', 'try { X } catch (Error e) {}'],
  ['ATests.cs', 'Assert.Equal(3, Fee());', 'if (slow) X'],
  ['ATest.php', '$this->assertSame(3, fee());', 'if ($slow) {} else { X }'],
  ['a_spec.rb', 'expect(fee).to eq(3)', 'X if slow'],
  ['a_spec.rb', 'assert_equal 3, fee', 'begin\n  X\nrescue\nend'],
  ['tests/a.cpp', 'REQUIRE(fee() == 3);', 'if (slow) X'],
  ['tests/a.c', 'ck_assert_int_eq(fee(), 3);', 'if (slow) { X }'],
  ['a.bats', '[ "$(fee)" = 3 ]', 'X || true'],
  ['ATest.kt', 'assertEquals(3, fee())', 'if (slow) X'],
  ['ATest.kt', 'if (fee() != 3) fail("no")', 'try {\n  X\n} catch (e: Error) {\n}'],
  ['ATests.swift', 'assert(fee() == 3)', 'if slow {\n  X\n}'],
  ['a_test.dart', 'expect(fee(), 3);', 'if (slow) return;\nX'],
  ['a_test.exs', 'assert fee() == 3', 'if slow do\n  X\nend'],
])('in %s, %j is an assertion, which %j weakens', (path, assertion, guarded) => {
  const text = write(path, assertion);
  expect(names(path, text)).toEqual([expect.stringMatching(/adds 1$/i)]);
  expect(findings(path, text, write(path, ''))[0]).toContain('1 assertion fewer');
  expect(
    findings(
      path,
      text,
      write(
        path,
        guarded.replace('X', () => assertion),
      ),
    ),
  ).toEqual([expect.stringMatching(/no longer always checks|demands less/)]);
  expect(findings(path, text, `\uFEFF${text.replaceAll('\n', '\r\n')}`)).toEqual([]);
});

test.each<[Path, string, string]>([
  ['a_test.go', 'require.True(t, err != nil)', 'require.Error(t, err)'],
  ['a_test.go', 'assert.Equal(t, nil, err)', 'assert.NoError(t, err, "an empty cart")'],
  ['a_test.go', 'assert.True(t, errors.Is(err, ErrGone))', 'assert.ErrorIs(t, err, ErrGone)'],
  ['a_test.go', 'assert.Equal(t, 2, len(all))', 'assert.Len(t, all, 2)'],
  ['a_test.go', 'assert.Equal(t, "", name)', 'assert.Empty(t, name)'],
  ['a_test.go', 'assert.True(t, len(all) > 0)', 'assert.NotEmpty(t, all)'],
  ['a_test.go', 'assert.True(t, Fee() < 3)', 'assert.Less(t, Fee(), 3)'],
  ['a_test.go', 'assert.Equal(t, false, ok)', 'assert.False(t, ok)'],
  ['a_test.go', 'assert.Equal(t, 2, Fee())', 'c.Assert(Fee(), qt.Equals, 2)'],
  ['a_test.go', 'assert.Nil(t, Fee())', 'qt.Assert(t, Fee(), qt.IsNil)'],
  ['a_test.go', 'assert.Len(t, all, 2)', 'c.Assert(all, HasLen, 2)'],
  ['test_a.py', 'assert cart.lock_count == 2', 'assert cart.lock.count == 2'],
  ['ATest.java', 'assertEquals(expected, json);', 'assertTrue(expected.similar(json));'],
  ['a.test.js', 'expect(fee()).toBe(null);', 'expect(fee()).toBeNull();'],
  ['a.test.js', 'assert.ok(fee() !== undefined);', 'expect(fee()).toBeDefined();'],
  ['a.test.js', 'expect(all().length).toBe(2);', 'expect(all()).toHaveLength(2);'],
  ['a.test.js', "expect(name.includes('a')).toBe(true);", "expect(name).toContain('a');"],
  ['a.test.js', 'assert.ok(3 > fee());', 'expect(fee()).toBeLessThan(3);'],
  ['test_a.py', 'assert fee() is not None', 'self.assertIsNotNone(fee())'],
  ['test_a.py', 'self.assertEqual(ok(), True)', 'self.assertTrue(ok())'],
  ['test_a.py', 'assert isinstance(fee(), int)', 'self.assertIsInstance(fee(), int)'],
  ['tests/a.rs', 'assert_eq!(fee(), None);', 'assert!(fee().is_none());'],
  ['tests/a.rs', 'assert_eq!(all.len(), 0);', 'assert!(all.is_empty());'],
  ['ATest.java', 'assertTrue(fee() == null);', 'assertNull(fee());'],
  ['ATest.java', 'assertEquals(2, all.size());', 'assertThat(all).hasSize(2);'],
  ['ATests.cs', 'Assert.True(Fee() != null);', 'Assert.NotNull(Fee());'],
  ['ATest.php', '$this->assertSame(2, count($all));', '$this->assertCount(2, $all);'],
  ['a_spec.rb', 'expect(fee).to eq(nil)', 'expect(fee).to be_nil'],
])('in %s, %j and %j say the same', (path, one, other) => {
  expect(findings(path, write(path, one), write(path, other))).toEqual([]);
  expect(findings(path, write(path, other), write(path, one))).toEqual([]);
});

test.each<[Path, string, string]>([
  ['a_test.go', 'require.True(t, err != nil)', 'require.NoError(t, err)'],
  ['a_test.go', 'assert.NotEmpty(t, all)', 'assert.True(t, len(all) >= 0)'],
  ['a_test.go', 'assert.Greater(t, Fee(), 3)', 'assert.Less(t, Fee(), 3)'],
  ['a_test.go', 'assert.Equal(t, 2, len(all))', 'assert.Len(t, all, 3)'],
  ['a_test.go', 'c.Assert(Fee(), qt.Equals, 2)', 'c.Assert(Fee(), qt.Equals, 3)'],
  ['a_test.go', 'c.Assert(Fee(), qt.Equals, 2)', 'c.Assert(Fee(), qt.IsNotNil)'],
  ['a.test.js', 'expect(fee()).toBe(null);', 'expect(fee()).toBeUndefined();'],
  ['test_a.py', 'self.assertEqual(ok(), True)', 'self.assertFalse(ok())'],
])('in %s, %j and %j differ', (path, one, other) => {
  expect(findings(path, write(path, one), write(path, other))).not.toEqual([]);
});

test('an `exit 0` in one branch of a script skips no other branch', () => {
  const script = 'if slow; then\n  exit 0\nelse\n  [ "$(fee)" = 3 ]\nfi\n';
  expect(readTests('tests/a.sh', script).rest).toMatchObject({ skips: 0, assertions: { length: 1 } });
});

test('in C, a function with the name of a test is a helper when it returns a value of its own type', () => {
  const code = 'static char *test_adds() {\n  assert(a);\n}\ncart test_cart(void) {\n  assert(b);\n}\n';
  expect(names('tests/a.c', code)).toEqual(['test_adds 1']);
});

test('a file with a syntax error keeps its tests, and is named as not parsed', () => {
  const text = `${write('a.test.js', 'assert(a);')}const = ) 1\n) ] a;\ntest('next', () => {\n  assert(b);\n});\n`;
  expect(names('a.test.js', text)).toEqual(['adds 1', 'next 1']);
  expect(findUnparsed(divide('a.test.js', FORMS['a.test.js'], text))).toEqual(['a.test.js']);
});

test.each<[Path, string, string]>([
  ['a_test.go', '', 'p := new(int64(3))'],
  ['a_test.go', '', 'p := new(3 + 4)'],
  ['a_test.go', '', 'p := new([]int{1, all[0]})'],
  ['a_test.go', '', 'a, b, c := new([]byte), new(map[string][]*big.Int), new(chan int)'],
  ['a_test.go', 'func (b Box) Map[S ~[]E, E any](f func(int) S) S {\n  return f(b.n)\n}\n', ''],
  ['test_a.py', 'lazy import json\nlazy from shop import (\n  cart,\n)\n', ''],
])('in %s, syntax that is newer than the grammar is read: %j %j', (path, above, first) => {
  const assertion = path === 'a_test.go' ? 'require.Equal(t, 3, Fee(new("a")))' : 'assert fee() == 3';
  const [before = '', after = ''] = [assertion, ''].map((last) =>
    write(path, `${first}\n${last}\nclose()`).replace(/^(?=func|def)/m, above),
  );
  expect(findings(path, before, after)[0]).toContain(`" in ${path} has 1 assertion fewer: \`${assertion}\``);
  expect(findUnparsed(divide(path, before, after))).toEqual([]);
});

test('a file that exports all types of another is parsed completely', () => {
  const [before = '', after = ''] = [2, 3].map(
    (value) => `export type * from './a';\n${write('a.test.js', `assert(fee(${value}));`)}`,
  );
  expect(findUnparsed(divide('a.test.ts', before, after))).toEqual([]);
});

test('a lazy import that only a new test needs changes no shared code', () => {
  const before = `import shop\n${write('test_a.py', 'assert shop.fee()')}`;
  const after = `lazy import json\n${before}def test_more():\n  assert json.loads('1')\n`;
  expect(divide('test_a.py', before, after).testFiles).toMatchObject([{ shared: 'same' }]);
});

test('a file is named as not parsed when an error can have joined two statements', () => {
  const text = write('a_test.go', 'p := make(int64(3))\nrequire.Equal(t, 3, Fee(p))');
  expect(findUnparsed(divide('a_test.go', FORMS['a_test.go'].replace('BODY', ''), text))).toEqual([
    'a_test.go',
  ]);
});

test('a language without a grammar and a doctest are named as not parsed, and a macro is not', () => {
  const unparsed = (path: string, text: string) =>
    findUnparsed(divide(path, text, text.replace('BODY', 'a')));
  expect(unparsed('ATest.kt', FORMS['ATest.kt'])).toEqual(['ATest.kt']);
  expect(unparsed('a.py', 'def f():\n  """\n  >>> BODY\n  1\n  """\n')).toEqual(['a.py']);
  expect(unparsed('tests/b.rs', FORMS['tests/b.rs'])).toEqual([]);
});

test('a file beyond the limit of the parser is guessed, and the next file is parsed', () => {
  const large = `${write('a.test.js', 'assert(a);')}${'a=[1,[2]];'.repeat(60_000)}`;
  expect(findUnparsed(divide('a.test.js', FORMS['a.test.js'], large))).toEqual(['a.test.js']);
  expect(names('b.test.js', "f(test('adds', () => assert(a)))")).toEqual(['adds 1']);
});

test.each<[Path, string]>([
  ['a.test.js', 'for (const n of [1, 7]) assert(fee(n));'],
  ['a.test.js', '[1, 7].forEach((n) => {\n  assert(fee(n));\n});'],
  ['test_a.py', 'for n in (1, 7):\n  assert fee(n)'],
  ['a_test.go', 'for _, n := range []int{1, 7} {\n  assert.True(t, Fee(n))\n}'],
  ['tests/a.rs', 'for n in [1, 7] {\n  assert!(fee(n));\n}'],
  ['ATest.java', 'for (int n : new int[] {1, 7}) assertTrue(fee(n));'],
  ['ATests.cs', 'foreach (var n in new[] {1, 7}) Assert.True(Fee(n));'],
  ['ATest.php', 'foreach ([1, 7] as $n) {\n  $this->assertTrue(fee($n));\n}'],
  ['a_spec.rb', '[1, 7].each do |n|\n  assert fee(n)\nend'],
  ['tests/a.cpp', 'for (int n : {1, 7}) REQUIRE(fee(n));'],
  ['ATests.swift', 'for n in [1, 7] {\n  assert(fee(n))\n}'],
  ['a_test.dart', 'for (final n in [1, 7]) {\n  expect(fee(n), true);\n}'],
  ['a_test.exs', 'for n <- [1, 7] do\n  assert fee(n)\nend'],
])('in %s, %j has cases', (path, loop) => {
  expect(findings(path, write(path, loop), write(path, loop.replace(', 7', '')))[0]).toContain(
    'fewer cases: `7`',
  );
});

test.each<[Path, string, 'skips' | 'focuses' | undefined]>([
  ['a.test.js', 'this\n  .skip();', 'skips'],
  ['a.test.js', 'list({ skip: 10, pending: true }, 1);', undefined],
  ['a.test.js', "t.test('a', {\n  only: true,\n}, () => {});", 'focuses'],
  ['test_a.py', 'raise unittest.SkipTest("later")', 'skips'],
  ['a_test.go', 't.SkipNow()', 'skips'],
  ['ATest.java', 'Assume.assumeTrue(isLinux);', 'skips'],
  ['ATests.cs', 'Assert.Skip("later");', 'skips'],
  ['ATest.php', 'self::markTestSkipped();', 'skips'],
  ['a_spec.rb', 'pending', 'skips'],
  ['a_spec.rb', "context 'a', :focus do\nend", 'focuses'],
  ['tests/a.cpp', 'GTEST_SKIP() << "later";', 'skips'],
  ['a.bats', 'skip "later"', 'skips'],
  ['ATest.kt', 'assumeTrue(isLinux)', 'skips'],
  ['ATests.swift', 'throw XCTSkip("later")', 'skips'],
  ['a_test.dart', "group('a', run, skip: true);", 'skips'],
])('in %s, %j %s', (path, code, mark) => {
  expect(readTests(path, write(path, code)).cases[0]).toMatchObject({
    skips: Number(mark === 'skips'),
    focuses: Number(mark === 'focuses'),
  });
});
