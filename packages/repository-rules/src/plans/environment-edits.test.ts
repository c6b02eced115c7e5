import { expect, test } from 'vitest';
import { findForbiddenEdits } from './environment-edits.ts';

const BEFORE = '# Our rules\nreview: risky # saves money\nchecks:\n  - old # slow\n';
const AFTER = '# Our rules\nreview: risky # saves money\nchecks: [new]\nsetup: mkdir data\n';

test.each([
  ['a first file', undefined, 'checks: [new]\nenv: {A: b}', []],
  ['another environment', BEFORE, AFTER, []],
  ['text from a web page', 'checks:\u00A0[old] # our\u00A0suite\n', 'checks: [new]\n', []],
  ['new secrets', BEFORE, `${AFTER}secrets: [TOKEN]`, ['`secrets`']],
  ['new rights', undefined, 'merge: approved\npaths: {allowed: [x]}', ['`paths`', '`merge`']],
  ['a replaced file', BEFORE, 'checks: [new]', ['`review`', '# Our rules', '# saves money']],
  ['an invalid file', BEFORE, 'check: [new]', ['is invalid']],
])('%s has only the expected problems', (_name, before, after, parts) => {
  expect(findForbiddenEdits(before, after)).toEqual(
    parts.map((part): unknown => expect.stringContaining(part)),
  );
});
