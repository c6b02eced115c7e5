import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { CheckpointLog } from './checkpoint-log.ts';

const position = (sequence: number, marker: number, storedAtMs = 0) => ({ sequence, marker, storedAtMs });

describe('a checkpoint', () => {
  test('is not written if a newer one exists', () => {
    const log = new CheckpointLog(1_000);
    log.recordCheckpoint(position(120, 110));
    expect([100, 110, 111].map((marker) => log.isNewer(marker))).toEqual([false, false, true]);
  });

  test('is due after the interval, unless one is being written or not yet received', () => {
    const log = new CheckpointLog(1_000);
    log.recordCheckpoint(position(10, 9, 5_000));
    expect([5_999, 6_000].map((now) => log.isDue(now))).toEqual([false, true]);
    log.beginWriting();
    expect(log.isDue(6_000)).toBe(false);
    log.endWriting(20);
    expect(log.isDue(6_000)).toBe(false);
    log.recordCheckpoint(position(20, 18, 6_100));
    expect([7_000, 7_100].map((now) => log.isDue(now))).toEqual([false, true]);
    log.beginWriting();
    log.endWriting(undefined);
    expect(log.isDue(7_100)).toBe(true);
  });

  test('is forgotten when the stream has removed it', () => {
    const log = new CheckpointLog(1_000);
    log.beginWriting();
    log.endWriting(10);
    log.recordCheckpoint(position(10, 9, 5_000));
    log.forget();
    expect([log.last, log.purgeBefore, log.isNewer(1), log.isDue(5_001)]).toEqual([0, 0, true, true]);
  });
});

test('a reader that starts at the newest checkpoint finds all messages behind its marker', async () => {
  const write = fc.record({ writer: fc.nat(2), lag: fc.nat(40), late: fc.boolean() });
  await fc.assert(
    fc.property(fc.array(write, { maxLength: 40 }), (writes) => {
      const stream: ReturnType<typeof position>[] = [];
      const logs = [0, 1, 2].map(() => new CheckpointLog(0));
      let purgedBefore = 0;
      writes.forEach(({ writer, lag, late }, i) => {
        const log = logs[writer] as CheckpointLog;
        // An older state. Other replicas may have written checkpoints since.
        const marker = Math.max(1, 10 * i + 5 - lag);
        if (!late) for (const met of stream) log.recordCheckpoint(met);
        if (!log.isNewer(marker) || log.last !== (stream.at(-1)?.sequence ?? 0)) return;
        stream.push(position(10 * i + 9, marker));
        purgedBefore = Math.max(purgedBefore, log.purgeBefore);
        expect(purgedBefore).toBeLessThanOrEqual(stream.at(-1)?.marker ?? 0);
      });
      expect(stream.map(({ marker }) => marker)).toEqual(
        stream.map(({ marker }) => marker).toSorted((a, b) => a - b),
      );
    }),
  );
});
