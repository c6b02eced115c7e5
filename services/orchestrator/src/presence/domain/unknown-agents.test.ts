import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type ReceivedClaim } from '../../agents/domain/received-claim.ts';
import { LOOKUP_INTERVAL_MS, UnknownAgents } from './unknown-agents.ts';

const said = (at: number): ReceivedClaim => ({
  beatIndex: 1,
  state: 'idle',
  taskId: null,
  beatsLeft: null,
  progress: null,
  at,
});

describe('an unknown agent', () => {
  test('is looked up at once, and again after the interval', () => {
    const unknown = new UnknownAgents(10);
    unknown.receive('a', said(0));
    expect(unknown.dueForLookup(0, 5)).toEqual(['a']);
    unknown.markLookedUp(['a'], 0);
    unknown.receive('a', said(1));
    expect(unknown.dueForLookup(LOOKUP_INTERVAL_MS - 1, 5)).toEqual([]);
    expect(unknown.dueForLookup(LOOKUP_INTERVAL_MS, 5)).toEqual(['a']);
    expect(unknown.lastClaim('a')).toEqual(said(1));
  });

  test('stays due when the lookup failed', () => {
    const unknown = new UnknownAgents(10);
    for (const id of ['a', 'b', 'c']) unknown.receive(id, said(0));
    expect(unknown.dueForLookup(0, 2)).toEqual(['a', 'b']);
    expect(unknown.dueForLookup(1, 2)).toEqual(['a', 'b']);
  });

  test('is dropped when it sent no claim between two lookups', () => {
    const unknown = new UnknownAgents(10);
    for (const id of ['silent', 'speaks']) unknown.receive(id, said(0));
    unknown.markLookedUp(unknown.dueForLookup(1, 5), 1);
    expect(unknown.size).toBe(2);
    unknown.receive('speaks', said(2));
    unknown.markLookedUp(unknown.dueForLookup(9_000, 5), 9_000);
    expect(unknown.lastClaim('silent')).toBeUndefined();
    expect(unknown.lastClaim('speaks')).toEqual(said(2));
  });

  test('is due again after the clock was set back', () => {
    const unknown = new UnknownAgents(10);
    unknown.receive('a', said(9_000_000));
    unknown.markLookedUp(['a'], 9_000_000);
    unknown.receive('a', said(1));
    expect(unknown.dueForLookup(1, 5)).toEqual(['a']);
  });

  test('is no longer due after it was deleted', () => {
    const unknown = new UnknownAgents(10);
    unknown.receive('a', said(0));
    unknown.delete('a');
    unknown.markLookedUp(['a'], 0);
    expect(unknown.size).toBe(0);
  });

  test('beyond the limit is kept when there is room again', () => {
    const unknown = new UnknownAgents(1);
    unknown.receive('a', said(0));
    unknown.receive('b', said(0));
    expect(unknown.dueForLookup(0, 5)).toEqual(['a']);
    unknown.delete('a');
    unknown.receive('b', said(1));
    expect(unknown.dueForLookup(1, 5)).toEqual(['b']);
  });
});

test('each agent that keeps sending claims is looked up, however many others there are', async () => {
  const schedule = fc.record({
    early: fc.integer({ min: 0, max: 60 }),
    newEachRound: fc.integer({ min: 0, max: 3 }),
    turns: fc.integer({ min: 4, max: 8 }),
    roundMs: fc.integer({ min: 100, max: 20_000 }),
  });
  await fc.assert(
    fc.property(schedule, ({ early, newEachRound, turns, roundMs }) => {
      const unknown = new UnknownAgents(10_000);
      const speaking = new Set(Array.from({ length: early }, (_, i) => `early ${i}`));
      const speak = (now: number) => {
        for (const id of speaking) unknown.receive(id, said(now));
      };
      speak(0);
      const roundsMax = Math.floor(early / turns) + 1;
      let round = 0;
      let due: string[] = [];
      // It comes last, and every round new ones come behind it.
      speaking.add('last');
      while (!due.includes('last')) {
        expect(round).toBeLessThan(roundsMax);
        const now = round * roundMs;
        speak(now);
        due = unknown.dueForLookup(now, turns);
        expect(due.length).toBeLessThanOrEqual(turns);
        unknown.markLookedUp(due, now);
        round += 1;
        for (let i = 0; i < newEachRound; i += 1) speaking.add(`new ${round} ${i}`);
      }
      // And again: those before it in the line have had theirs since.
      const before = unknown.size;
      const again = round * roundMs + LOOKUP_INTERVAL_MS;
      due = [];
      for (let turn = 0; !due.includes('last'); turn += 1) {
        expect(turn).toBeLessThan(Math.ceil(before / turns));
        const now = again + turn * roundMs;
        speak(now);
        due = unknown.dueForLookup(now, turns);
        unknown.markLookedUp(due, now);
      }
    }),
  );
});
