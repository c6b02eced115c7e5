import { expect, test } from 'vitest';
import { programProblem } from './program-problem.ts';

test.each([
  ['accepts an installed program', ['node', '--acp'], undefined],
  ['ignores a placeholder', ['{node}'], undefined],
  ['names a missing program, and how to install it', ['gemini'], /gemini.*Install it: npm/],
])('%s', (_name, command, expected) => {
  const problem = programProblem({ command }, (program) => program === 'node');
  if (expected === undefined) expect(problem).toBeUndefined();
  else expect(problem).toMatch(expected);
});
