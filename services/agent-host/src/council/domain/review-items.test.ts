import { type councils } from '@whoosh/contracts';
import { expect, test } from 'vitest';
import { affectedKinds, AUTHORS } from './documents.ts';
import { memberMistakes, phaseAnswer, readMemberAnswer } from './member-answer.ts';
import { addresseeOf, type AnsweredReviewItem, owedReviewItems } from './review-items.ts';

const folder = 'docs/kickoff/7-tea';
const COMMENT: AnsweredReviewItem = {
  point: 1,
  kind: 'comment',
  author: 'dev',
  body: '',
  path: null,
  line: null,
  answers: [],
};
const onSteps = { ...COMMENT, kind: 'line_comment', path: `${folder}/scaffold-plan.yaml` } as const;
const ROLES = [...AUTHORS.keys()];

test.each([
  ['Use SQLite instead.', 'eng-lead'],
  ['Split the step with the tests.', 'eng-lead'],
  ['The test of C2 is too weak.', 'qa-lead'],
  ['The acceptance criteria lack a limit.', 'product-manager'],
  ['Also export CSV.', 'product-manager'],
])('"%s" goes to the %s first', (body, role) => {
  expect(addresseeOf({ ...COMMENT, body }, folder)).toBe(role);
});

test('a comment on a line goes to the author of its file, whatever it says', () => {
  expect(addresseeOf({ ...onSteps, body: 'Add a test.' }, folder)).toBe('eng-lead');
});

test.each([
  ['its addressee', {}, ['eng-lead']],
  ['the author to whom it was passed', { objects_to: ['kickoff_manifest'] }, ['product-manager']],
  ['nobody after its answer', { points: [{ point: 1, answer: 'answered', text: '' }] }, []],
])('a point on the design is owed by %s', (_name, more, roles) => {
  const answers = [{ role: 'eng-lead', phase: 'propose', ...more } as councils.Answer];
  expect(ROLES.filter((role) => owedReviewItems([COMMENT], answers, { role, folder }).length > 0)).toEqual(
    roles,
  );
});

test.each([
  [{ kickoff_manifest: '{"criteria": [{"id": "C1", "text": "Tea"}], "assumptions": ["Hot"]}' }, []],
  [{ kickoff_manifest: '{"criteria": [{"id": "C1", "text": "Coffee"}]}' }, ['scaffold_plan', 'gate_tests']],
  [{ seminal_decision_record: 'New' }, ['gate_tests']],
])('the change %j affects %j', (change, kinds) => {
  const before = { kickoff_manifest: '{"criteria": [{"id": "C1", "text": "Tea"}]}' };
  expect(affectedKinds(before, { ...before, ...change })).toEqual(kinds);
});

test('a vote counts in any letter case, and a wrong one is named with its field', () => {
  const message =
    'So: {"Votes": [{"artifact": "Scaffold-Plan.yaml", "vote": "Yes",}, {"artifact": "gate_tests", "vote": "maybe"}]}';
  expect(readMemberAnswer(message).votes).toEqual([{ artifact: 'scaffold_plan', vote: 'yes', reason: '' }]);
  expect(memberMistakes(message)).toEqual([expect.stringMatching(/^`votes\[1\]\.vote`: .*"yes"\|"no"/)]);
});

test('an objection names its documents, and an invalid entry leaves the others', () => {
  const votes = [
    { artifact: 'gate_tests', vote: 'no', reason: 'Thin.' },
    { artifact: 'plan', vote: 'no' },
  ];
  const points = [{ point: 1, answer: 'answered', text: `\0${'x'.repeat(3_000)}` }, { point: 'two' }];
  const read = readMemberAnswer(`Done.\n\`\`\`json\n${JSON.stringify({ votes, points })}\n\`\`\``);
  expect(phaseAnswer('critique', read, [COMMENT])).toEqual({
    text: '- gate_tests: Thin.',
    has_objection: true,
    objects_to: ['gate_tests'],
    points: [{ point: 1, answer: 'answered', text: expect.stringMatching(/^x{1900}\n.*not shown/) }],
  });
});
