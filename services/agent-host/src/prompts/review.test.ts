import { type work } from '@whoosh/contracts';
import { expect, test } from 'vitest';
import { readReviewerAnswer } from '../results/answer.ts';
import { findingReviewItems } from '../results/finding-review-items.ts';
import { reviewPrompt } from './review.ts';

const at = '2026-01-01T00:00:00.000Z';
const record = (round: number, more: Partial<work.RoundRecord>): work.RoundRecord => ({
  round,
  outcome: 'done',
  head: 'b',
  summary: `Result ${round}`,
  checks: [],
  findings: [],
  submitted_at: at,
  ...more,
});
const findings = [
  { path: 'a.ts', line: 3, blocking: true, text: 'It never stops.' },
  { path: null, line: null, blocking: false, text: 'Add a log.' },
];
const blocking = record(2, { outcome: 'changes_requested', findings });

function promptFor(rounds: work.RoundRecord[], feedback: work.Feedback[] = []): string {
  const task = {
    repository: 'dev/shop',
    number: 7,
    title: 'T',
    body: 'B',
    rounds,
    feedback,
  } as work.TaskWork;
  const earlier = rounds.find((round) => round === blocking);
  return reviewPrompt({
    task,
    files: [],
    from: 'a',
    to: 'b',
    diff: '',
    proposals: [],
    notices: [],
    earlier,
    answeredFeedback: 1,
  });
}

test("the reviewer gets the host's checks and proof as data, and learns when they are about another commit", () => {
  const checks: work.CheckResult[] = [
    { name: 'npm test', status: 'failed', exit_code: 1, output: '', new_failures: ['adds'] },
  ];
  const proof: work.RoundRecord['proof'] = {
    verdict: 'passes_without',
    kind: 'fix',
    is_kind_claimed: true,
    tests: [],
    weakened: ['rounds: deleted'],
  };
  const prompt = promptFor([record(1, { checks, proof })]);
  expect(prompt).toMatch(/<checks-\w+>\n- `npm test`: failed\n {2}- fails: adds\n/);
  expect(prompt).toMatch(
    /also pass without the change[^#]*<proof-\w+>\n- removed or weakened: rounds: deleted/,
  );
  expect(prompt).not.toContain('earlier commit');
  expect(promptFor([record(1, { checks, head: 'c' })])).toContain('about the earlier commit c');
});

test('a second review has each finding with its answer, and only the comments that the author has read', () => {
  const answers = [{ feedback: 9_001, answer: 'declined', text: 'It stops after three tries.' } as const];
  const feedback = ['Read.', 'Too new.'].map((body, index): work.Feedback => ({
    number: index + 1,
    kind: 'comment',
    author: 'ada',
    body,
    path: null,
    line: null,
    created_at: at,
  }));
  const prompt = promptFor([record(1, {}), blocking, record(3, { answers })], feedback);
  expect(prompt).toContain(
    'It never stops.\n  The author (declined): It stops after three tries.\n- optional: Add a log.\n',
  );
  expect([prompt.includes('Read.'), prompt.includes('Too new.')]).toEqual([true, false]);
});

test.each([
  ['a blocking review', [blocking], [9_001, 9_002]],
  ['a failed try to answer it', [blocking, record(3, { outcome: 'failed' })], [9_001, 9_002]],
  ['its answer', [blocking, record(3, {})], []],
  ['an approval', [{ ...blocking, outcome: 'approved' as const }], []],
  ['a request for changes without findings', [{ ...blocking, findings: [] }], [9_001]],
])('the points of the executor after %s', (_, rounds, numbers) => {
  expect(findingReviewItems({ rounds }).map(({ number }) => number)).toEqual(numbers);
});

test('a finding with a missing or impossible place still counts', () => {
  const given = [
    { blocking: true, text: 'A' },
    { path: 'a.ts', line: '3-9', blocking: false, text: 'B' },
  ];
  const answer = readReviewerAnswer(JSON.stringify({ outcome: 'approved', summary: 'S', findings: given }));
  expect(answer?.findings).toMatchObject([
    { path: null, line: null },
    { path: 'a.ts', line: null },
  ]);
});

test('the reviewer of a step learns which criteria pass, and which must', () => {
  const acceptance = [
    { criterion: 'C1', status: 'passed', output: '', is_required: true } as const,
    { criterion: 'C2', status: 'failed', output: '' } as const,
  ];
  expect(promptFor([record(1, { acceptance })])).toMatch(/- C1: passed \(required\)\n\n.*no finding.*: C2\./);
  expect(promptFor([record(1, { acceptance: acceptance.slice(1) })])).toContain('No criterion must pass');
});

test('the reviewer gets the places that no test needs, but not those of another commit', () => {
  const places = [{ path: 'cart.js', line: 2, end_line: 2, kind: 'branch' as const, code: 'if (full)' }];
  const untested = { needed: 1, not_needed: 1, unknown: 0, not_tried: 0, places };
  expect(promptFor([record(1, { untested }), record(2, {})])).toMatch(/<places-\w+>\n- cart.js:2/);
  expect(promptFor([record(1, { untested, head: 'a' }), record(2, {})])).not.toContain('cart.js');
});

test('the reviewer gets all changed expectations, the removed tests and the blocks that no test runs', () => {
  const items = [1, 2, 3, 4, 5, 6].map((line) => ({ path: 'a.snap', line, was: '1', now: '2', count: 1 }));
  const blocks = [{ path: 'cart.js', line: 2, end_line: 4, lines: 3, code: 'retry()' }];
  const found = { verdict: 'proven', kind: 'other', is_kind_claimed: false } as const;
  const details = {
    expectations: { count: 6, items },
    removed: ['exports'],
    coverage: { lines: 4, run: 1, blocks, unknown: [] },
  };
  const prompt = promptFor([record(1, { proof: { ...found, tests: [], weakened: [], ...details } })]);
  expect(prompt).toMatch(
    /is a blocking finding.\n\n<expectations-[^]*`a.snap:6` expects `2`, was `1`\n<\/expectations-/,
  );
  expect(prompt).toMatch(/<removed-\w+>\n1: `exports`[^]*No test runs 3 lines at `cart.js:2`/);
});

test('the reviewer of a later round gets the description of the whole change', () => {
  const prompt = promptFor([record(1, {}), blocking, record(3, { description: 'Retries twice.' })]);
  expect(prompt).toMatch(/a description that the diff contradicts[^]*<description-\w+>\nRetries twice\.\n/);
});
