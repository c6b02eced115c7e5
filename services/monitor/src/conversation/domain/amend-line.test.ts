import { expect, test } from 'vitest';
import { amendedBriefs } from './amend-line.ts';

test.each([
  ['Yes.\r\n@whoosh amend #7\r\n@Whoosh amend 9.', [7, 9]],
  ['> @whoosh amend #7', []],
  ['```\n@whoosh amend #7\n```', []],
  ['@ann amend #7', []],
  ['@whoosh amend #7 is what I will not say', []],
])('%j amends %j', (body, briefs) => {
  expect(amendedBriefs(body, ['whoosh'])).toEqual(briefs);
});
