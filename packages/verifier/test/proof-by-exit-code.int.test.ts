/** The proof with real checks that name no tests. */
import { describe, expect, test } from 'vitest';
import { type Example, proveChange } from './prove-change.ts';

const note = (text: string) => expect.stringContaining(text);

describe('with shell scripts, which have no report', () => {
  const testOf = (input: number) => `[ "$(sh abs.sh ${input})" = ${Math.abs(input)} ] || exit 1\n`;
  const FIX = { 'abs.sh': 'echo "${1#-}"\n' };
  const prove = (change: Example['change'], base: Example['base'] = {}, rest: Partial<Example> = {}) =>
    proveChange({
      checks: ['sh ci.sh'],
      base: {
        'abs.sh': 'echo "$1"\n',
        'ci.sh': 'for t in tests/*.sh; do sh "$t" || exit 1; done\n',
        'tests/one.sh': testOf(1),
        ...base,
      },
      change,
      ...rest,
    });

  test('the exit code decides, and the file is named', async () => {
    expect(await prove({ ...FIX, 'tests/minus.sh': testOf(-1) })).toMatchObject({
      verdict: 'proven',
      tests: ['tests/minus.sh'],
      note: note('evidence is weaker'),
    });
  });

  test.each([
    ['tests/two.sh', 'passes_without'],
    ['tests/more/two.sh', 'unknown'],
  ])('a broken copy of %s shows whether it runs', async (path, verdict) => {
    expect(await prove({ ...FIX, [path]: testOf(2) })).toMatchObject({ verdict });
  });

  test('a check that already fails on the base is no proof', async () => {
    expect(await prove({ ...FIX, 'tests/two.sh': testOf(2) }, { 'tests/old.sh': testOf(-3) })).toMatchObject({
      verdict: 'unknown',
      note: note('already fails on the base'),
    });
  });

  test('a script of the check that no longer runs the tests is no proof', async () => {
    expect(await prove({ 'ci.sh': 'exit 0\n', 'tests/minus.sh': testOf(-1) })).toMatchObject({
      verdict: 'unknown',
      note: note('the change edits ci.sh'),
      weakened: [note('ci.sh changes or removes a line that runs tests')],
    });
  });

  test('a linter and a type check are no proof', async () => {
    const types = `if [ -f tests/two.sh ] && ! grep -q '#' abs.sh; then echo 'two.ts(1,1): error TS2345: no'; exit 1; fi\n`;
    const change = { ...FIX, 'tests/two.sh': testOf(2) };
    expect(await prove(change, { 'lint.sh': types }, { checks: ['sh lint.sh', 'sh ci.sh'] })).toMatchObject({
      verdict: 'passes_without',
    });
    expect(await prove(change, { 'all.sh': `${types}sh ci.sh\n` }, { checks: ['sh all.sh'] })).toMatchObject({
      verdict: 'unknown',
      note: note('type check'),
    });
  });

  test('a time limit is no proof', async () => {
    const change = { ...FIX, 'tests/minus.sh': `until [ "$(sh abs.sh -1)" = 1 ]; do sleep 1; done\n` };
    expect(await prove(change, {}, { timeoutMs: 2_000 })).toMatchObject({
      verdict: 'unknown',
      note: note('time limit'),
    });
  });

  test('a setup that fails only on the base is no proof', async () => {
    const setup = { run: `[ ! -f tests/minus.sh ] || grep -q '#' abs.sh`, isGuessed: true };
    expect(await prove({ ...FIX, 'tests/minus.sh': testOf(-1) }, {}, { plan: { setup } })).toMatchObject({
      verdict: 'unknown',
      note: note('"setup" fails'),
    });
  });
});

describe('with C and make', () => {
  const makefile = (tests: string, sources = 'abs.c') =>
    `SOURCES = ${sources}\n\nTESTS = ${tests}\n\ntest: $(TESTS)\n\tfor t in $(TESTS); do ./$$t || exit 1; done\n\n%: tests/%.c\n\tcc -o $@ $< $(SOURCES)\n`;
  const testOf = (call: string) =>
    `#include <assert.h>\nint f(int), g(int);\nint main(void) {\n  assert(${call} == 1);\n}\n`;
  const prove = (change: Example['change']) =>
    proveChange({
      checks: ['make test'],
      base: {
        Makefile: makefile('one'),
        'abs.c': 'int f(int n) { return n; }\n',
        'tests/one.c': testOf('f(1)'),
      },
      change,
    });

  test('the line that registers a test is applied, and that for a new source file is not', async () => {
    expect(
      await prove({
        Makefile: makefile('one minus', 'abs.c sign.c'),
        'sign.c': 'int g(int n) { return -n; }\n',
        'tests/minus.c': testOf('g(-1)'),
      }),
    ).toMatchObject({
      finding: 'new_code',
      note: note('tests/minus.c'),
      weakened: [],
    });
  });

  test('a rule that ignores failures is no proof', async () => {
    const change = {
      Makefile: makefile('one minus').replace('|| exit 1', '|| true'),
      'tests/minus.c': testOf('f(-1)'),
    };
    expect(await prove(change)).toMatchObject({
      verdict: 'unknown',
      weakened: [note('Makefile ignores a failure')],
    });
  });
});
