import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type ReceivedBeat, ReceivedGrid, readBeat } from './received-grid.ts';

const AT = 1_000_000;
const EPOCH = 7;
const BEAT_MS = 500;
const DELAY_MS = 1;
const beat = (index: number, rest: Partial<ReceivedBeat> = {}): ReceivedBeat => ({
  epoch: EPOCH,
  term: 1,
  index,
  tempoBpm: 120,
  at: AT + index * BEAT_MS,
  ...rest,
});
const sentMs = (index: number): number => index * BEAT_MS;
const OFFSET_MS = DELAY_MS - AT;

/** A grid after this many punctual beats. */
function heard(count: number): ReceivedGrid {
  const grid = new ReceivedGrid();
  for (let index = 0; index < count; index += 1) grid.receive(beat(index), sentMs(index) + DELAY_MS, EPOCH);
  return grid;
}

test('returns the distance between grid and clock', () => {
  expect(heard(40).offsetMs(EPOCH)).toBeCloseTo(OFFSET_MS, 1);
  expect(heard(40).offsetMs(8)).toBeUndefined();
});

describe('a new leader continues the received grid after a wrong frame', () => {
  test.each([
    { name: 'a copy', stray: beat(39), reason: 'seen' },
    { name: 'a forged epoch', stray: beat(40, { epoch: 2 ** 50 }), reason: 'implausible' },
    { name: 'an old epoch', stray: beat(40, { epoch: 6 }), reason: 'old_epoch' },
    { name: 'an old term', stray: beat(40, { term: 0 }), reason: 'old_term' },
    { name: 'a forged index', stray: beat(2 ** 50), reason: 'implausible' },
    { name: 'a forged tempo', stray: beat(40, { tempoBpm: 0.1 }), reason: 'implausible' },
  ])('$name', ({ stray, reason }) => {
    const grid = heard(40);
    expect(grid.receive(stray, sentMs(39) + 200, EPOCH)).toEqual({ counts: false, reason });
    expect(grid.last).toMatchObject({ epoch: EPOCH, index: 39 });
    expect(grid.offsetMs(EPOCH)).toBeCloseTo(OFFSET_MS, 1);
    expect(grid.receive(beat(40), sentMs(40) + DELAY_MS, EPOCH)).toMatchObject({ counts: true });
  });

  test('ignores another cluster with the same name, even if its frames came first', () => {
    const grid = new ReceivedGrid();
    for (let index = 0; index < 20; index += 1) {
      grid.receive(beat(index, { epoch: 99, at: AT * 5 }), sentMs(index) + 50, undefined);
    }
    for (let index = 20; index < 40; index += 1) {
      grid.receive(beat(index, { epoch: 99, at: AT * 5 }), sentMs(index) - 50, EPOCH);
      expect(grid.receive(beat(index), sentMs(index) + DELAY_MS, EPOCH)).toMatchObject({ counts: true });
    }
    expect(grid.offsetMs(EPOCH)).toBeCloseTo(OFFSET_MS, 1);
  });
});

test.each([3, 8, 40, 400])(
  'accepts the next beat with the same grid after a pause of five seconds after %d beats',
  (count) => {
    const grid = heard(count);
    const back = sentMs(count + 10) - 40;
    for (let index = count; index < count + 10; index += 1) {
      expect(grid.receive(beat(index), back, EPOCH)).toMatchObject({ counts: true });
    }
    expect(grid.last?.index).toBe(count + 9);
    expect(grid.offsetMs(EPOCH)).toBeCloseTo(OFFSET_MS, 1);
    const next = grid.receive(beat(count + 10), sentMs(count + 10) + DELAY_MS, EPOCH);
    expect(next).toEqual({ counts: true, driftMs: expect.closeTo(0, 1) });
  },
);

test('rejects no true frame and keeps the grid after any pauses', async () => {
  const pause = fc.record({ from: fc.nat(60_000), forMs: fc.nat(20_000) });
  await fc.assert(
    fc.property(
      fc.array(pause, { maxLength: 6 }),
      fc.constantFrom(37, 120, 500, 1_000),
      (pauses, tempoBpm) => {
        const beatMs = 60_000 / tempoBpm;
        const grid = new ReceivedGrid();
        // The first frames are punctual, because nothing else defines the grid.
        const running = (ms: number): number =>
          pauses
            .map(({ from, forMs }) => ({ from: from + 4 * beatMs, forMs }))
            .toSorted((left, right) => left.from - right.from)
            .reduce((at, { from, forMs }) => (at >= from && at < from + forMs ? from + forMs : at), ms);
        for (let index = 0; index * beatMs < 120_000; index += 1) {
          const frame = beat(index, { tempoBpm, at: AT + index * beatMs });
          expect(grid.receive(frame, running(index * beatMs + DELAY_MS), EPOCH)).toMatchObject({
            counts: true,
          });
          expect(Math.abs((grid.offsetMs(EPOCH) ?? 0) - OFFSET_MS)).toBeLessThan(beatMs / 4);
        }
        expect(Math.abs((grid.offsetMs(EPOCH) ?? 0) - OFFSET_MS)).toBeLessThan(beatMs / 100);
      },
    ),
    { numRuns: 60 },
  );
});

test('follows the others again after three beats when its host slept', () => {
  const grid = heard(40);
  const sleptMs = 3_600_000;
  const indexes = Array.from({ length: 6 }, (_, at) => 40 + sleptMs / BEAT_MS + at);
  const verdicts = indexes.map((index) =>
    grid.receive(beat(index), sentMs(index) - sleptMs + DELAY_MS, EPOCH),
  );
  expect(verdicts.slice(2).every(({ counts }) => counts)).toBe(true);
  expect(grid.last?.index).toBe(indexes.at(-1));
  expect(grid.offsetMs(EPOCH)).toBeCloseTo(OFFSET_MS - sleptMs, 1);
});

test('follows the others after three beats when the tempo doubled while it was disconnected', () => {
  const grid = heard(40);
  const fast = { tempoBpm: 240 };
  const receivedMs = (at: number): number => sentMs(300) + at * 250 + DELAY_MS;
  const verdicts = [0, 1, 2, 3].map((at) =>
    grid.receive(beat(400 + at, { ...fast, at: AT + sentMs(300) + at * 250 }), receivedMs(at), EPOCH),
  );
  expect(verdicts.slice(2).every(({ counts }) => counts)).toBe(true);
  expect(grid.offsetMs(EPOCH)).toBeCloseTo(OFFSET_MS, 1);
});

test('moves the grid after three beats when the network becomes slower', () => {
  const grid = heard(40);
  for (let index = 40; index < 43; index += 1) grid.receive(beat(index), sentMs(index) + 200, EPOCH);
  expect(grid.offsetMs(EPOCH)).toBeCloseTo(200 - AT, 1);
});

test('takes only the index of a single late frame, not its time', () => {
  const grid = heard(5);
  expect(grid.receive(beat(5), sentMs(5) + 300, EPOCH)).toEqual({
    counts: true,
    driftMs: expect.closeTo(299, 1),
  });
  expect(grid.last?.index).toBe(5);
  expect(grid.offsetMs(EPOCH)).toBeCloseTo(OFFSET_MS, 1);
});

describe('rejects a message that is no frame', () => {
  const metadata = { epoch: EPOCH, term: 1, at: AT };
  const frame = { cluster_id: 'c', beat_index: 3, tempo_bpm: 120, metadata };
  test.each([
    ['a frame', frame, { index: 3 }],
    ['another cluster', { ...frame, cluster_id: 'd' }, 'foreign'],
    ['no cluster', { ...frame, cluster_id: undefined }, 'malformed'],
    ['an index below zero', { ...frame, beat_index: -1 }, 'malformed'],
    ['half an index', { ...frame, beat_index: 0.5 }, 'malformed'],
    ['an index beyond what numbers hold', { ...frame, beat_index: 2 ** 60 }, 'malformed'],
    ['no tempo', { ...frame, tempo_bpm: 0 }, 'malformed'],
    ['a tempo beyond the limits', { ...frame, tempo_bpm: 1e9 }, 'malformed'],
    ['a word for a number', { ...frame, tempo_bpm: '120' }, 'malformed'],
    ['no metadata', { ...frame, metadata: undefined }, 'malformed'],
    ['nothing', null, 'malformed'],
  ])('%s', (_, content, read) => {
    const beat = readBeat(JSON.stringify(content), 'c');
    if (typeof read === 'string') expect(beat).toBe(read);
    else expect(beat).toMatchObject(read);
  });
});
