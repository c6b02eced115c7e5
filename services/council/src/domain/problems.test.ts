import { expect, test } from 'vitest';
import { PROBLEMS_MAX, problemsOf } from './problems.ts';

const step = { id: 'a', title: 'A', description: 'All.' };

test('documents in the forms of outside agents have no problems', () => {
  const problems = problemsOf({
    kickoff_manifest: '# Manifest\n\nAcceptance criteria:\n\n1. It parses: all files\n* quickly',
    scaffold_plan: '## Steps\n\n1. Write the parser',
    gate_tests: 'Feature: parser',
  });
  expect(Object.values(problems).flat()).toEqual([]);
});

test('many problems are counted, and not listed', () => {
  const criteria = Array.from({ length: PROBLEMS_MAX + 2 }, (_, at) => ({ id: `C${at}`, text: 'Works.' }));
  const documents = {
    kickoff_manifest: JSON.stringify({ criteria }),
    scaffold_plan: JSON.stringify({ steps: [step] }),
  };
  expect(problemsOf(documents).scaffold_plan?.slice(PROBLEMS_MAX)).toEqual(['Further problems: 2.']);
});

test.for([
  { name: 'a key with NUL and half a character', plan: JSON.stringify({ steps: [step], '\0\ud800': 1 }) },
  { name: 'a very long key', plan: JSON.stringify({ steps: [step], ['k'.repeat(9_000)]: 1 }) },
  { name: 'very deep lists', plan: `steps: ${'['.repeat(20_000)}` },
])('a plan with $name has short problems that the database can store', ({ plan }) => {
  const problems = problemsOf({ scaffold_plan: plan }).scaffold_plan ?? [];
  expect(problems).not.toEqual([]);
  expect(problems.filter((text) => text.length > 500 || text.includes('\0') || !text.isWellFormed())).toEqual(
    [],
  );
});
