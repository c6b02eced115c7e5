import { expect, test } from 'vitest';
import { AUTHORS } from './documents.ts';
import { phaseAnswer, readMemberAnswer } from './member-answer.ts';
import { type AnsweredReviewItem, isConcerned, owedReviewItems } from './review-items.ts';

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
const answers = [{ role: 'eng-lead', answer: 'changed', text: '' }] as const;
const onSteps = { ...COMMENT, kind: 'line_comment', path: `${folder}/scaffold-plan.yaml` } as const;
const ROLES = [...AUTHORS.keys()];

test.each([
  ['a comment', { ...COMMENT, answers }, {}, ROLES],
  ['an answered comment on the steps', { ...onSteps, answers }, {}, ['eng-lead']],
  [
    'the same after new decisions',
    { ...onSteps, answers },
    { seminal_decision_record: 'new' },
    ['eng-lead', 'qa-lead'],
  ],
  ['a failed step', { ...COMMENT, kind: 'failed_step' as const }, {}, ['eng-lead', 'qa-lead']],
])('%s concerns some authors', (_name, point, newest, roles) => {
  expect(ROLES.filter((role) => isConcerned(role, [point], { folder, present: {}, newest }))).toEqual(roles);
});

test.each([
  ['propose', COMMENT, ['qa-lead']],
  ['propose', onSteps, ['eng-lead', 'qa-lead']],
  ['critique', COMMENT, ['product-manager']],
  ['revise', { ...COMMENT, answers }, []],
] as const)('in %s, a point without an answer is owed', (phase, point, roles) => {
  expect(ROLES.filter((role) => owedReviewItems([point], { role, phase, folder }).length > 0)).toEqual(roles);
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
