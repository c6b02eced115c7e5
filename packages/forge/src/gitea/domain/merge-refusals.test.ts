import { expect, test } from 'vitest';
import { readRefusal } from './merge-refusals.ts';

test('a merge that Gitea 28 keeps for code owners needs approvals', () => {
  expect(readRefusal('There are missing code owner reviews')).toMatchObject({ cause: 'approvals' });
});
