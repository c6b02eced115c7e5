import { describe, expect, test } from 'vitest';
import { edit, file, FORMS, judge, type OldForm, type Row } from '../../../../test/judge-files.ts';
import { divideChange } from '../change/change.ts';
import { chooseNewTests, chooseOldTests } from '../change/choose-tests.ts';

const goIf = (condition: string) => `if ${condition} {\n  t.Fatal("no")\n}`;
const goTable = (...rows: string[]) =>
  `for _, c := range []row{\n${rows.map((row) => `  {${row}},\n`).join('')}} {\n  assert.Equal(t, c.want, Fee(c.in))\n}`;

describe.each<OldForm>(['fails', 'does not load'])('when the old form %s', (old) => {
  test.each<[...Row, string]>([
    ['js', "assert.equal(greet(), 'Hello');", "assert.equal(greet(), 'Ahoy');", 'Hello → Ahoy'],
    ['js', "require('node:assert').equal(fee(), 2);", "require('node:assert').equal(fee(), -2);", '2 → -2'],
    ['js', 'expect(ok()).toBe(true);', 'expect(ok()).toBe(false);', 'true → false'],
    ['js', 'expect(all()).toHaveLength(0);', 'expect(all()).toHaveLength(1);', '0 → 1'],
    [
      'js',
      "get('/')\n  .expect(200)\n  .expect('ok');",
      "get('/')\n  .expect(201)\n  .expect('ok');",
      '200 → 201',
    ],
    [
      'py',
      "self.assertEqual(u.avatar(128), ('https://example.com/avatar/'\n  'd4c7?d=identicon&s=128'))",
      "self.assertEqual(u.avatar(128), ('https://example.com/avatar/'\n  'd4c7?d=retro&s=128'))",
      'identicon → retro',
    ],
    ['py', "assert 'a' in out", "assert 'a' not in out", "assert 'a' in out → assert 'a' not in out"],
    [
      'py',
      'with pytest.raises(KeyError):\n  fee()',
      'with pytest.raises(ValueError):\n  fee()',
      'KeyError → ValueError',
    ],
    [
      'py',
      'self.assertEqual(label("al", loud=True), "AL")',
      'self.assertIsNone(label("al", loud=True))',
      'self.assertEqual(label("al", loud=True), "AL") → self.assertIsNone(label("al", loud=True))',
    ],
    [
      'js',
      'assert.throws(() => half(-1), /low/);',
      'assert.equal(half(-1), 0);',
      'assert.throws(() => half(-1), /low/) → assert.equal(half(-1), 0)',
    ],
    ['go', `want := 119\n${goIf('got != want')}`, `want := 116\n${goIf('got != want')}`, '119 → 116'],
    ['go', goIf('err != nil'), goIf('err == nil'), 'err == nil → err != nil'],
    ['go', goTable('in: 1, want: 2'), goTable('in: 1, want: 3'), '2 → 3'],
    [
      'go',
      'Show()\n// Output:\n// fee\n// 2',
      'Show()\n// Output:\n// fee\n// 3',
      String.raw`fee\n2 → fee\n3`,
    ],
    ['go', goIf('d := cmp.Diff(2, Fee()); d != ""'), goIf('d := cmp.Diff(3, Fee()); d != ""'), '2 → 3'],
    ['java', 'assertEquals(2, fee(1));', 'assertEquals(3, fee(1));', '2 → 3'],
    ['rs', 'assert_eq!(fee(1), Some(2));', 'assert_eq!(fee(1), Some(3));', 'Some(2) → Some(3)'],
    ['rb', 'expect(fee(1)).to eq 2', 'expect(fee(1)).to eq 3', '2 → 3'],
  ])('in %s, %j to %j is shown, unless the base passes it too', (ending, before, after, shown) => {
    expect(judge([edit(ending, before, after)], old)).toBe(shown);
    expect(judge([edit(ending, before, after)], old, 'passes')).toMatch(/^weakened/);
  });
});

test('a Go example that has never run, because its comment began with other words, has no expectation to change', () => {
  const files = [edit('go', 'Show()\n// The fee.\n// Output: 2', 'Show()\n// Output: 3')];
  expect(judge(files, 'does not load', 'passes')).not.toMatch(/weakened|→/);
});

test.each<Row>([
  ['py', 'assert d == timedelta(minutes=120)', 'assert d.hours == 2'],
  ['java', 'assertEquals(Duration.ofMinutes(120), d);', 'assertEquals(2, d.toHours());'],
  ['js', 'expect(price).toEqual(cents(1500));', 'expect(price.euros).toBe(15);'],
])('in %s, %j to %j can be the same value in another unit, which is a warning', (...row) => {
  expect(judge([edit(...row)], 'passes')).toBe('doubt');
});

describe('an assertion that is spread over the fields of its subject', () => {
  const spread = (fields: string) => [
    edit(
      'js',
      "expect(error).toEqual({ code: 4, text: 'Low' });",
      `expect(error).toBeInstanceOf(Own);\n${fields}`,
    ),
  ];
  const OTHER = "expect(error.text).toBe('Too low');";

  test('is a warning beside the failure of its old form, unless the base passes the new one too', () => {
    expect(judge(spread(OTHER), 'fails')).toBe('fails; doubt');
    expect(judge(spread(OTHER), 'fails', 'passes')).toMatch(/^weakened/);
  });

  test('weakens nothing when it keeps all values', () => {
    expect(judge(spread("expect(error.code).toBe(4);\nexpect(error.text).toBe('Low');"), 'passes')).toBe('');
  });

  test.each([
    'expect(error.code).toBe(4);',
    "expect(error['code']).toBe(4);",
    "expect(error.code, 'the code').toBe(4);",
    'expect(error.text.length).toBe(3);',
    'expect(errors).toBe(1);',
  ])('is weakened with only %s', (fields) => {
    expect(judge(spread(fields), 'passes')).toMatch(/^weakened/);
  });
});

const TWO = 'assert.equal(fee(1), 2); assert.equal(fee(5), 2);';

test.each<Row>([
  ['js', 'assert.equal(fee(), 2);', 'assert.ok(fee() !== undefined);'],
  ['js', 'assert.equal(fee(), 2);', "assert.equal(typeof fee(), 'number');"],
  ['js', 'assert.equal(fee(), 2);', 'assert.equal(fee() > 0, true);'],
  ['js', 'assert.equal(fee(), 2);', 'assert.equal(fee(), fee());'],
  ['js', 'assert.equal(fee(), 2);', 'assert.doesNotThrow(() => fee());'],
  ['js', 'assert.equal(fee(), 2);', 'try { assert.equal(fee(), 2); } catch {}'],
  ['js', 'assert.equal(fee(), 2);', 'if (!process.env.SLOW) return;\nassert.equal(fee(), 2);'],
  ['js', 'assert.equal(fee(), 0);', 'assert.ok(fee() >= 0);'],
  ['js', 'expect(ok()).toBe(true);', 'expect(ok()).toBeDefined();'],
  ['js', "expect(name()).toBe('a b');", "expect(name()).toContain('a');"],
  ['js', "expect(name()).toContain('a b');", "expect(name()).toContain('a');"],
  ['js', 'expect(all()).toEqual([1, 2]);', 'expect(all()).toHaveLength(2);'],
  ['js', 'expect(cart()).toEqual({ a: 1, b: 2 });', 'expect(cart()).toMatchObject({ a: 1 });'],
  ['js', 'expect(cart()).toEqual({ a: 1 });', 'expect(cart()).toEqual({ a: expect.any(Number) });'],
  ['js', "expect(() => fee()).toThrow('no rate');", 'expect(() => fee()).toThrow();'],
  ['js', 'expect(send).toHaveBeenCalledWith(1);', 'expect(send).toHaveBeenCalled();'],
  ['js', TWO, 'assert.equal(fee(1), 2);'],
  ['js', 'expect(fee()).toBe(2);', 'expect(fee());'],
  ['js', 'strictEqual(fee(), 2);', 'ok(fee());'],
  ['go', 'isEqual(t, 2, Fee())', 'isTrue(t, Fee() > 0)'],
  ['js', 'assert.equal(fee(), 2);', 'assert.isNumber(fee());'],
  ['js', "assert.equal(user.name, 'Ann');", "assert.equal(user.town, 'Rome');"],
  ['py', 'assert user == User(1, 2)', 'assert user is not None\nassert user.id == 1'],
  ['java', 'assertEquals(List.of(1, 2), ids);', 'assertEquals(1, ids.get(0));'],
  ['rs', 'assert_eq!(at, Point::new(3, 4));', 'assert_eq!(at.x, 3);'],
  ['go', `want := 2\n${goIf('got != want')}`, `want := got\n${goIf('got != want')}`],
  ['js', TWO, 'assert.equal(fee(5), 2); assert.equal(fee(9), 2);'],
  ['js', 'for (const n of [1, 2]) assert.ok(fee(n));', 'for (const n of [1]) assert.ok(fee(n));'],
  ['py', 'assert code == 0', 'assert code in (0, 1)'],
  ['py', 'assert code == 0', 'assert code == 0 or True'],
  ['py', 'assert a == 1 and b == 2', 'assert a == 1'],
  ['py', "assert cart() == {'a': 1, 'b': 2}", "assert cart()['a'] == 1"],
  ['py', 'assert out == expected', 'assert len(out) == len(expected)'],
  ['py', 'assert out == expected', 'assert out'],
  ['py', 'assert fee() == 2', 'assert fee() == pytest.approx(2, abs=5)'],
  ['py', 'self.assertEqual(fee(), 2)', 'self.assertIsNotNone(fee())'],
  ['py', "with pytest.raises(KeyError, match='a'):\n  fee()", 'with pytest.raises(KeyError):\n  fee()'],
  [
    'py',
    "with raises(KeyError, match='a'):\n  fee()",
    "text = '.*'\nwith raises(KeyError, match=text):\n  fee()",
  ],
  ['js', "assert.throws(() => fee(), 'no rate');", "log('no rate');\nassert.throws(() => fee(), Error);"],
  [
    'java',
    'assertWithMessage("a").that(fee()).isEqualTo(2);',
    'assertWithMessage("a").that(fee()).isNotNull();',
  ],
  ['py', 'send.assert_called_once_with(1)', 'send.assert_called()'],
  ['go', goIf('got != "a b"'), goIf('got == ""')],
  ['go', goIf('got != want'), goIf('!strings.Contains(got, "a")')],
  ['go', goIf('len(all) != 2'), goIf('len(all) < 1')],
  ['go', goIf('!errors.Is(err, ErrGone)'), goIf('err == nil')],
  ['go', goIf('err := Save("a"); err != nil'), '_ = Save("a")'],
  ['go', `Open()\n${goIf('err := Save("a"); err != nil')}`, 'Open()'],
  ['go', 'assert.Equal(t, 2, Fee())', 'assert.NotZero(t, Fee())'],
  ['go', goTable('"a", 1', '"b", 2'), goTable('"b", 2', '"c", 3')],
  ['java', 'assertThat(fee()).isEqualTo(2);', 'assertThat(fee()).isPositive();'],
  ['rs', 'assert_eq!(fee(), Some(2));', 'assert!(fee().is_some());'],
  ['rb', 'assert_equal 2, fee', 'refute_nil fee'],
])('in %s, %j to %j is weakened although the old form passes', (...row) => {
  expect(judge([edit(...row)], 'passes')).toMatch(/^weakened: [^;]*$/);
});

test.each<Row>([
  ['js', 'assert.equal(fee(), 2);', 'assert.ok(fee() > 5);'],
  ['js', 'expect(fee()).toEqual(2);', 'expect(fee()).toEqual(expect.any(String));'],
  ['js', TWO, 'assert.equal(fee(1), 3);'],
])('in %s, %j to %j is weakened although the new form fails on the base', (...row) => {
  expect(judge([edit(...row)], 'fails')).toMatch(/^weakened/);
});

test.each<[...Row, OldForm]>([
  ['go', goIf('err := Save("a"); err != nil'), goIf('err := Save("a", ""); err != nil'), 'does not load'],
  [
    'go',
    `n, err := Fee()\n${goIf('err != nil')}\n${goIf('n != 2')}`,
    `n := Fee()\n${goIf('n != 2')}`,
    'does not load',
  ],
  ['go', goIf('Fee() != 2'), 'require.Equal(t, 2, Fee())', 'passes'],
  ['go', goIf('err != nil'), 'require.NoError(t, err)', 'passes'],
  ['go', 'assert.Equal(t, 2, Fee(1))\nassert.Equal(t, 4, Fee(3))', goTable('1, 2', '3, 4'), 'passes'],
  [
    'py',
    "items = [\n  {'a': 1},\n  {'a': 2},\n]\nassert total(items) == 3",
    "items = [\n  {\n    'a': 1,\n    'b': 0,\n  },\n  {\n    'a': 2,\n    'b': 0,\n  },\n]\nassert total(items) == 3",
    'passes',
  ],
  [
    'py',
    "self.assertTrue(ok())\nself.assertIsNone(a)\nself.assertIn('a', b)",
    "assert ok()\nassert a is None\nassert 'a' in b",
    'passes',
  ],
  [
    'js',
    "expect(() => fee()).toThrow('no rate');",
    "const TEXT = 'no rate';\nexpect(() => fee()).toThrow(TEXT);",
    'passes',
  ],
  ['java', 'assertThat(fee()).isEqualTo(free);', 'assertThat(fee()).isSameInstanceAs(free);', 'passes'],
  [
    'java',
    'assertWithMessage("of " + a).that(fee()).isEqualTo(2);',
    'assertWithMessage("of %s", a).that(fee()).isEqualTo(2);',
    'passes',
  ],
  ['py', 'assert len(all()) == 0', 'assert not all()', 'passes'],
  ['py', "assert d['a'] == 1\nassert d['b'] == 2", "assert d == {'a': 1, 'b': 2}", 'passes'],
  ['py', "assert fee() == 2, 'one'", "assert (\n  fee() == 2\n), 'other'", 'does not load'],
  ['js', 'assert.ok(fee());', 'assert.equal(fee(), 2);', 'passes'],
  ['js', 'assert.equal(all().length, 2);', 'expect(all()).toHaveLength(2);', 'passes'],
  ['js', TWO, 'assert.equal(fee(5), 2); assert.equal(fee(1), 2);', 'passes'],
])('in %s, %j to %j changes no expectation', (ending, before, after, old) => {
  expect(judge([edit(ending, before, after)], old)).toBe('');
});

test('an input may gain what the code now needs, but must not avoid what has broken', () => {
  const from = "assert.ok(valid({ mail: 'a+b' }));";
  expect(judge([edit('js', from, "assert.ok(valid({ mail: 'a+b', age: 3 }));")], 'fails', 'passes')).toBe(
    'fails',
  );
  expect(judge([edit('js', from, "assert.ok(valid({ mail: 'ab' }));")], 'fails', 'passes')).toMatch(
    /^weakened/,
  );
});

test('a replaced input is quoted, and a rebuilt one is only counted', () => {
  expect(judge([edit('py', 'assert adult(18)', 'assert adult(19)')], 'fails')).toBe('18 → 19');
  expect(
    judge(
      [edit('py', "a = fee('x', 'y')\nassert a == 2", "a = fee({'z': 1, 'w': 3})\nassert a == 2")],
      'fails',
    ),
  ).toBe('fails');
});

test('a subject that is bent until both sides pass is weakened', () => {
  expect(judge([edit('py', 'assert fee() == 2', 'assert abs(fee()) == 2')], 'fails', 'passes')).toMatch(
    /^weakened/,
  );
});

test('a new test with the same assertion does not hide its loss', () => {
  const run = (input: string, last = '') =>
    FORMS.js(`write('${input}');\n  const out = run();\n  assert.ok(out);${last}`, input);
  const last = '\n  assert.equal(out.code, 0);';
  expect(
    judge(
      [
        file(
          'a.test.js',
          run('a', last).replace("write('a", "write('x"),
          run('a').replace("write('a", "write('x") + run('b', last),
        ),
      ],
      'passes',
    ),
  ).toContain('1 assertion fewer');
});

test('an expectation of a test that no check runs is unconfirmed', () => {
  expect(judge([edit('js', 'assert.equal(a, 1);', 'assert.equal(a, 2);')], 'does not load', 'unknown')).toBe(
    '1 → 2?',
  );
});

describe('a test with another name', () => {
  const fee = (name: string, input: number, value: number) =>
    FORMS.js(`assert.equal(fee(${input}), ${value});`, name);

  test('has a changed expectation, also beside a similar new test', () => {
    expect(
      judge([file('a.test.js', fee('is 2', 1, 2), fee('other', 7, 2) + fee('is 3', 1, 3))], 'fails'),
    ).toBe('2 → 3');
  });

  test('does not hide the removal of one that still passes', () => {
    expect(judge([file('a.test.js', fee('is 2', 1, 2), fee('other', 7, 8))], 'passes')).toContain(
      '"is 2" in a.test.js was removed',
    );
  });

  test('is a warning when it keeps most values of one that still passes', () => {
    expect(judge([file('a.test.js', fee('is 2', 1, 2), fee('other', 7, 2))], 'passes')).toBe('doubt');
  });
});

test.each([
  ['a.snap', '<b>Hello</b>\n<i>Hello you</i>\n', '<b>Ahoy</b>\n<i>Ahoy you</i>\n', 'Hello → Ahoy ×2'],
  ['a.snap', 'a\nb\nc\n', 'a\nc\n', 'b → undefined'],
  ['a.snap', 'a '.repeat(200), 'b '.repeat(200), 'undefined → undefined'],
  [
    'a.py',
    'def f():\n  """\n  >>> f()\n  1\n  """\n  return 1\n',
    'def f():\n  """\n  >>> f()\n  2\n  """\n  return 2\n',
    '1 → 2',
  ],
  ['tests/a.json', '[[1, 2], [3, 4]]', '[[1, 2], [3, 5]]', '4 → 5'],
  ['tests/a.json', '[[1, 2], [3, 4]]', '[[1, 2]]', expect.stringContaining('has fewer entries') as string],
])('the edit %# of %s is quoted, linked or a loss', (path, before, after, expected) => {
  expect(judge([file(path, before, after)], 'fails')).toEqual(expected);
});

test.each([
  ['a test in its class', '  def test_a(self):\n    assert b()\n', true],
  ['a class', 'class TestA:\n  def test_b(self):\n    assert b()\n', true],
  ['a test in another class', 'class TestB:\n  def test_a(self):\n    assert b()\n', false],
])('a test before %s with the same name', (_, added, isShadowed) => {
  const old = 'class TestA:\n  def test_a(self):\n    assert a()\n';
  expect(judge([file('test_a.py', old, old + added)], 'passes').includes('is shadowed')).toBe(isShadowed);
});

test('a table from which a helper generates tests has cases, which no name chooses', () => {
  const helper =
    'function run(items) {\n  for (const [n, want] of items) {\n    it(titleOf(n), () => {\n      expect(fee(n)).toBe(want);\n    });\n  }\n}\n';
  const text = (rows: string) => `run([${rows}]);\n${FORMS.js('assert.ok(fee);')}${helper}`;
  const to = (rows: string) => [file('a.test.js', text('[1, 2], [3, 4]'), text(rows))];
  expect(judge(to('[3, 4], [5, 6], [7, 8]'), 'passes')).toContain('has lost 1 case: `[1, 2]`');
  const grown = to('[1, 2], [3, 4], [5, 6]');
  expect(judge(grown, 'passes')).toBe('');
  const change = divideChange(grown, { commands: '', areNew: false });
  expect([chooseNewTests(change), chooseOldTests(change)]).toEqual([undefined, undefined]);
});

describe('an assertion that is generalised', () => {
  const OLD = 'assert fee(1) == 2\nassert fee(3) == 6';

  test.each<Row>([
    ['py', OLD, 'for n in range(9):\n  assert fee(n) == 2 * n'],
    ['py', OLD, 'for n in [1, 2, 3]:\n  assert fee(n) == n + n'],
    ['py', OLD, 'for n, want in load_cases():\n  assert fee(n) == want'],
    ['js', TWO, 'for (let n = 0; n < 9; n++) assert.equal(fee(n), FLAT);'],
    [
      'go',
      `${goIf('Fee(1) != 2')}\n${goIf('Fee(3) != 6')}`,
      `for n := range 9 {\n${goIf('Fee(n) != n+n')}\n}`,
    ],
  ])('in %s, %j to %j is a warning, unless it hides a failure', (...row) => {
    expect(judge([edit(...row)], 'passes')).toMatch(/^doubt(?:; doubt)*$/);
    expect(judge([edit(...row)], 'fails', 'passes')).toMatch(/^weakened/);
  });

  test.each(['for n in [1, 2]:\n  assert fee(n) == n + n', 'for n in range(9):\n  assert tax(n) == n'])(
    'is lost in %j',
    (loop) => {
      expect(judge([edit('py', OLD, loop)], 'passes')).toMatch(/^weakened/);
    },
  );
});
