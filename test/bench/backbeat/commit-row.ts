import { fileURLToPath } from 'node:url';
import { until } from '@whoosh/testkit';
import { percentile, type Row, scaled, withCommas } from '../row.ts';
import { finishedProgram } from './finished-program.ts';
import { RaftGroup } from './raft-group.ts';

const SYNC_LOOP = fileURLToPath(new URL('sync-loop.ts', import.meta.url));
const NODES = 3;
const SINGLE = 2_000;
const BATCHED = 200_000;
/** Number of parallel callers. Each waits for the commit of its entry before it proposes the next. */
const OUTSTANDING = 2_000;
const ENTRY_BYTES = 100;
const SYNCS = 1_000;
const AIM_FACTOR = 2;
const AIM_MORE_MS = 2;
const AIM_PER_SECOND = 20_000;
const MEASURE_TIMEOUT_MS = 180_000;

interface Disk {
  readonly syncMs: readonly number[];
  readonly perSecond: number;
}

/** Number of programs that append to a file and flush it at the same time. */
async function appendAndSync(programs: number): Promise<readonly Disk[]> {
  const args = [SYNC_LOOP, String(scaled(SYNCS, 10))];
  const printed = await Promise.all(
    Array.from({ length: programs }, () => finishedProgram(process.execPath, args)),
  );
  return printed.map(([line = '']) => JSON.parse(line) as Disk);
}

async function commits() {
  await using group = await RaftGroup.start(NODES, {
    work: 'measured',
    entryBytes: ENTRY_BYTES,
    single: scaled(SINGLE, 10),
    batched: { entries: scaled(BATCHED, OUTSTANDING), outstanding: OUTSTANDING },
  });
  const measured = await until(() => group.measured, {
    timeoutMs: MEASURE_TIMEOUT_MS,
    everyMs: 50,
    describe: () => `the measured commits: ${group.recentOutput}`,
  });
  return { ...measured, interrupted: group.interrupted };
}

export const raftCommit: Row = {
  name: 'B11',
  subject: 'raft',
  method: `${NODES} processes commit entries of ${ENTRY_BYTES} bytes to one disk: one after another, and for ${withCommas(OUTSTANDING)} callers at once. The baseline appends to a file and calls \`fdatasync\`.`,
  async measure() {
    const before = [await appendAndSync(1), await appendAndSync(NODES)] as const;
    const { singleMs, entriesPerSecond, interrupted } = await commits();
    const after = [await appendAndSync(1), await appendAndSync(NODES)] as const;
    const alone = [...before[0], ...after[0]];
    const syncMs = alone.flatMap((disk) => disk.syncMs);
    const sharedMs = [...before[1], ...after[1]].flatMap((disk) => disk.syncMs);
    const limitMs = AIM_FACTOR * percentile(syncMs, 0.95) + AIM_MORE_MS;
    const isFast = percentile(singleMs, 0.95) <= limitMs;
    return {
      lines: [
        {
          what: 'one commit, p95',
          figure: percentile(singleMs, 0.95),
          unit: 'ms',
          baseline: { what: 'fdatasync', figure: percentile(syncMs, 0.95) },
          aim: { words: `at most ${AIM_FACTOR} × the baseline + ${AIM_MORE_MS} ms`, isMet: isFast },
        },
        {
          what: 'commits of many callers',
          figure: entriesPerSecond,
          unit: 'per s',
          aim: { min: AIM_PER_SECOND },
        },
      ],
      figures: {
        commits: singleMs.length,
        commit_p50_ms: percentile(singleMs, 0.5),
        commit_p95_ms: percentile(singleMs, 0.95),
        limit_p95_ms: Math.round(limitMs * 10) / 10,
        batched_per_s: Math.round(entriesPerSecond),
        measurements_interrupted: interrupted,
      },
      baseline: {
        fdatasync_p50_ms: percentile(syncMs, 0.5),
        fdatasync_p95_ms: percentile(syncMs, 0.95),
        per_s: Math.round(alone.reduce((sum, disk) => sum + disk.perSecond, 0) / alone.length),
        [`${NODES}_at_once_p50_ms`]: percentile(sharedMs, 0.5),
        [`${NODES}_at_once_p95_ms`]: percentile(sharedMs, 0.95),
      },
    };
  },
};
