import { expect, test } from 'vitest';
import { bareTitle, DraftPrefixes } from './drafts.ts';

test.each(['Add retry', 'WIP: Add retry'])('the draft "%s" gets one prefix', (title) => {
  expect(new DraftPrefixes().mark(title)).toBe('WIP: Add retry');
});

test.each([
  { title: '[WIP] wip: Add retry', isDraft: false, bare: 'Add retry' },
  { title: 'Wipe the cache', isDraft: false, bare: 'Wipe the cache' },
  { title: 'WIP: fix: Add retry', isDraft: true, bare: 'fix: Add retry' },
  { title: 'fix: Add retry', isDraft: false, bare: 'fix: Add retry' },
  { title: '[Entwurf] fix: Add retry', isDraft: true, bare: 'fix: Add retry' },
  { title: 'WIP:', isDraft: true, bare: 'WIP:' },
])('"$title" (draft: $isDraft) is "$bare" without its prefix', ({ title, isDraft, bare }) => {
  expect(bareTitle(title, isDraft)).toBe(bare);
});

test('a prefix that works stays until the server refuses it', () => {
  const prefixes = new DraftPrefixes();
  prefixes.observe('WIP: One', true);
  prefixes.observe('[WIP] Two', true);
  prefixes.observe('An ordinary title', false);
  expect(prefixes.mark('a')).toBe('WIP: a');
  prefixes.observe('WIP: One', false);
  prefixes.observe('Entwurf: Three', true);
  expect(prefixes.mark('a')).toBe('Entwurf: a');
});
