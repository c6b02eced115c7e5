import { expect, test } from 'vitest';
import { shouldBeDraft } from './draft.ts';

const READY = { isDraft: false, hasNewResult: false, needsPerson: false, checks: 'success' } as const;
const DRAFT = { ...READY, isDraft: true } as const;

test.each([
  { name: 'a draft whose checks have passed', facts: DRAFT, is: false },
  { name: 'a draft without checks', facts: { ...DRAFT, checks: 'none' }, is: false },
  { name: 'a draft whose checks run', facts: { ...DRAFT, checks: 'pending' }, is: true },
  { name: 'a ready one whose checks run', facts: { ...READY, checks: 'pending' }, is: false },
  { name: 'a ready one whose checks fail', facts: { ...READY, checks: 'failure' }, is: true },
  { name: 'a draft with a problem', facts: { ...DRAFT, needsPerson: true }, is: true },
  {
    name: 'a new result with a problem',
    facts: { ...READY, needsPerson: true, hasNewResult: true },
    is: true,
  },
  {
    name: 'one with a problem that a person has made ready',
    facts: { ...READY, needsPerson: true },
    is: false,
  },
] as const)('$name should be a draft: $is', ({ facts, is }) => {
  expect(shouldBeDraft(facts)).toBe(is);
});
