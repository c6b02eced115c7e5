import { type backbeat } from '@whoosh/contracts';
import { describe, expect, test } from 'vitest';
import { BEAT_MS, GRACE_MS, reportsOf, START_MS, WrittenStream } from '../../test/written-stream.ts';

/** Two valid windows, a forged marker within the third, then two more valid ones. */
function around(from: number, to: number, rest: Partial<backbeat.WindowClose>): WrittenStream {
  return new WrittenStream()
    .at(1)
    .claim('a', 1)
    .close(0, 3)
    .at(5)
    .claim('a', 5)
    .close(4, 7)
    .at(9)
    .mark(from, to, rest)
    .at(9.5)
    .claim('a', 9)
    .close(8, 11)
    .at(13)
    .claim('a', 13)
    .close(12, 15);
}

describe('a forged marker', () => {
  test.each<[string, number, number, Partial<backbeat.WindowClose>]>([
    ['far ahead', 2 ** 50, 2 ** 50 + 3, {}],
    ['of the window after the next', 12, 15, {}],
    ['of ten thousand beats', 8, 10_007, {}],
    ['without a tempo', 8, 9, { beat_ms: 0 }],
    ['of a tempo that no step leads to', 8, 9, { beat_ms: 100_000 }],
    ['of a tempo that there is not', 8, 9, { beat_ms: 1e-9 }],
    ['of a new life while this one goes on', 0, 3, { epoch: 2 }],
    ['of a life of the future', 0, 3, { epoch: START_MS + 10 * 86_400_000 }],
  ])('%s closes no window', (_, from, to, rest) => {
    const stream = around(from, to, rest);
    expect(reportsOf(stream).map((report) => [report.from_beat, report.agents_reporting])).toEqual([
      [0, 1],
      [4, 1],
      [8, 1],
      [12, 1],
    ]);
  });

  test('with an end long ago does not allow a next one far ahead', () => {
    const stream = around(8, 9, { elapsed_ms: 1e15 }).at(17).mark(16, 400);
    expect(reportsOf(stream.close(16, 19)).map((report) => report.to_beat)).toEqual([3, 7, 9, 11, 15, 19]);
  });

  test('before the first window cannot be beyond the age of the epoch', () => {
    const epoch = START_MS - 60_000;
    const stream = new WrittenStream()
      .at(1)
      .mark(2 ** 50, 2 ** 50 + 3, { epoch })
      .claim('a', 1)
      .close(0, 3, { epoch });
    expect(reportsOf(stream).map((report) => report.from_beat)).toEqual([0]);
  });
});

describe('a valid marker is accepted', () => {
  /** Windows with these lengths and tempos, one after another, each closed after its grace period. */
  function play(bars: readonly { beats: number; beatMs: number; latencyMs?: number }[]): WrittenStream {
    const stream = new WrittenStream();
    let endMs = START_MS;
    let from = 0;
    for (const { beats, beatMs, latencyMs = 0 } of bars) {
      endMs += beats * beatMs;
      stream.nowMs = endMs + GRACE_MS + latencyMs;
      stream.mark(from, from + beats - 1, { beat_ms: beatMs, elapsed_ms: GRACE_MS });
      from += beats;
    }
    return stream;
  }
  const bar = (beats: number, beatMs: number, latencyMs = 0) => ({ beats, beatMs, latencyMs });

  test.each([
    [
      'as the tempo rises by a tenth with every bar',
      Array.from({ length: 23 }, (_, i) => bar(4, 500 / 1.1 ** i)),
    ],
    ['as it falls', Array.from({ length: 30 }, (_, i) => bar(4, 500 / 0.9 ** i))],
    ['as it falls below one beat a minute', [bar(4, 120_000), bar(4, 150_000), bar(4, 200_000)]],
    [
      'as the bars grow shorter and longer',
      [bar(4, 500), bar(1, 500), bar(16, 500), bar(3, 500), bar(1, 500)],
    ],
    [
      'though the one before was under way for long',
      [bar(4, 500), bar(4, 500, 900), bar(4, 500), bar(4, 500)],
    ],
  ])('%s', (_, bars) => {
    expect(reportsOf(play(bars)).length).toBe(bars.length);
  });

  test('after hours without a closed window', () => {
    const stream = new WrittenStream()
      .close(0, 3)
      .at(20_000)
      .close(39_000, 39_003, { beat_ms: BEAT_MS / 2 });
    expect(reportsOf(stream).map((report) => report.from_beat)).toEqual([0, 39_000]);
  });

  test('when it follows one that was too early', () => {
    const stream = new WrittenStream().close(0, 3).at(5).mark(4, 7).mark(4, 7).at(8.3).mark(4, 7);
    expect(reportsOf(stream).map((report) => report.from_beat)).toEqual([0, 4]);
  });

  test('without its tempo while no grid is known, and its claims count', () => {
    const stream = new WrittenStream()
      .at(1)
      .claim('a', 1)
      .at(4.25)
      .mark(0, 3, { beat_ms: 0, elapsed_ms: 0 })
      .close(4, 7);
    expect(reportsOf(stream)).toMatchObject([{ from_beat: 0, agents_reporting: 1 }, { from_beat: 4 }]);
  });

  test('of a new epoch when the old one is overdue', () => {
    const stream = new WrittenStream().close(40, 43).at(60).mark(0, 3, { epoch: 2, elapsed_ms: GRACE_MS });
    expect(reportsOf(stream).map((report) => report.from_beat)).toEqual([40, 0]);
  });
});
