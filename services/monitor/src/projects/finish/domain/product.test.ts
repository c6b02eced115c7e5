import { type briefs, work } from '@whoosh/contracts';
import { stepView } from '@whoosh/contracts/testing';
import { expect, test } from 'vitest';
import { type StepResult } from '../../progress/domain/remarks.ts';
import { UNKNOWN_COST } from '../../status/domain/brief.ts';
import { productText } from '../../status/domain/product-text.ts';
import { describeProduct, type ProductFacts, productStatuses } from './product.ts';

const COMMIT = 'a'.repeat(40);
const PASSED = { name: 'npm test', status: 'passed', exit_code: 0, output: '' } as const;
const finding = (text: string, blocking = false) => ({ path: 'a.js', line: 1, blocking, text });
const result = (change: Partial<StepResult>): StepResult => ({
  at: 0,
  outcome: 'done',
  findings: [],
  answers: [],
  ...change,
});
const criterion = (id: string, status: briefs.CriterionView['status'], text = `Does ${id}.`) => ({
  id,
  text,
  status,
  by_person: status === 'for_person',
  evidence: text,
});
const STEP = {
  number: 5,
  isTrial: false,
  results: [
    result({
      outcome: 'changes_requested',
      findings: [finding('Crashes.', true), finding('Loses a row.'), finding('Has a typo.')],
    }),
    result({ answers: [{ feedback: work.findingPoint(2), answer: 'fixed', text: '' }] }),
    result({ outcome: 'approved', findings: [finding('Is slow.')] }),
  ],
};
const trial = (settled: string[] = []) => ({
  number: 6,
  isTrial: true,
  results: [
    result({
      trial: {
        commit: COMMIT,
        criteria: [],
        gaps: [],
        settled,
        remarks: ['Has no title.'],
        start: ['npm start'],
        transcript: [{ command: 'count', output: '3', exit_code: 1 }],
      },
    }),
  ],
});
const FACTS: ProductFacts = {
  commit: COMMIT,
  branch: 'main',
  summary: 'A counter.',
  steps: [STEP, trial()],
  criteria: [criterion('C1', 'passed'), criterion('C2', 'for_person')],
  isComplete: true,
  checks: { commit: COMMIT, results: [PASSED] },
  hasOtherCommits: false,
};

function textOf(facts: ProductFacts): string {
  const steps = [stepView(1, { status: 'merged', title: 'Count' }), stepView(2, { status: 'skipped' })];
  return productText(
    { ...UNKNOWN_COST, criteria: facts.criteria, open: [], tested_commit: COMMIT, steps },
    describeProduct(facts),
  );
}

test('the result begins with the product, and folds only what needs no person', () => {
  const parts = [
    '**What was built**: A counter.\n\n- Count\n\n',
    '$ count\n3\n[exit code 1]',
    'npm start',
    '| Checks |',
    'Does C2.',
    'Loses a row.',
    '<details>',
    'Does C1.',
  ];
  const places = parts.map((part) => textOf(FACTS).indexOf(part));
  expect(places).toEqual([0, ...places.toSorted((a, b) => a - b).slice(1)]);
});

test('the result says what is proven and what is left to judge, with warnings and amendments', () => {
  const proof = { verdict: 'proven', kind: 'feature', is_kind_claimed: false } as const;
  const done = result({
    checks: [PASSED],
    proof: { ...proof, tests: ['a'], weakened: [] },
    notices: ['Run `migrate`.'],
  });
  const text = textOf({
    ...FACTS,
    steps: [
      { ...STEP, number: 4, results: [result({ notices: ['Outdated.'] }), done] },
      { ...STEP, results: [done] },
    ],
    amendments: [{ pull_request: 9, changes: ['**New step** Export'] }],
  });
  expect(text).toContain('**Proven:** tests fail before and pass now (#4, #5)');
  expect(text).toContain('**1 criterion passes, 1 for a person to judge**<br>Left to judge: `C2`');
  expect(text).toContain('**Warnings of the steps**\n\n- ⚠️ Run `migrate`. (#4, #5)\n\n');
  expect(text).toContain('**Amendments of the plan**\n\n- #9\n  - **New step** Export');
});

test('a remark of any review stays open until an agent fixes it or the trial finds it settled', () => {
  const { remarks } = describeProduct(FACTS);
  expect(remarks.map(({ text }) => text)).toEqual(['Loses a row.', 'Is slow.', 'Has no title.']);
  expect(textOf({ ...FACTS, steps: [STEP, trial([remarks[0]!.id])] })).toMatch(
    /Has no title[^]*found settled[^]*Loses a row/,
  );
});

test.each<[string, Partial<ProductFacts>, string]>([
  ['a step without proof', {}, 'success success pending success'],
  [
    'a later push',
    { commit: 'b', hasOtherCommits: true, isComplete: undefined },
    'pending pending pending pending',
  ],
  [
    'a gap and a blocking review',
    { isComplete: false, steps: [{ ...STEP, results: STEP.results.slice(0, 1) }] },
    'success failure pending failure',
  ],
])('the statuses of checks, criteria, proof and review after %s', (_, change, states) => {
  expect(
    productStatuses({ ...FACTS, ...change }, '')
      .map(({ state }) => state)
      .join(' '),
  ).toBe(states);
});

test('many long criteria and remarks fit into one text, and each is named', () => {
  const texts = Array.from({ length: 50 }, (_, index) => `${index} ${'ä'.repeat(990)}`);
  const text = textOf({
    ...FACTS,
    criteria: texts.map((each, index) => criterion(`C${index}`, 'failed', each)),
    steps: [
      { ...STEP, results: [result({ outcome: 'approved', findings: texts.map((each) => finding(each)) })] },
    ],
  });
  expect(new TextEncoder().encode(text).length).toBeLessThan(60_000);
  expect(text).toMatch(/\*\*C49\*\*[^]*\n- 49 ä/);
});
