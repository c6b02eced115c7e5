import { expect, test } from 'vitest';
import { hasConflict } from './merge-texts.ts';

/** One letter per line. */
const file = (letters: string) => Buffer.from(letters.replaceAll(/./g, '$&\n'));

// The results are those of `git merge-file`.
test.each([
  { name: 'the same line', ours: 'aXcde', theirs: 'aYcde', conflict: true },
  { name: 'adjacent lines', ours: 'aXcde', theirs: 'abYde', conflict: true },
  { name: 'lines with one between them', ours: 'aXcde', theirs: 'abcYe', conflict: false },
  { name: 'the same change', ours: 'aXcde', theirs: 'aXcdY', conflict: false },
  { name: 'two additions at the end', ours: 'abcdeX', theirs: 'abcdeY', conflict: true },
  { name: 'additions at both ends', ours: 'Xabcde', theirs: 'abcdeY', conflict: false },
  { name: 'a change of a deleted line', ours: 'ae', theirs: 'abXde', conflict: true },
  { name: 'a binary file', ours: '\0bcde', theirs: 'abcdY', conflict: true },
])('$name: $conflict', ({ ours, theirs, conflict }) => {
  expect(hasConflict(file('abcde'), file(ours), file(theirs))).toBe(conflict);
});

test('a rewrite of a large file is too much to tell', () => {
  expect(hasConflict(file('a'.repeat(900)), file('b'.repeat(900)), file('a'))).toBeUndefined();
});
