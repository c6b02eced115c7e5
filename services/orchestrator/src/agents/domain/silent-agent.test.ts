import { expect, test } from 'vitest';
import { type Agent } from './agent.ts';
import { isSilent } from './silent-agent.ts';

const claim = (beatsLeft: number | null) =>
  ({ beatIndex: 1, state: 'executing', taskId: 't', beatsLeft, progress: null, at: 0 }) as const;
const agent = (status: Agent['status'], beatsLeft: number | null = null) => ({
  status,
  lastSeen: 0,
  lastClaim: claim(beatsLeft),
  createdAt: 0,
});

test.each([
  ['online, however long ago it was seen', agent('online'), 1e9, false],
  ['offline before the limit, after it signed off', agent('offline'), 44_999, false],
  ['offline at the limit', agent('offline'), 45_000, true],
  ['offline within its promise', agent('offline', 60), 119_999, false],
  ['offline after its promise', agent('offline', 60), 120_000, true],
  ['offline with a promise without end', agent('offline', 1_000), 128_000, true],
])('an agent is %s', (_name, of, now, expected) => {
  expect(isSilent(of, 2_000, now)).toBe(expected);
});

test('without a beat only the seconds of the limit count', () => {
  expect(isSilent(agent('offline', 60), undefined, 45_000)).toBe(true);
});
