import { setTimeout as delay } from 'node:timers/promises';
import { Random } from '@whoosh/stdx';
import { startNats } from '@whoosh/testkit';
import { faultsOf, type Figures, IS_SHORT, percentile, type Row, scaled } from '../row.ts';
import { type StopOutcome, stopLeaders } from './aimed-stops.ts';
import { Cables } from './cables.ts';
import { monotonicMs } from './monotonic-ms.ts';
import { RaftGroup } from './raft-group.ts';

const NODES = 3;
const FREEZES = scaled(50);
const CUTS = scaled(50);
const AIM_MS = 350;
const ENTRY_BYTES = 100;
const PAUSE_MS_MAX = 60;

const STOPS = scaled(400);
const STOPS_OF_BASELINE = scaled(120);
/** Clusters that are tested in parallel. One stop takes more than a second, mostly waiting. */
const CLUSTERS = IS_SHORT ? 1 : 8;

/** Suspends leaders with all connections open. Measures the time until another one commits in its own term. */
async function silence(
  count: number,
  group: RaftGroup,
  setSilent: (leader: string, isSilent: boolean) => void,
): Promise<readonly number[]> {
  const random = new Random(count);
  const samples: number[] = [];
  for (let at = 0; at < count; at += 1) {
    const { name, term } = await group.leader();
    await delay(random.int(0, PAUSE_MS_MAX));
    const silentAtMs = monotonicMs();
    setSilent(name, true);
    const leading = await group.leadingAfter(term);
    samples.push(leading.atMs - silentAtMs);
    setSilent(name, false);
  }
  return samples;
}

async function freeze(count: number): Promise<readonly number[]> {
  await using group = await RaftGroup.start(NODES, { work: 'steady', entryBytes: ENTRY_BYTES });
  return await silence(count, group, (leader, isSilent) =>
    group.signal(leader, isSilent ? 'SIGSTOP' : 'SIGCONT'),
  );
}

async function cutOff(count: number): Promise<readonly number[]> {
  using cables = await Cables.between(NODES);
  await using group = await RaftGroup.start(
    NODES,
    { work: 'steady', entryBytes: ENTRY_BYTES },
    (from, to, port) => cables.reach(from, to, port),
  );
  return await silence(count, group, (leader, isSilent) => cables.cut(Number(leader.slice(1)) - 1, isSilent));
}

async function stopAtBeats(stops: number, leaseOnly: boolean): Promise<StopOutcome> {
  await using nats = await startNats({ jetstream: true });
  const outcomes = await Promise.all(
    Array.from({ length: CLUSTERS }, (_, at) =>
      stopLeaders({
        nats: nats.url,
        cluster: `stops${at}`,
        stops: Math.ceil(stops / CLUSTERS),
        seed: at + 1,
        leaseOnly,
      }),
    ),
  );
  const sum = (key: keyof StopOutcome): number => outcomes.reduce((total, each) => total + each[key], 0);
  return {
    stops: sum('stops'),
    depositions: sum('depositions'),
    rivals: sum('rivals'),
    stale: sum('stale'),
    accepted: sum('accepted'),
    repeatedCallbacks: sum('repeatedCallbacks'),
  };
}

function figuresOf(outcome: StopOutcome): Figures {
  return {
    stops_at_the_beat: outcome.stops,
    leaders_replaced: outcome.depositions,
    rival_frames: outcome.rivals,
    stale_frames_sent: outcome.stale,
    stale_frames_accepted: outcome.accepted,
    callbacks_repeated: outcome.repeatedCallbacks,
  };
}

export const frozenLeader: Row = {
  name: 'B3',
  subject: 'raft',
  method: `The leader is frozen ${FREEZES} times and cut off ${CUTS} times, while its connections stay open. Then real pulses are frozen ${STOPS} times around a beat. The baseline, with ${STOPS_OF_BASELINE} stops, is a pulse that has its lease but reserves no beat.`,
  async measure() {
    const frozen = await freeze(FREEZES);
    const cut = await cutOff(CUTS);
    const stopped = await stopAtBeats(STOPS, false);
    const leased = await stopAtBeats(STOPS_OF_BASELINE, true);
    return {
      lines: [
        {
          what: 'leader frozen → commit, p99',
          figure: percentile(frozen, 0.99),
          unit: 'ms',
          aim: { max: AIM_MS },
        },
        {
          what: 'leader cut off → commit, p99',
          figure: percentile(cut, 0.99),
          unit: 'ms',
          aim: { max: AIM_MS },
        },
        {
          what: 'beats sent twice after a frozen pulse',
          figure: stopped.rivals,
          baseline: { what: 'lease alone', figure: leased.rivals },
          // Without a duplicate in the baseline, the stops have not hit the dangerous moment.
          aim: { words: 'none, and some in the baseline', isMet: stopped.rivals === 0 && leased.rivals > 0 },
        },
      ],
      figures: {
        stopped: frozen.length,
        stopped_p50_ms: percentile(frozen, 0.5),
        stopped_p99_ms: percentile(frozen, 0.99),
        cut_off: cut.length,
        cut_off_p50_ms: percentile(cut, 0.5),
        cut_off_p99_ms: percentile(cut, 0.99),
        ...figuresOf(stopped),
      },
      baseline: figuresOf(leased),
      faults: faultsOf({
        'beats with two different frames': stopped.rivals,
        'stale frames accepted': stopped.accepted,
        'repeated callbacks': stopped.repeatedCallbacks,
      }),
    };
  },
};
