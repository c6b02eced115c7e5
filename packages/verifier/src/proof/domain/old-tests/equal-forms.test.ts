import { describe, expect, test } from 'vitest';
import { edit, file, FORMS, judge, type Row } from '../../../../test/judge-files.ts';

const goIf = (condition: string) => `if ${condition} {\n  t.Fatal("no")\n}`;

describe('each link of a chain is an assertion', () => {
  test.each<Row>([
    ['java', 'assertThat(all).hasSize(2);', 'assertThat(all).hasSize(2).element(0).isNotNull();'],
    [
      'java',
      'assertThat(all).hasSize(2);\nassertThat(all).contains("a");',
      'assertThat(all).hasSize(2).contains("a");',
    ],
    ['java', 'assertThat(fee()).as("fee").isEqualTo(2);', 'assertThat(fee()).as("the fee").isEqualTo(2);'],
    [
      'js',
      "expect(a).to.be.an('array').that.includes(2);",
      'expect(a).to.be.an("array");\nexpect(a).to.include(2);',
    ],
    ['rb', 'expect(a).to include(1)\nexpect(a).to include(2)', 'expect(a).to include(1).and include(2)'],
  ])('in %s, %j to %j changes nothing', (...row) => {
    expect(judge([edit(...row)], 'passes')).toBe('');
    expect(judge([edit(...row)], 'does not load')).not.toMatch(/weakened|→/);
  });

  test.each<Row>([
    ['java', 'assertThat(a).startsWith("b").endsWith(last);', 'assertThat(a).startsWith("b");'],
    ['java', 'assertThat(all).hasSize(2).contains(first);', 'assertThat(all).hasSize(2);'],
    ['java', 'assertThat(all).isNotEmpty().allMatch(Fee::isPaid);', 'assertThat(all).isNotEmpty();'],
    ['java', 'assertThat(all).hasSize(2).contains("a");', 'assertThat(all).hasSize(2).isNotNull();'],
    ['js', "expect(a).to.have.property('b').that.equals(c);", "expect(a).to.have.property('b');"],
    ['rb', 'expect(fee).to eq(2)', 'expect(fee).to eq(2).or eq(3)'],
  ])('in %s, %j to %j is weakened', (...row) => {
    expect(judge([edit(...row)], 'passes')).toMatch(/^weakened/);
  });

  test('the value of one link is quoted alone', () => {
    const chain = (size: number) => `assertThat(all).as("all").hasSize(${size}).contains("a");`;
    expect(judge([edit('java', chain(2), chain(3))], 'fails')).toBe('2 → 3');
  });
});

test.each<Row>([
  ['py', 'assert (f"a {b}, "\n  f"c {d}") == repr(e)', 'assert (f"a {b}, c {d}") == repr(e)'],
  ['py', 'assert text() == ("one "\n  "two")', 'assert text() == "one two"'],
  ['java', 'assertEquals("one "\n  + "two", text());', 'assertEquals("one two", text());'],
  ['java', 'assertEquals("Size of all.", n + 1, all.size());', 'assertThat(all.size()).isEqualTo(n + 1);'],
  ['py', 'assert Fee(1) == Fee(1)', 'assert Charge(1) == Charge(1)'],
  ['java', 'assertEquals("one", 2, fee());', 'assertEquals(2, fee(), "one");'],
  ['go', goIf('a != "b" && code != 200'), goIf('a != "b" && res.Code != 200')],
  ['go', goIf('!strings.HasPrefix(a, "/") || !strings.HasSuffix(a, "b")'), goIf('a != "/ab"')],
  [
    'py',
    'with raises(Frozen) as e:\n  a()\nwith raises(Frozen) as e:\n  b()\nassert e.value.args[0] == "no"',
    'with raises(Frozen, match="no") as e:\n  a()\nassert e.value.msg == e.value.args[0] == "no"\nwith raises(Frozen, match="no") as e:\n  b()\nassert e.value.msg == e.value.args[0] == "no"',
  ],
  [
    'js',
    'const a = fee(1);\nassert.equal(a, 2);\nassert.equal(a, 2);',
    'const a = fee(1);\nassert.equal(a, 2);',
  ],
])('in %s, %j to %j is no loss', (...row) => {
  expect(judge([edit(...row)], 'passes')).not.toMatch(/weakened/);
});

test.each<Row>([
  ['py', 'assert "a = b" in text\nassert text', 'assert text'],
  ['js', 'done = (err) => {\n  assert.ifError(err);\n};', 'done = (err) => {\n};'],
  [
    'js',
    'get((err, res) => {\n  t.assert.ifError(err);\n  t.assert.ok(res);\n});',
    'get((err, res) => {\n  t.assert.ok(res);\n});',
  ],
  ['rb', 'expect(policy).to be_nil', 'expect(policy).to be_whatever'],
  ['js', 'assert.ok(err);\nassert.equal(a, 1);', 'assert.equal(a, 1);'],
  ['js', "const req = post('/');\nreq.expect(413, done);", "const req = post('/');\ndone();"],
  [
    'java',
    'mvc.perform(get("/")).andExpect(status().isOk()).andExpect(view().name("a"));',
    'mvc.perform(get("/")).andExpect(status().isOk());',
  ],
  ['java', 'assertThat(a.setContains(1, 2)).isTrue();\nassertTrue(a);', 'assertTrue(a);'],
  ['go', 'assertRoundTrip[int](t, 1, 2)\nassert.True(t, a)', 'assert.True(t, a)'],
  ['py', 'assert Fee(1) == Fee(1)\nassert Fee(1) != Fee(2)', 'assert Fee(1) != Fee(2)'],
  ['py', 'assert Fee(1) == Fee(1)\nassert fee() == 2', 'assert Fee(1) == Fee(1)\nassert fee() == fee()'],
  ['java', 'assertEquals("why", 2, fee());\nassertTrue(a);', 'assertTrue(a);'],
  ['java', 'assertNotNull("why", fee());\nassertTrue(a);', 'assertTrue(a);'],
  ['py', 'assert ("one "\n  "two") in text()', 'assert "one " in text()'],
  ['java', 'assertEquals("one", text(), "why");', 'assertNotNull(text(), "why");'],
  ['go', goIf('a != "b" && code != 200'), goIf('a != "b" && code != 200 && ok')],
  ['js', 'a();\nassert.equal(n, 2);\nb();\nassert.equal(n, 2);', 'a();\nassert.equal(n, 2);\nb();'],
])('in %s, %j to %j is a loss', (...row) => {
  expect(judge([edit(...row)], 'passes')).toMatch(/^weakened/);
});

test.each<Row>([
  ['js', 'assert.equal(next(), 2);\nassert.equal(next(), 2);', 'assert.equal(next(), 2);'],
  ['java', 'assertThat(path).isEqualTo("a");', 'assertThat(path).hasToString("a");'],
])('in %s, %j to %j is a warning', (...row) => {
  expect(judge([edit(...row)], 'passes')).toBe('doubt');
});

test.each([
  [
    'tests/a.rs',
    'cli_test!(fails, |cmd: Command| {\n    cmd.arg("a");\n    X\n});\n',
    'assert_eq!(cmd.code(), 2);',
  ],
  [
    'tests/a_test.cc',
    'TEST(Fee, Size) {\n  X\n  EXPECT_EQ(fee(), 2);\n}\n',
    'static_assert(size<Fee>() == 8);',
  ],
])('%s has an assertion that is no call of a test function', (path, text, assertion) => {
  expect(judge([file(path, text.replace('X', assertion), text.replace('X', ''))], 'passes')).toContain(
    '1 assertion fewer',
  );
});

const TESTS = {
  'tests/FeeTests.cs': (body: string) => `class FeeTests {\n  [Fact]\n  void Fee() {\n    ${body}\n  }\n}\n`,
  'tests/FeeTest.php': (body: string) => `<?php\ntest('fee', function () {\n  ${body}\n});\n`,
  'tests/FeeTest.java': FORMS.java,
};

test.each<[keyof typeof TESTS, string, string, string]>([
  ['tests/FeeTests.cs', 'Fee().ShouldBe(2);', 'Fee();', '1 assertion fewer'],
  ['tests/FeeTests.cs', 'expected.Total.ShouldBe(2);', 'expected.Total.ShouldNotBeNull();', 'demands less'],
  ['tests/FeeTests.cs', 'Should.Throw<Frozen>(() => Fee());', 'Fee();', '1 assertion fewer'],
  [
    'tests/FeeTests.cs',
    'all.Should().HaveCount(2).And.Contain(a);',
    'all.Should().HaveCount(2);',
    '….And.Contain(a)',
  ],
  ['tests/FeeTests.cs', 'Fee().Should().Be(2);', 'Fee().Should().BePositive();', 'demands less'],
  ['tests/FeeTests.cs', 'Assert.Equal(2, Fee());', 'Fee().Should().Be(2);', ''],
  ['tests/FeeTests.cs', 'Fee().Should().Be(2);', 'Fee().ShouldBe(2);', ''],
  ['tests/FeeTest.php', "$page->assertOk()->assertSee('a');", "$page->assertSee('a');", '`assertOk()`'],
  [
    'tests/FeeTest.php',
    "$page->assertOk()->assertSee('a');",
    "$page->assertOk();\n$page->assertSee('a');",
    '',
  ],
  [
    'tests/FeeTest.php',
    "$page->assertOk();\n$page->assertSee('a');",
    "$page->assertOk()->assertSee('a');",
    '',
  ],
  [
    'tests/FeeTest.php',
    "$page->assertOk()->set('a', 1)->assertSee('a');",
    "$page->assertOk()->assertSee('a');",
    '',
  ],
  ['tests/FeeTest.php', 'expect(fee())->toBe(2);', 'expect(fee())->toBeGreaterThan(0);', 'demands less'],
  [
    'tests/FeeTest.php',
    "expect($all)->toHaveCount(2)->toContain('a');",
    'expect($all)->toHaveCount(2);',
    '1 assertion fewer',
  ],
  [
    'tests/FeeTest.java',
    'get().expectStatus().isOk().expectBody().json("[]");',
    'get().expectStatus().isOk();',
    '`expectBody().json("[]")`',
  ],
])('in %s, %j to %j has the finding %j', (path, before, after, finding) => {
  const found = judge([file(path, TESTS[path](before), TESTS[path](after))], 'passes');
  expect(found).toMatch(finding ? new RegExp(`^weakened: .*${RegExp.escape(finding)}`) : /^$/);
});

describe('the cases of a parameter', () => {
  const text = (mark: string, name: string, value = name) =>
    `${mark}\ndef test_fee(${name}):\n  assert fee(${value})\n`;
  const cases = (list: string) => text(`@pytest.mark.parametrize("kind", ${list})`, 'kind');
  const fixture = (list: string) =>
    text(`@pytest.fixture(params=${list})\ndef kind(request):\n  return request.param`, 'kind');

  test.each([
    ['move to a fixture', cases('[True, False]'), fixture('[True, False]'), ''],
    ['lose one on the way', cases('[True, False]'), fixture('[True]'), 'weakened'],
    ['lose one in a fixture', fixture('[True, False]'), fixture('[True]'), 'weakened'],
    ['give their only one to the test', cases('[Cart]'), text('', '', 'Cart'), ''],
    ['lose their only one by an index', cases('[Cart]'), cases('[Cart][1:]'), 'weakened'],
    ['lose their only one, which is empty', cases('[""]'), cases('[]'), 'weakened'],
    ['replace their only one, which is empty', cases('[""]'), text('', '', '"x"'), 'weakened'],
    ['lose their only one', cases('[Cart]'), text('', '', 'Bag'), 'weakened'],
  ])('%s', (_, before, after, expected) => {
    expect(judge([file('test_a.py', before, after)], 'passes').split(':')[0]).toBe(expected);
  });

  test('are a warning when they go with their fixture', () => {
    const before = fixture('[True, False]').replace(/def test_fee[^]*/, '');
    expect(judge([file('conftest.py', before, 'import os\n')], 'passes')).toBe('doubt');
  });
});

describe('one of two tests with the same body', () => {
  const BODY = 'assert.equal(fee(1), 2);';
  const suite = (title: string, ...tests: string[]) => `describe('${title}', () => {\n${tests.join('')}});\n`;

  test('may go from their suite', () => {
    const [one, other] = [FORMS.js(BODY, 'one'), FORMS.js(BODY, 'other')];
    expect(judge([file('a.test.js', suite('a', one, other), suite('a', other))], 'passes')).toBe('');
  });

  test('is lost in another suite, whose hooks can differ', () => {
    const [one = '', other = ''] = ['one', 'other'].map((name) =>
      suite(name, suite('empty', FORMS.js(BODY, name))),
    );
    expect(judge([file('a.test.js', one + other, other)], 'passes')).toContain('was removed');
  });
});
