import { type untested } from '@whoosh/contracts';

export const PENDING: untested.Search = { mode: 'show', state: 'pending' };
export const FOUND: untested.UntestedChanges = {
  needed: 1,
  not_needed: 1,
  unknown: 0,
  not_tried: 0,
  places: [{ path: 'cart.js', line: 2, end_line: 2, kind: 'branch', code: 'if (a || b)' }],
};
export const FINISHED: untested.Search = { mode: 'show', state: 'finished', found: FOUND };
