import { expect, test } from 'vitest';
import { withPromise } from './promised-beat.ts';
import { type ReceivedClaim } from './received-claim.ts';

const claim = (change: Partial<ReceivedClaim>): ReceivedClaim => ({
  beatIndex: 100,
  state: 'executing',
  taskId: 't',
  beatsLeft: 8,
  progress: null,
  at: 1_000,
  ...change,
});
const later = (change: Partial<ReceivedClaim>) => claim({ beatIndex: 107, beatsLeft: 6, ...change });

test.each<[string, ReceivedClaim, ReceivedClaim | null, number | null]>([
  ['the first promise gives the beat', claim({}), null, 108],
  ['a later, longer promise does not change it', later({}), withPromise(claim({}), null), 108],
  ['another task has its own promise', later({ taskId: 'u' }), withPromise(claim({}), null), 113],
  ['help has its own promise', later({ state: 'helping' }), withPromise(claim({}), null), 113],
  ['the promise stays without a new one', later({ beatsLeft: null }), withPromise(claim({}), null), 108],
  ['the first promise can come later', later({}), withPromise(claim({ beatsLeft: null }), null), 113],
  ['a result ends it', later({ state: 'completed' }), withPromise(claim({}), null), null],
  ['a pulse that begins again ends it', later({ beatIndex: 3 }), withPromise(claim({}), null), 9],
])('%s', (_name, received, before, dueBeat) => {
  expect(withPromise(received, before).dueBeat).toBe(dueBeat);
});
