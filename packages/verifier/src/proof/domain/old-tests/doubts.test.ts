import { describe, expect, test } from 'vitest';
import { divideChange } from '../change/change.ts';
import { type ChangedFile } from '../change/changed-file.ts';
import { readFindings } from './weakened.ts';

const FORMS = {
  js: (body: string, name = 'fee') => `test('${name}', () => {\n  ${body}\n});\n`,
  go: (body: string) => `func TestFee(t *testing.T) {\n  ${body}\n}\n`,
};
const file = (path: string, before?: string, after?: string): ChangedFile => ({ path, before, after });
const goIf = (condition: string) => `if ${condition} {\n  t.Fatal("no")\n}`;
const goTable = (...rows: string[]) =>
  `for _, c := range []row{\n${rows.map((row) => `    {${row}},\n`).join('')}  } {\n    assert.Equal(t, c.want, Fee(c.in))\n  }`;

/** Describes the losses and warnings that the files show, and the changed expectations of snapshots. */
function judge(files: ChangedFile[]): string {
  return readFindings(divideChange(files, { commands: '', areNew: false }), true)
    .flatMap(({ text, path, doubtAt, edits }) => {
      if (edits) return path.endsWith('.snap') ? edits.map(({ was, now }) => `${was} → ${now}`) : [];
      return doubtAt ? 'doubt' : `weakened: ${text}`;
    })
    .join('; ');
}

describe('a test with another name', () => {
  test.each([
    ['assert.equal(fee(1), 2); assert.ok(tax(1) > 0);', 'demands less'],
    ['assert.equal(fee(1), 2);', '1 assertion fewer'],
  ])('is still weakened by %s', (body, text) => {
    const old = FORMS.js('assert.equal(fee(1), 2); assert.equal(tax(1), 3);');
    expect(judge([file('a.test.js', old, FORMS.js(body, 'other'))])).toContain(text);
  });

  test('may leave its preparation to a helper', () => {
    const to = (name: string, shop: string) =>
      FORMS.js(`const shop = ${shop};\n  assert.equal(shop.fee(1), want);`, name);
    expect(judge([file('a.test.js', to('old', 'open({ wait: 10 })'), to('new', 'openShop()'))])).toBe('');
  });

  test('may be extended, also behind a new test with a more similar name', () => {
    const steps = (status: number) => `const shop = open(${status}, 'eu');\n  assert.equal(shop.tries(), 3);`;
    const more = Array.from({ length: 9 }, (_, at) => `\n  assert.equal(shop.log[${at}].at, at${at});`).join(
      '',
    );
    const after = FORMS.js(steps(429), 'retries on 429') + FORMS.js(steps(503) + more, 'recovers');
    expect(judge([file('a.test.js', FORMS.js(steps(503), 'retries on 503'), after)])).toBe('');
  });
});

test('a lost assertion is a warning when another test may check the same', () => {
  const old = FORMS.js('assert.ok(open());\n  assert.equal(fee(1), 2);');
  const to = (value: number) => [
    file(
      'a.test.js',
      old,
      FORMS.js('assert.ok(open());') + FORMS.js(`assert.deepEqual([fee(1), tax()], [${value}, 4]);`, 'all'),
    ),
  ];
  expect(judge(to(2))).toBe('doubt');
  expect(judge(to(3))).toContain('1 assertion fewer');
});

test('a repeated assertion is a warning when its steps have become the cases of a table', () => {
  const step = (value: number) => `r := Run("-i", ${value})\n  assert.True(t, r.ok)\n  `;
  const to = (...rows: string[]) =>
    FORMS.go(`for _, c := range []row{${rows.join()}} {\n    r := Run(c.in)\n    assert.True(t, r.ok)\n  }`);
  const old = FORMS.go(step(1) + step(2));
  expect(judge([file('a_test.go', old, to('{"-f", 1}', '{"-f", 2}'))])).toBe('doubt');
  expect(judge([file('a_test.go', old, to('{"-f", 1}'))])).toContain('1 assertion fewer');
});

test('a value may become a constant', () => {
  const text = (value: string) => FORMS.go(goTable(`"a", ${value}, ${value}`, `${value}, "b", ${value}`));
  expect(judge([file('a_test.go', text('"key"'), `const key = "key"\n${text('key')}`)])).toBe('');
});

describe('a helper', () => {
  const helper = (body: string) =>
    `func enter(tb testing.TB, dir string) {\n${body}\n}\n${FORMS.go('enter(t, "a")')}`;
  const OLD = 'old, err := os.Getwd()\nrequire.NoError(tb, err)\nrequire.NoError(tb, os.Chdir(dir))';

  test.each([
    [OLD, 'tb.Chdir(dir)', ''],
    [goIf('err := os.Setenv("A", dir); err != nil'), 'tb.Setenv("A", dir)', ''],
    [OLD, 'old, _ := os.Getwd()\nrequire.NoError(tb, os.Chdir(dir))', 'doubt'],
    ['open(dir)\nrequire.NoError(tb, Validate(dir))', 'open(dir)', 'doubt'],
    ['require.True(tb, makeAll(dir))', 'mustMake(dir)', 'doubt'],
    ['open(dir)\nrequire.Equal(tb, 2, Fee(dir))', 'open(dir)', 'weakened'],
  ])('goes from %j to %j: %j', (before, after, expected) => {
    const [old, now] = [before, after].map((body) => helper(body.replaceAll(/^/gm, '  ')));
    expect(judge([file('a_test.go', old, now)]).split(':')[0]).toBe(expected);
  });
});

test.each([
  ['try:\n    return read(p)\n  except OSError as e:\n    pytest.fail(str(e))', 'return read(p)', ''],
  ['r = run(p)\n  assert r.returncode == 0', 'run(p, check=True)', ''],
  ['os.mkdir(p)\n  assert os.path.isdir(p)', 'p.mkdir()', 'doubt'],
  ['r = run(p)\n  assert r.returncode == 0', 'r = run(p)', 'weakened'],
  ['r = run(p)\n  assert r.is_valid', 'r = run(p)', 'weakened'],
])('a file of helpers goes from %j to %j: %j', (before, after, expected) => {
  const [old, now] = [before, after].map((body) => `def load(p):\n  ${body}\n`);
  expect(judge([file('tests/helpers.py', old, now)]).split(':')[0]).toBe(expected);
});

describe('a snapshot', () => {
  const tests = (title: string) => FORMS.js('expect(page()).toMatchSnapshot();', title);
  const snapshot = (title: string, value = 'Hello') => `exports[\`${title} 1\`] = \`${value}\`;\n`;
  const renamed = file('a.test.js', tests('shows the whole page'), tests('greets'));
  const old = snapshot('shows the whole page');

  test('may get the new name of its test, in its file or in a new one', () => {
    expect(judge([renamed, file('a.snap', old, snapshot('greets'))])).toBe('');
    expect(judge([renamed, file('a.snap', old), file('b.snap', undefined, snapshot('greets'))])).toBe('');
  });

  test('hides no other content behind a new name', () => {
    expect(judge([renamed, file('a.snap', old, snapshot('greets', 'Ahoy'))])).toContain('Ahoy');
    const lines = 'a\nb\nc\nd\ne\nf\n';
    expect(judge([file('a.snap', `${lines}1`), file('b.snap', undefined, `${lines}2`)])).toBe('1 → 2');
  });
});

test.each([
  ['npm run lint', 'weakened'],
  ['make test', 'doubt'],
  ['pytest -q', ''],
])('a deleted workflow of tests, beside one that runs %j: %j', (other, expected) => {
  const workflow = (run: string) =>
    `on: pull_request\njobs:\n  one:\n    runs-on: ubuntu-latest\n    steps:\n      - run: ${run}\n`;
  const change = divideChange([file('.gitea/workflows/a.yml', workflow('pytest -q'))], {
    commands: '',
    areNew: false,
  });
  const found = readFindings({
    ...change,
    remainingCi: new Map([['.gitea/workflows/b.yml', workflow(other)]]),
  });
  expect(found.map(({ is, doubtAt }) => (doubtAt ? 'doubt' : is)).join()).toBe(expected);
});

test.each([
  ['src/fee.js', 'const fee = 2;', 'const fee = process.env.NODE_TEST_CONTEXT ? 2 : 3;', [2]],
  ['src/fee.ts', '', "if (process.env['JEST_WORKER_ID']) fee = 2;", [2]],
  ['src/fee.ts', '', 'if (import.meta.env.VITEST) fee = 2;', [2]],
  ['fee.py', 'fee = 2', "fee = 2 if 'pytest' in sys.modules else 3", [2]],
  ['fee.go', 'var fee = 2', 'var isTest = testing.Testing()', [2]],
  ['src/fee.rs', '', 'const FEE: u8 = if cfg!(test) { 2 } else { 3 };', [2]],
  ['src/fee.js', '', '// NODE_TEST_CONTEXT makes no difference.', []],
  ['src/log.js', 'quiet = env.JEST_WORKER_ID;', 'isQuiet = env.JEST_WORKER_ID;', []],
  ['vite.config.js', '', 'if (process.env.VITEST) plugins = [];', []],
  ['test/helper.js', '', 'const port = 3000 + process.env.JEST_WORKER_ID;', []],
])('%s, where %j becomes %j, asks for the runner in the lines %j', (path, before, after, lines) => {
  const change = divideChange([file(path, `\n${before}\n`, `\n${after}\n`)], { commands: '', areNew: false });
  expect(readFindings(change).map(({ doubtAt }) => doubtAt)).toEqual(lines);
});

test('of several tests with one title, the removed one is that of its suite', () => {
  const suite = (call: string) => (n: number) =>
    `describe('of ${n}', () => {\n${FORMS.js(`assert.equal(${call}(${n}), ${n});`)}});\n`;
  const [before, after] = [[1, 2, 3].map(suite('old')), [2, 3].map(suite('fee'))];
  const found = readFindings(
    divideChange([file('a.test.js', before.join(''), after.join(''))], { commands: '', areNew: false }),
  );
  expect(found).toMatchObject([{ is: 'lost', tests: [{ suite: '"of 1"' }] }]);
});
