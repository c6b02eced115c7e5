import { expect, test } from 'vitest';
import { readExecutorAnswer } from './answer.ts';
import { describeWrongTest } from './wrong-test.ts';

const tests = ['C1', 'C2'].map((criterion) => ({ criterion, run: 'true' }));
const STEP = {
  task: {
    takes_wrong_tests: true,
    project: { own_criteria: ['C1'], acceptance: { folder: '', tests, required: [] } },
  },
  guards: [{ brief: 7, folder: 'docs/kickoff/7-a', decisions: '', has_tests: true }],
  paths: { protected: [], allowed: [] },
};
const answer = (fields: object) =>
  readExecutorAnswer(JSON.stringify({ outcome: 'wrong_test', summary: 'Why.', ...fields }))!;

test.each([
  [{ criteria: ['C2', 'C9'] }, { wrong_tests: ['C2'] }],
  [{ criteria: 'acceptance/C2.sh' }, { wrong_tests: ['C2'] }],
  [{ outcome: 'question', allow: ['docs/kickoff/9-b/acceptance/C2.sh'] }, { wrong_tests: ['C2'] }],
  [
    { outcome: 'question', allow: ['docs/kickoff/7-a/x.sh'] },
    { summary: expect.stringContaining('amend #7') },
  ],
  [{}, { wrong_tests: ['C1'] }],
  [{ outcome: 'done', criteria: ['C2'] }, {}],
  [{ criteria: ['#7 C2'] }, { summary: expect.stringContaining('\n@whoosh amend #7\n') }],
])('in a step, the result %j has its recipient', (fields, expected) => {
  expect(describeWrongTest(answer(fields), STEP)).toEqual(expected);
});

test('a monitor of an earlier release gets an ordinary question', () => {
  expect(describeWrongTest(answer({}), { ...STEP, task: { project: STEP.task.project } })).toEqual({});
});

test('no line is offered for a protected test', () => {
  const { summary } = describeWrongTest(answer({}), {
    ...STEP,
    task: {},
    paths: { protected: ['docs/'], allowed: [] },
  });
  expect(summary).toContain('edit it yourself');
});
