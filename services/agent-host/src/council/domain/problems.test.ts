import { writeGateTests } from '@whoosh/repository-rules/plans';
import { expect, test } from 'vitest';
import { doubtsAboutForm, findProblems } from './problems.ts';

const folder = 'docs/kickoff/7-tea';
const TESTS = `${folder}/acceptance`;
const manifest = '{"criteria": [{"id": "C1", "text": "Tea"}]}';
const stepsOf = (...ids: string[]) =>
  JSON.stringify({ steps: ids.map((id) => ({ id, title: id, description: id, criteria: ['C1'] })) });

test.each([
  [`sh "./${TESTS}/a.sh" --data=${TESTS}/data`, undefined],
  [`pytest ${TESTS}/a.sh::one ${TESTS}/*.py ${TESTS}/`, undefined],
  [`cd ${folder} && sh acceptance/a.sh`, undefined],
  [`sh ${TESTS}/b.sh`, 'no such file'],
  ['sh acceptance/a.sh', 'in the root of the repository'],
  [`./${TESTS}/a.sh`, 'executable bit'],
])('the command %s has the problem: %s', (run, text) => {
  const gates = writeGateTests([{ criterion: 'C1', run }], { 'a.sh': '', 'data/x': '' });
  const problems = findProblems(
    { kickoff_manifest: manifest, gate_tests: gates },
    { folder, present: {}, steps: [] },
  );
  expect(problems).toEqual(text ? [{ kind: 'gate_tests', text: expect.stringContaining(text) }] : []);
});

test('an author learns that its free text leaves the criteria without steps and tests', () => {
  const text = { scaffold_plan: 'plan:\n  steps: []\n', gate_tests: 'acceptance_tests: []\n' };
  const kinds = ['scaffold_plan', 'gate_tests'] as const;
  const doubted = (documents: object, own: readonly (typeof kinds)[number][] = kinds) =>
    doubtsAboutForm({ kickoff_manifest: manifest, ...text, ...documents }, own).map(({ kind }) => kind);
  expect(doubted({})).toEqual(kinds);
  expect(doubted({}, ['gate_tests'])).toEqual(['gate_tests']);
  expect(doubted({ scaffold_plan: stepsOf('a'), gate_tests: writeGateTests([]) })).toEqual([]);
  expect(doubted({ scaffold_plan: '## Steps\n1. Brew\n', gate_tests: 'Feature: Tea\n' })).toEqual([]);
  expect(doubted({ kickoff_manifest: '{"requirements": ["Tea"]}' })).toEqual([]);
});

test('an amendment keeps merged steps, but no failed step and no gap', () => {
  const steps = [
    { id: 'a', title: '', status: 'merged', reason: null } as const,
    { id: 'b', title: '', status: 'failed', reason: null } as const,
    { id: 'gap-1-1', title: '', status: 'merged', reason: null } as const,
  ];
  const context = { folder, present: { scaffold_plan: stepsOf('a', 'b') }, steps };
  expect(findProblems({ kickoff_manifest: manifest, scaffold_plan: stepsOf('c') }, context)).toEqual([
    { kind: 'scaffold_plan', text: expect.stringContaining('The step a is merged') },
  ]);
});
