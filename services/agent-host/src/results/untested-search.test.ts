import { expect, test } from 'vitest';
import { firstSearch } from './untested-search.ts';

test('a commit gets no search when it is off, has nothing to try, or fails a check', () => {
  expect(firstSearch('off', 'needs_runs', [])).toBeUndefined();
  expect(firstSearch('show', undefined, [])).toBeUndefined();
  expect(firstSearch('show', 'needs_runs', [{ status: 'failed' }])).toBeUndefined();
});

test('a search needs a run only when the proof has not answered', () => {
  const found = { needed: 1, not_needed: 0, unknown: 0, not_tried: 0, places: [] };
  expect(firstSearch('show', found, [])).toEqual({ mode: 'show', state: 'finished', found });
  expect(firstSearch('fix', 'needs_runs', [{ status: 'passed' }])).toEqual({ mode: 'fix', state: 'pending' });
});
