import { setTimeout as delay } from 'node:timers/promises';
import { Random } from '@whoosh/stdx';
import { startNatsCluster, until } from '@whoosh/testkit';
import { faultsOf, type Figures, IS_SHORT, percentile, type Row, scaled } from '../row.ts';
import { BeatRecord, type RecordedFrame } from './beat-record.ts';
import { killChained } from './chained-kills.ts';
import { PulseGroup } from './pulse-group.ts';

const BPM = 120;
const BEAT_MS = 60_000 / BPM;
const SIZES = IS_SHORT ? [3] : [3, 5];
const KILLS = scaled(20);
const KILLS_OF_BASELINE = scaled(10);
const COSTLY_PERCENT_MAX = 10;
const LOST_PER_KILL_MAX = 1;
const PHASE_AIM_MS = 5;
/**
 * Number of frames from which the grid is read. The earliest arrival counts: the last one before a kill, with all
 * nodes running.
 */
const GRID_FRAMES = IS_SHORT ? 2 : 6;
const BEAT_TIMEOUT_MS = 30_000;

interface Outcome {
  /** Beats that nobody sent between the killed leader's last beat and the next leader's first. */
  readonly lost: number;
  /** The shift of the grid. A positive value is later. */
  readonly stepMs: number;
  /** The delay of the first beat of the new leader, on the new grid. */
  readonly firstLateMs: number;
}

interface Round {
  readonly outcomes: readonly Outcome[];
  readonly rivals: number;
  readonly lost: number;
}

/** Arrival minus grid time of the least delayed frame. */
function gridOf(frames: readonly RecordedFrame[]): number {
  return Math.min(...frames.map(({ arrivedAtMs, at }) => arrivedAtMs - at));
}

/** `frames` end with the last one before the next kill. */
function outcomeOf(frames: readonly RecordedFrame[], killedTerm: number): Outcome {
  const before = frames.filter(({ term }) => term <= killedTerm);
  const after = frames.filter(({ term }) => term > killedTerm);
  const [last, first] = [before.at(-1), after[0]];
  if (last === undefined || first === undefined) throw new Error('a kill without beats around it');
  const grid = gridOf(after.slice(-GRID_FRAMES));
  return {
    lost: first.index - Math.max(...before.map(({ index }) => index)) - 1,
    stepMs: grid - gridOf(before.slice(-GRID_FRAMES)),
    firstLateMs: first.arrivedAtMs - first.at - grid,
  };
}

async function killPulses(size: number, kills: number): Promise<Round> {
  const cluster = `kills${size}`;
  await using nats = await startNatsCluster();
  await using record = await BeatRecord.open(nats.urls, cluster);
  await using group = await PulseGroup.start({ size, cluster, nats: nats.urls.join(','), bpm: BPM });
  const random = new Random(size);
  const outcomes: Outcome[] = [];
  const nextBeats = async (): Promise<void> => {
    const from = record.frames.length;
    await until(() => record.frames.length >= from + GRID_FRAMES, {
      timeoutMs: BEAT_TIMEOUT_MS,
      describe: () => `the next beats: ${group.recentOutput}`,
    });
  };
  await nextBeats();
  for (let kill = 0; kill < kills; kill += 1) {
    await delay(random.next() * BEAT_MS);
    const { last } = record;
    if (last === undefined) throw new Error('no beats');
    group.signal(last.node, 'SIGKILL');
    await Promise.all([
      group.restart(last.node),
      until(() => record.frames.some(({ term }) => term > last.term), {
        timeoutMs: BEAT_TIMEOUT_MS,
        describe: () => `the beats of a new leader: ${group.recentOutput}`,
      }),
    ]);
    await nextBeats();
    outcomes.push(outcomeOf(record.frames, last.term));
  }
  return { outcomes, rivals: record.rivals.size, lost: record.lost };
}

function figuresOf(prefix: string, { outcomes, rivals, lost }: Round): Figures {
  const steps = outcomes.map(({ stepMs }) => stepMs);
  const mean = steps.reduce((sum, step) => sum + step, 0) / steps.length;
  return {
    [`${prefix}_kills`]: outcomes.length,
    [`${prefix}_rival_frames`]: rivals,
    [`${prefix}_kills_that_cost_a_beat`]: outcomes.filter((outcome) => outcome.lost > 0).length,
    [`${prefix}_most_lost_by_one`]: Math.max(...outcomes.map((outcome) => outcome.lost)),
    [`${prefix}_lost_in_all`]: lost,
    [`${prefix}_phase_p50_ms`]: percentile(steps.map(Math.abs), 0.5),
    [`${prefix}_phase_p99_ms`]: percentile(steps.map(Math.abs), 0.99),
    [`${prefix}_step_mean_ms`]: Math.round(mean * 100) / 100,
    [`${prefix}_first_late_p99_ms`]: percentile(
      outcomes.map(({ firstLateMs }) => firstLateMs),
      0.99,
    ),
  };
}

export const takeOver: Row = {
  name: 'B2',
  subject: 'beat',
  method: `The leading pulse is killed ${KILLS} times in a group of 3, and as often in one of 5, at ${BPM} BPM on three NATS servers. In the baseline, another process starts chained timers at the moment of the kill.`,
  async measure() {
    const rounds: Round[] = [];
    for (const size of SIZES) rounds.push(await killPulses(size, KILLS));
    const chained = await killChained(KILLS_OF_BASELINE, BPM);
    const outcomes = rounds.flatMap((round) => round.outcomes);
    const shifts = outcomes.map(({ stepMs }) => Math.abs(stepMs));
    return {
      lines: [
        {
          what: 'kills of the leading pulse that cost a beat',
          figure: (100 * outcomes.filter(({ lost }) => lost > 0).length) / outcomes.length,
          unit: '%',
          baseline: { what: 'chained timers', figure: (100 * chained.costly) / chained.kills },
          aim: { max: COSTLY_PERCENT_MAX },
        },
        {
          what: 'most beats lost by one kill',
          figure: Math.max(...outcomes.map(({ lost }) => lost)),
          aim: { max: LOST_PER_KILL_MAX },
        },
        {
          what: 'largest shift of the beat by a kill',
          figure: Math.max(...shifts),
          unit: 'ms',
          baseline: { what: 'chained timers', figure: Math.max(...chained.phaseMs) },
          aim: { max: PHASE_AIM_MS },
        },
      ],
      figures: Object.fromEntries(
        rounds.flatMap((round, at) => Object.entries(figuresOf(`n${SIZES[at]}`, round))),
      ),
      baseline: {
        kills: chained.kills,
        kills_that_cost_a_beat: chained.costly,
        phase_p50_ms: percentile(chained.phaseMs, 0.5),
        phase_p99_ms: percentile(chained.phaseMs, 0.99),
      },
      faults: faultsOf({
        'beats with two different frames': rounds.reduce((sum, { rivals }) => sum + rivals, 0),
      }),
    };
  },
};
