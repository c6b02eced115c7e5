import { environments } from '@whoosh/contracts';
import { type Outcome } from '@whoosh/verifier/domain';
import { expect, test } from 'vitest';
import { fitRun, missingSecrets } from './run-result.ts';
import { setupResult } from './setup-result.ts';

const REPORT: environments.RunReport = {
  branch: 'main',
  commit: 'a'.repeat(40),
  has_rules_file: false,
  recognised: [],
  steps: [],
  checks: [],
  notices: [],
  proposed_file: 'checks: [make test]\n',
};
const CHECK = { name: 'test', run: 'make test', isGuessed: true, reports: [] };
const STEP = { name: 'install', run: 'npm ci', status: 'failed', exitCode: 1, output: 'E401' } as const;
const NOTHING = { steps: [], missing: [], outcomes: new Map(), prepared: [] };
const SOME_FAIL = { passed: 1, failures: [{ name: 'adds' }], isComplete: true };
const outcomes = (change: Partial<Outcome>) =>
  new Map([[CHECK, { exitCode: 0, output: '', outputDigest: '', isCut: false, errors: {}, ...change }]]);

test.each([
  [{}, 'passed', null],
  [{ exitCode: 1, inOutput: SOME_FAIL }, 'failed', 'The check `test` has failed.'],
  [{ exitCode: 1 }, 'could_not_run', 'The check `test` could not run.'],
  [{ exitCode: null, gap: 'time' }, 'could_not_run', 'The check `test` could not run.'],
  [{ exitCode: 127, gap: 'program' }, 'could_not_run', 'The check `test` could not run.'],
] as const)('a check that ends with %j is %s', (change, status, reason) => {
  expect(setupResult(REPORT, [CHECK], { ...NOTHING, outcomes: outcomes(change) })).toMatchObject({
    outcome: reason === null ? 'passed' : 'failed',
    reason,
    report: { checks: [{ status }] },
  });
});

test('a recognised step that fails makes the run fail, although the checks pass without it', () => {
  const missing = ['The submodule lib is missing.', 'The detected step `install` has failed.'];
  const tried = { ...NOTHING, steps: [{ ...STEP, isGuessed: true }], missing, outcomes: outcomes({}) };
  expect(setupResult(REPORT, [CHECK], tried)).toMatchObject({
    outcome: 'failed',
    reason: missing[1],
    report: { notices: [missing[0]], checks: [{ status: 'passed' }] },
  });
});

test.each([
  [0, true],
  [1, false],
])(
  'beside a failing linter and tests that end with %i, the report says that tasks can begin: %s',
  (exitCode, says) => {
    const linter = { ...CHECK, name: 'lint', run: 'pylint shop', isLinter: true };
    const tried = outcomes({ exitCode }).set(linter, outcomes({ exitCode: 8 }).get(CHECK)!);
    const { outcome, report } = setupResult(REPORT, [CHECK, linter], { ...NOTHING, outcomes: tried });
    expect([outcome, report?.notices.join().includes('Tasks can begin')]).toEqual(['failed', says]);
  },
);

test('a run without checks says that nothing was tested', () => {
  expect(setupResult(REPORT, [], NOTHING).report?.notices).toEqual([expect.stringContaining('no checks')]);
});

test('a secret without a value, and one with a lost key, name the command that stores them', () => {
  const stored = { secrets: [{ name: 'A', value: 'a' }], unreadable: ['C'] };
  expect(missingSecrets('acme/orders', ['A'], stored)).toBeUndefined();
  expect(missingSecrets('acme/orders', ['A', 'B', 'C'], stored)?.split('\n')).toEqual([
    'The secret B has no value. An administrator stores it with: whoosh repos secrets set acme/orders B',
    expect.stringMatching(/^The secret C was encrypted with a key .* acme\/orders C$/),
  ]);
});

test('a result with long and broken texts fits the contract, and a file that is too long is not cut', () => {
  const long = '\0😀'.repeat(60_000);
  const step = {
    name: long,
    run: long,
    status: 'failed',
    is_guessed: false,
    exit_code: 1,
    output: long,
  } as const;
  const report = { ...REPORT, steps: [step], notices: Array<string>(200).fill(long), proposed_file: long };
  const fitted = fitRun({ outcome: 'failed', reason: long, report });
  const id = '01890a5d-ac96-774b-bcce-000000000001';
  expect(environments.submitRun.request.safeParse({ id, ...fitted }).error).toBeUndefined();
  expect(fitted.report?.proposed_file).toBeNull();
  expect(fitted.report?.notices[0]).toContain('too long');
});
