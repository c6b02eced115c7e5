import { type Entry } from './entry.ts';
import { downbeatAfter, nextFreeIndex, type BeatSchedule } from './beat-schedule.ts';
import {
  absoluteRange,
  isOneStep,
  isWithin,
  roundTempo,
  slowestBpm,
  stepRange,
  type TempoRange,
  towards,
} from './tempo.ts';

export interface TempoRequest {
  readonly tempoBpm: number;
  readonly ramp: boolean;
}

export type TempoPlan =
  | { readonly ok: true; readonly entry: Extract<Entry, { type: 'tempo' | 'ramp' }>; readonly atBeat: number }
  /** The allowed range. */
  | { readonly ok: false; readonly range: TempoRange };

/** Returns the entry for a new tempo, at the next downbeat that a commit can still reach. */
export function planTempo(
  schedule: BeatSchedule,
  wish: TempoRequest,
  limits: TempoRange,
  earliestGridTime: number,
): TempoPlan {
  const present = schedule.segment.tempoBpm;
  const barLength = (schedule.nextBars ?? schedule.bars).length;
  const tempo = roundTempo(wish.tempoBpm);
  const range = wish.ramp ? absoluteRange(limits, barLength) : stepRange(present, limits, barLength);
  if (!isWithin(tempo, range)) return { ok: false, range };
  const atBeat = downbeatAfter(schedule, nextFreeIndex(schedule), earliestGridTime);
  if (wish.ramp && !isOneStep(present, tempo)) {
    return { ok: true, entry: { type: 'ramp', at_beat: atBeat, target: tempo }, atBeat };
  }
  return { ok: true, entry: { type: 'tempo', at_beat: atBeat, tempo }, atBeat };
}

export interface RampStep {
  readonly tempoBpm: number;
  readonly atBeat: number;
}

/** The next steps of a running ramp, one per bar, at most `stepsMax`. */
export function rampSteps({ ramp, nextSegment, nextBars, bars }: BeatSchedule, stepsMax: number): RampStep[] {
  const steps: RampStep[] = [];
  if (ramp === null || nextSegment === null) return steps;
  const barLength = (nextBars ?? bars).length;
  let step: RampStep = { tempoBpm: nextSegment.tempoBpm, atBeat: nextSegment.anchor.index };
  while (steps.length < stepsMax) {
    steps.push(step);
    if (step.tempoBpm === ramp.targetBpm) break;
    step = { tempoBpm: towards(step.tempoBpm, ramp.targetBpm), atBeat: step.atBeat + barLength };
  }
  return steps;
}

export type BarsPlan =
  | { readonly ok: true; readonly entry: Extract<Entry, { type: 'bar' }> }
  /** These bars would last too long. The tempo must be at least this first. */
  | { readonly ok: false; readonly slowestBpm: number };

/** Returns the entry that changes the bar length to the configured one, unless it is equal or planned. */
export function planBars(
  schedule: BeatSchedule,
  barLength: number,
  earliestGridTime: number,
): BarsPlan | undefined {
  const { length } = schedule.nextBars ?? schedule.bars;
  if (length === barLength || schedule.nextSegment !== null) return undefined;
  const slowest = slowestBpm(barLength);
  if (barLength > length && schedule.segment.tempoBpm < slowest) return { ok: false, slowestBpm: slowest };
  const atBeat = downbeatAfter(schedule, nextFreeIndex(schedule), earliestGridTime);
  return { ok: true, entry: { type: 'bar', at_beat: atBeat, bar_length: barLength } };
}
