import { setTimeout as delay } from 'node:timers/promises';
import { Random } from '@whoosh/stdx';
import { type RaftTiming } from 'raft-ts/node';
import { type Figures, IS_SHORT, type Line, median, percentile, type Row, scaled } from '../row.ts';
import { monotonicMs } from './monotonic-ms.ts';
import { RaftGroup } from './raft-group.ts';

const SIZES = IS_SHORT ? [3] : [3, 5];
const KILLS = scaled(100);
const KILLS_OF_BASELINE = scaled(10);
const AIM_MS = 50;
const AIM_RATIO = 1 / 25;
const ENTRY_BYTES = 100;
/** The kill happens at a random moment between two heartbeats. */
const PAUSE_MS_MAX = 60;

/** Heartbeat 100 ms, election timeout 1,000 to 2,000 ms, and closed connections are ignored. */
const ETCD_TIMING: RaftTiming = { tickMs: 100, heartbeatTicks: 1, electionTicks: 10, hintStepMs: 0 };

interface Kill {
  /** Time from SIGKILL to the commit of the next leader's first entry. */
  readonly commitMs: number;
  /**
   * Time until another node saw the connection close. A killed process frees its memory before it closes its sockets.
   */
  readonly seenMs: number;
}

/** Kills one leader after the other. All times come from one clock. */
async function killLeaders(size: number, kills: number, timing?: RaftTiming): Promise<readonly Kill[]> {
  await using group = await RaftGroup.start(size, {
    work: 'steady',
    entryBytes: ENTRY_BYTES,
    ...(timing !== undefined && { timing }),
  });
  const random = new Random(size);
  const samples: Kill[] = [];
  for (let kill = 0; kill < kills; kill += 1) {
    const { name, term } = await group.leader();
    await delay(random.int(0, PAUSE_MS_MAX));
    const killedAtMs = monotonicMs();
    group.signal(name, 'SIGKILL');
    const leading = await group.leadingAfter(term);
    samples.push({
      commitMs: leading.atMs - killedAtMs,
      seenMs: group.lossSeenAfter(killedAtMs) - killedAtMs,
    });
    await group.gone(name);
    await group.startNode(name);
  }
  return samples;
}

function commits(kills: readonly Kill[]): readonly number[] {
  return kills.map(({ commitMs }) => commitMs);
}

function figuresOf(prefix: string, kills: readonly Kill[]): Figures {
  return {
    [`${prefix}_kills`]: kills.length,
    [`${prefix}_p50_ms`]: percentile(commits(kills), 0.5),
    [`${prefix}_p99_ms`]: percentile(commits(kills), 0.99),
    [`${prefix}_max_ms`]: percentile(commits(kills), 1),
  };
}

function partsOf(prefix: string, kills: readonly Kill[]): Figures {
  const seen = kills.map(({ seenMs }) => seenMs);
  const elected = kills.map(({ commitMs, seenMs }) => commitMs - seenMs);
  return {
    [`${prefix}_close_seen_p50_ms`]: percentile(seen, 0.5),
    [`${prefix}_close_seen_p99_ms`]: percentile(seen, 0.99),
    [`${prefix}_from_then_p50_ms`]: percentile(elected, 0.5),
    [`${prefix}_from_then_p99_ms`]: percentile(elected, 0.99),
  };
}

export const killedLeader: Row = {
  name: 'B1',
  subject: 'raft',
  method: `The leader is killed ${KILLS} times in each group, with SIGKILL. The time ends with the first commit of the next leader. The baseline is the same code with 3 nodes and etcd's default timing.`,
  async measure() {
    const groups: (readonly [number, readonly Kill[]])[] = [];
    for (const size of SIZES) groups.push([size, await killLeaders(size, KILLS)]);
    const slow = await killLeaders(3, KILLS_OF_BASELINE, ETCD_TIMING);
    const baseline = { what: "etcd's timing", figure: median(commits(slow)) };
    return {
      lines: groups.flatMap(([size, kills]): Line[] => [
        {
          what: `leader of ${size} killed → commit, median`,
          figure: median(commits(kills)),
          unit: 'ms',
          baseline,
          aim: { ratioMax: AIM_RATIO },
        },
        {
          what: `leader of ${size} killed → commit, p99`,
          figure: percentile(commits(kills), 0.99),
          unit: 'ms',
          aim: { max: AIM_MS },
        },
      ]),
      figures: Object.fromEntries(
        groups.flatMap(([size, kills]) =>
          Object.entries({ ...figuresOf(`n${size}`, kills), ...partsOf(`n${size}`, kills) }),
        ),
      ),
      baseline: figuresOf('n3', slow),
    };
  },
};
