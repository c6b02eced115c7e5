import { tasks } from '@whoosh/contracts';
import { type Plan } from '@whoosh/repository-rules/plans';
import { expect, test } from 'vitest';
import { councilRequest } from '../../finish/corrections/domain/replies.ts';
import { type CostFacts, estimateText } from './estimate.ts';
import { proposedPlan, type PullFacts, pullText } from './pull-text.ts';
import { answersText, failedText, failureReason, reasonQuotes } from './replies.ts';

const step = { description: '', dependsOn: [], criteria: [] };
const plan: Plan = {
  form: 'graph',
  criteria: [
    { id: 'C1', text: 'It counts.', by_person: false },
    { id: 'C2', text: 'It looks good.', by_person: true },
    { id: 'C3', text: 'It is fast.', by_person: false },
  ],
  assumptions: ['Files are UTF-8.'],
  openQuestions: ['Is a dash a word?'],
  decisions: '',
  steps: [
    { ...step, id: 'a', title: 'Write `__main__.py`' },
    { ...step, id: 'b', title: 'Count', dependsOn: ['a'], criteria: ['C1', 'C2'] },
  ],
  tests: [{ criterion: 'C1', run: 'sh count.sh' }],
  rulesFile: 'checks: [make]\n',
};
const cost: CostFacts = { councils: { cost_usd: 1.5 }, earlierTasks: [], budget: 50 };
const facts: PullFacts = {
  issue: 7,
  title: 'Design Brief: Übersicht',
  folder: 'docs/kickoff/7-ubersicht',
  baseBranch: 'main',
  plan,
  problems: [],
  objections: [
    { role: 'qa-lead', documents: ['scaffold_plan'], reason: 'Too few steps.', isVote: true },
    { role: 'sec-lead', documents: [], reason: 'No limit.', isVote: false },
  ],
  question: null,
  cost,
  rules: { head: 'checks: [make]\n', base: undefined },
  amends: undefined,
  createsIssues: true,
  mergesSteps: false,
  isWithdrawn: false,
};

test('the text has the graph of the steps, the criteria, what is uncertain, and the commands', () => {
  const { title, body } = pullText(facts);
  expect(title).toBe('Plan for Übersicht');
  expect(body).toMatch(
    /^.+\n\n## Steps[^]*## Assumptions\n\n- Files are UTF-8\.\n\n## Open questions\n\n- Is a dash a word\?\n\n## Dissent/,
  );
  for (const part of [
    '- The qa-lead voted against the scaffold plan, and was outvoted: Too few steps.\n- The sec-lead objects to the plan: No limit.\n\n## Commands',
    '```mermaid\nflowchart LR\ns1["1: Write main .py"]\ns2["2: Count"]\ns1 --> s2\n```',
    '1. Write `__main__.py`\n2. Count (after 1; serves `C1`, `C2`)',
    '- `C2` It looks good. (**only a person can judge this**)\n- `C3` It is fast. (**has no test**)',
    '```sh\n# C1\nsh count.sh\n```',
    'adds `.whoosh.yaml`',
    '`whoosh-project-branch` on #7',
  ])
    expect(body).toContain(part);
});

test.each<[string, Partial<PullFacts>, string]>([
  ['without issues', { createsIssues: false }, 'starts no further work'],
  ['of a closed brief', { isWithdrawn: true }, 'starts no further work'],
  ['that is invalid', { problems: ['No step serves C3.'] }, 'starts no step until the plan is valid'],
])('a plan %s promises no work', (_, more, text) => {
  const { body } = pullText({ ...facts, ...more });
  expect(body).toContain(text);
  expect(body).not.toContain('If you merge');
});

test('a reply is no assumption, and the person reads what is out of scope', () => {
  const question = {
    text: 'Web?',
    proposal: 'No.',
    answer: 'Yes.',
    state: 'answered',
    answer_by: '',
  } as const;
  const { body } = pullText({
    ...facts,
    question,
    plan: { ...plan, summary: 'It counts.', outOfScope: ['PDF'] },
  });
  expect(body).toMatch(
    /^\*\*The plan for #7.* start the work.*\n\n## What will be built\n\n- It counts\.\n\n## Your decision[^#]*The reply: Yes\.\n\n## Out of scope\n\n- PDF/,
  );
});

test('with the label for a project branch, the text says that WHOOSH merges the steps', () => {
  const { body } = pullText({ ...facts, mergesSteps: true });
  expect(body).toContain('WHOOSH merges each ready step');
  expect(body).not.toContain('You merge one pull request');
});

test('an amendment begins with its changes, folds the plan, and estimates only what is not built', () => {
  const before = {
    ...plan,
    steps: [plan.steps[0]!, { ...plan.steps[1]!, title: 'Old' }, { ...step, id: 'c', title: 'Paint it' }],
    criteria: plan.criteria.slice(0, 2),
    tests: [{ criterion: 'C1', run: 'sh old.sh' }],
  };
  const amends = { before, built: ['a'], testFiles: ['acceptance/count.sh'] };
  const amended = { ...facts, amends, rules: { head: 'a', base: 'a' } };
  const changes = [
    '**New command** for `C1`: `sh count.sh`',
    '**Removed command** for `C1`: `sh old.sh`',
    '**Changed file of the tests** `acceptance/count.sh`',
    '**Changed step** Count (its title)',
    '**Removed step** Paint it',
    '**New criterion** `C3` It is fast.',
  ];
  const [open, folded] = pullText(amended).body.split('<details>');
  expect(open).toMatch(
    /^\*\*An amendment of the plan for #\d+.*\n\n## What changes\n[^]*\$1\.50\*\* for 1 step\./,
  );
  expect(open).toContain(changes.join('\n- '));
  expect(open).not.toMatch(/__main__|It counts|UTF-8/);
  expect(folded).toContain('(already built)');
  expect(proposedPlan(amended)).toMatchObject({
    changes,
    rules_file: null,
    steps: [{ depends_on: [] }, { depends_on: [1] }],
  });
});

test('a plan says what its tests did, and has no empty section', () => {
  const { body } = pullText({
    ...facts,
    plan: { ...plan, assumptions: [], openQuestions: [] },
    objections: [],
    tried: { all: 1, failing: 1, passing: 0, broken: 0 },
  });
  expect(body).toContain('acceptance tests: 1 fails, as expected before its step.\n\n## Commands');
  expect(body).not.toMatch(/Assumptions|Open questions|Dissent/);
});

test('an amendment quotes its request, and shows the old text of a criterion', () => {
  const body = councilRequest('Count words.', ['C1'], 'C1 wants\nlines.');
  const point = { point: 1, kind: 'comment', author: 'dev', body, path: 'a', line: null, number: 9 } as const;
  const before = { ...plan, criteria: plan.criteria.with(0, { id: 'C1', text: 'Old.', by_person: false }) };
  const amends = { before, built: [], testFiles: [] };
  expect(pullText({ ...facts, amends, reasons: reasonQuotes([point]) }).body).toMatch(
    /^.+\n\n## Why\n\n> `dev` in #9: Count words\.\n\n## What changes[^#]*`C1` It counts\. \*\*Before:\*\* Old\./,
  );
});

test('a failed council gets one remedy, and its details keep their lines', () => {
  const reason = `qa-lead cannot work: No plan.\n\n- \`a\`: It is missing.\n\n\`\`\`\n{}\n\`\`\`. ${tasks.RETRY_HINT}`;
  expect(failedText(failureReason(reason), false)).toMatch(
    /^[^\n]+No plan\. The plan is unchanged[^\n]+\n\n- `a`: It is missing\.\n\n```\n\{\}\n```$/,
  );
});

test('texts of agents close no issue, notify nobody, and hide nothing', () => {
  const bad = 'fixes #7 @ada <!-- ```';
  const point = {
    point: 1,
    kind: 'comment',
    author: 'dev',
    body: bad,
    path: null,
    line: null,
    number: 1,
  } as const;
  const texts = [
    pullText({
      ...facts,
      title: bad,
      plan: { ...plan, assumptions: [bad], steps: [{ ...step, id: 'a', title: bad }] },
    }).body,
    pullText({
      ...facts,
      plan: { ...plan, assumptions: [bad], steps: [plan.steps[0]!, { ...plan.steps[1]!, title: bad }] },
      amends: { before: plan, built: [], testFiles: [] },
    }).body,
    answersText(
      { type: 'unchanged' },
      [point],
      [{ point: 1, role: 'eng-lead', answer: 'declined', text: bad }],
    ),
  ];
  for (const text of texts) expect(text).not.toMatch(/fixes #7|@ada|<!--/);
});

test.each<[Partial<CostFacts>, RegExp]>([
  [{ earlierTasks: [9, 1, 2] }, /\$8\.00\*\* for 4 steps.*median of the last 3 merged tasks/],
  [{}, /\$6\.00\*\* for 4 steps\. This is a rough guess/],
  [
    { councils: 'unknown', budget: undefined },
    /cost of 4 steps is unknown[^]*Budget of the project: unknown/,
  ],
  [{ budget: 7 }, /\$7\.00\. \*\*The estimate exceeds it/],
  [{ budget: null }, /no limit/],
])('the estimate names its basis and the budget: %j', (more, text) => {
  expect(estimateText({ ...cost, ...more }, 4)).toMatch(text);
});
