/** A model of a test suite prints what a runner would, and the properties compare the verdict with what really happened in the model. */
import { isPassed, isSetupProblem } from '@whoosh/contracts/check-verdicts';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { judgeRuns } from './judge-runs.ts';
import { outcomeOf } from './outcome.ts';

const RUNS = { seed: 20_270_101, numRuns: 3_000 };
const ERRORS = {
  wrong: 'AssertionError: 3 is not 4',
  database: 'Error: connect ECONNREFUSED 127.0.0.1:5432',
  other: 'Error: the licence has expired',
};

type State = 'pass' | 'skip' | keyof typeof ERRORS;
interface Suite {
  tests: State[];
  end: 'normal' | 'piped' | 'exit' | 'killed' | 'time' | 'missing';
}
interface Plan {
  runner: 'tap' | 'pytest' | 'script';
  isGuessed: boolean;
  /** The exit code of a linter on both sides. */
  lint: number | undefined;
}

const state = fc.constantFrom<State>('pass', 'pass', 'skip', 'wrong', 'database', 'other');
const suite = fc.record<Suite>({
  tests: fc.array(state, { maxLength: 3 }),
  end: fc.constantFrom('normal', 'normal', 'normal', 'piped', 'exit', 'killed', 'time', 'missing'),
});
const plan = fc.record<Plan>({
  runner: fc.constantFrom('tap', 'pytest', 'script'),
  isGuessed: fc.boolean(),
  lint: fc.constantFrom(undefined, 0, 1, 127),
});
const knownRunner = plan.filter(({ runner }) => runner !== 'script');
const sides = fc.oneof(
  fc.tuple(suite, suite),
  suite.map((both) => [both, both] as const),
);

const fails = (each: State | undefined): each is keyof typeof ERRORS => each !== undefined && each in ERRORS;
const hasEnded = ({ end }: Suite) => end === 'normal' || end === 'piped';
const exitCodeOf = ({ tests, end }: Suite) =>
  ({ normal: Number(tests.some(fails)), piped: 0, exit: 0, killed: 137, time: null, missing: 127 })[end];

function print(runner: Plan['runner'], run: Suite): string[] {
  const { tests } = run;
  if (run.end === 'missing') return ['sh: 1: runner: not found'];
  const errors = tests.filter(fails).map((each) => ERRORS[each]);
  if (runner === 'script') return errors;
  if (runner === 'tap') {
    const lines = tests.map((each, n) =>
      fails(each)
        ? `not ok ${n + 1} - t${n}\n# ${ERRORS[each]}`
        : `ok ${n + 1} - t${n}${each === 'skip' ? ' # SKIP' : ''}`,
    );
    return ['TAP version 13', ...lines, hasEnded(run) ? `1..${tests.length}` : ''];
  }
  const count = (wanted: State) => tests.filter((each) => each === wanted).length;
  const summary = [
    ...errors.map((error) => `E   ${error}`),
    '== short test summary info ==',
    ...tests.flatMap((each, n) => (fails(each) ? `FAILED a.py::t${n}` : [])),
    `== ${errors.length} failed, ${count('pass')} passed, ${count('skip')} skipped in 0.1s ==`,
  ];
  return [`collected ${tests.length} items`, ...(hasEnded(run) ? summary : [])];
}

function judge({ runner, isGuessed, lint }: Plan, head: Suite, base: Suite) {
  const tests = { name: 'test', run: 'sh test.sh', isGuessed, reports: [] };
  const linter = { name: 'lint', run: 'eslint', isGuessed, isLinter: isGuessed, reports: [] };
  const outcome = (exitCode: number | null, output: string) =>
    outcomeOf({
      line: 'sh x',
      isChain: false,
      isCut: false,
      checkout: '/c',
      home: '/h',
      reports: [],
      exitCode,
      output,
      wholeOutput: output,
    });
  const side = (run: Suite) => {
    const outcomes = new Map([[tests, outcome(exitCodeOf(run), print(runner, run).join('\n'))]]);
    if (lint !== undefined) outcomes.set(linter, outcome(lint, 'a.js:1:1: old'));
    return { outcomes, missing: [] };
  };
  return judgeRuns([tests, linter], side(head), side(base)).results;
}

test('green needs a runner that has ended, a passed test, and no failure that the base lacks', async () => {
  let green = 0;
  await fc.assert(
    fc.property(plan, sides, (how, [head, base]) => {
      if (!judge(how, head, base).every(isPassed)) return true;
      green += 1;
      if (how.runner === 'script') return exitCodeOf(head) === 0;
      return (
        hasEnded(head) &&
        head.tests.includes('pass') &&
        head.tests.every((each, n) => !fails(each) || fails(base.tests[n]))
      );
    }),
    RUNS,
  );
  expect(green).toBeGreaterThan(RUNS.numRuns / 20);
});

test('a change gets no blame and no turn for what the base does too, and what is not passed has a cause', async () => {
  await fc.assert(
    fc.property(plan, suite, (how, both) => {
      const results = judge(how, both, both);
      expect(results.filter(({ status }) => status === 'failed')).toEqual([]);
      expect(results.filter((result) => !isPassed(result) && result.cause === undefined)).toEqual([]);
    }),
    RUNS,
  );
});

test('a new test that lacks the same database as the base is a problem of the setup', async () => {
  await fc.assert(
    fc.property(plan, fc.array(state, { maxLength: 3 }), (how, others) => {
      const tests: State[] = ['database', ...others];
      const [result] = judge(how, { tests: [...tests, 'database'], end: 'normal' }, { tests, end: 'normal' });
      expect([result?.cause, isSetupProblem(result!)]).toEqual(['service', true]);
    }),
    RUNS,
  );
});

test('no failure of the base excuses a test that passes there and fails with the change', async () => {
  await fc.assert(
    fc.property(knownRunner, suite.filter(hasEnded), state.filter(fails), (how, { tests, end }, broken) => {
      const [result] = judge(how, { tests: [broken, ...tests], end }, { tests: ['pass', ...tests], end });
      expect(result?.status).toBe('failed');
    }),
    RUNS,
  );
});

test('a new test in a suite that is dead for an unknown cause is not checked', () => {
  const how = { runner: 'tap', isGuessed: true, lint: 0 } as const;
  expect(
    judge(how, { tests: ['other', 'other'], end: 'normal' }, { tests: ['other'], end: 'normal' })[0],
  ).toMatchObject({
    cause: 'nothing_passes',
    note: 'It prints “Error: the licence has expired”.',
    tests: { passed: 0, failed: 2 },
  });
});

test('an extra check that cannot run on the base is only named, and one that the change breaks fails', () => {
  const main = { name: 'unit', run: 'sh test.sh', isGuessed: true, reports: [] };
  const extra = { ...main, name: 'api', isExtra: true };
  const passed = { exitCode: 0, output: '', outputDigest: '', isCut: false, errors: {} };
  const side = (exitCode: number) => ({
    outcomes: new Map([
      [main, passed],
      [extra, { ...passed, exitCode }],
    ]),
    missing: [],
  });
  expect(judgeRuns([main, extra], side(1), side(1))).toMatchObject({
    results: [{ status: 'passed' }],
    notices: [expect.stringContaining('Not checked: `api`')],
  });
  expect(judgeRuns([main, extra], side(1), side(0)).results[1]?.status).toBe('failed');
});

test('a derived check that ignores its exit code and reports no test is only named beside tests that pass', () => {
  const main = { name: 'unit', run: 'sh test.sh', isGuessed: true, reports: [] };
  const size = { ...main, name: 'size', run: 'npm run test:size || true' };
  const passed = { exitCode: 0, output: '', outputDigest: '', isCut: false, errors: {} };
  const ignored = [size, { ...passed, gap: 'ignored' }] as const;
  const both = { outcomes: new Map([[main, passed], ignored]), missing: [] };
  const alone = { outcomes: new Map([ignored]), missing: [] };
  expect(judgeRuns([main, size], both, both)).toMatchObject({
    results: [{ name: 'unit', status: 'passed' }],
    notices: ['Not checked: `size` ignores its exit code, and reports no test.'],
  });
  expect(judgeRuns([size], alone, alone).results).toMatchObject([{ status: 'could_not_run' }]);
});
