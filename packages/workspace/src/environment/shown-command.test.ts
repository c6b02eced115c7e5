import { expect, test } from 'vitest';
import { endOfOutput } from './domain/end-of-output.ts';
import { resultOf, withCause, withNotes } from './shown-command.ts';

const REFUSAL = 'WHOOSH agents may not connect to packages.example.com:443.';

test('a refusal that a program has only quoted in a warning reaches the excerpt', () => {
  const output = `WARNING: Retrying ${'(connect=None) '.repeat(40)}403 ${REFUSAL}'))\nERROR: No matching distribution found`;
  expect(endOfOutput(withNotes(resultOf(1, output), [REFUSAL]).output)).toContain(REFUSAL);
});

test('a note is added once', () => {
  const once = withNotes(resultOf(1, 'failed'), [REFUSAL]);
  expect(withNotes(once, [REFUSAL])).toEqual(once);
});

test('the cause of a failed step keeps the refusals', () => {
  expect(withCause({ ...resultOf(1, 'download failed'), refusals: [REFUSAL] }).output).toContain(REFUSAL);
});
