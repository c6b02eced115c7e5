import { unreachable } from '@whoosh/stdx';
import { type Entry } from './entry.ts';
import {
  type Anchor,
  beatMs,
  downbeatFrom,
  nextFreeIndex,
  placeOf,
  type BeatSchedule,
  type Segment,
  segmentAt,
} from './beat-schedule.ts';
import { isOneStep, slowestBpm, towards } from './tempo.ts';

/**
 * Why an entry changed nothing. `taken`: this index or a higher one is reserved. `late`: the beat, or a later
 * one, is reserved already. `off_downbeat`, `too_far`, `busy`: not allowed at the time of the entry.
 * `too_long`: the bars would last too long. `no_schedule`, `schedule_exists`: before `init`, or a second
 * `init`.
 */
export type Refusal =
  | 'no_schedule'
  | 'schedule_exists'
  | 'taken'
  | 'late'
  | 'off_downbeat'
  | 'too_far'
  | 'too_long'
  | 'busy';

export interface Applied {
  readonly schedule: BeatSchedule | undefined;
  readonly refused?: Refusal;
}

/**
 * Returns the next state. The result depends only on the state, the entry and its term, so all nodes agree.
 */
export function apply(schedule: BeatSchedule | undefined, entry: Entry, term: number): Applied {
  if (entry.type === 'init') {
    if (schedule !== undefined) return { schedule, refused: 'schedule_exists' };
    return { schedule: begin(entry) };
  }
  if (schedule === undefined) return { schedule, refused: 'no_schedule' };
  switch (entry.type) {
    case 'reserve':
      return reserve(schedule, entry, term);
    case 'tempo':
      return entry.anchor === undefined
        ? changeTempo(schedule, entry)
        : moveGrid(schedule, entry.at_beat, entry.anchor);
    case 'ramp':
      return startRamp(schedule, entry);
    case 'ramp_cancel':
      return schedule.ramp === null
        ? { schedule }
        : { schedule: { ...schedule, ramp: null, nextSegment: null } };
    case 'bar':
      return changeBars(schedule, entry);
    default:
      return unreachable(entry);
  }
}

function begin(entry: Extract<Entry, { type: 'init' }>): BeatSchedule {
  return {
    epoch: entry.epoch,
    segment: { anchor: entry.anchor, tempoBpm: entry.tempo },
    nextSegment: null,
    bars: { from: entry.anchor.index, length: entry.bar_length },
    nextBars: null,
    ramp: null,
    reserved: null,
  };
}

function reserve(schedule: BeatSchedule, entry: Extract<Entry, { type: 'reserve' }>, term: number): Applied {
  const { index, node, boot, expected = index, wired = true } = entry;
  if (index < nextFreeIndex(schedule)) return { schedule, refused: 'taken' };
  const reached = reach({ ...schedule, reserved: { index, term, node, boot, expected, wired } }, index);
  return { schedule: reached };
}

/** Applies the changes that begin at or before this beat. */
function reach(schedule: BeatSchedule, index: number): BeatSchedule {
  const { nextSegment, nextBars, ramp } = schedule;
  let reached = schedule;
  if (nextBars !== null && index >= nextBars.from) reached = { ...reached, bars: nextBars, nextBars: null };
  if (nextSegment !== null && index >= nextSegment.anchor.index) {
    reached = { ...reached, segment: nextSegment, nextSegment: null };
    // The next step of a ramp, one bar later. Only one step, even if several bars were missed.
    if (ramp !== null) reached = climb(reached, downbeatFrom(reached, index + 1), ramp.targetBpm);
  }
  return reached;
}

/** Schedules one step towards the target. Ends the ramp when it has reached the target. */
function climb(schedule: BeatSchedule, at: number, targetBpm: number): BeatSchedule {
  const from = schedule.segment.tempoBpm;
  if (from === targetBpm) return { ...schedule, ramp: null };
  return {
    ...schedule,
    ramp: { targetBpm },
    nextSegment: segmentFrom(schedule, at, towards(from, targetBpm)),
  };
}

/** Continues the same grid at another tempo from this beat on. */
function segmentFrom({ segment }: BeatSchedule, at: number, tempoBpm: number): Segment {
  const gridTime = segment.anchor.at + (at - segment.anchor.index) * beatMs(segment.tempoBpm);
  return { anchor: { index: at, at: gridTime }, tempoBpm };
}

function refusalAt(schedule: BeatSchedule, atBeat: number): Refusal | undefined {
  if (atBeat < nextFreeIndex(schedule)) return 'late';
  return placeOf(schedule, atBeat).position === 0 ? undefined : 'off_downbeat';
}

/** At this tempo the bars would last too long. A faster tempo than the present one is always allowed. */
function isTooSlow(schedule: BeatSchedule, tempoBpm: number): boolean {
  const { length } = schedule.nextBars ?? schedule.bars;
  return tempoBpm < slowestBpm(length) && tempoBpm <= schedule.segment.tempoBpm;
}

function changeTempo(schedule: BeatSchedule, entry: Extract<Entry, { type: 'tempo' }>): Applied {
  const refused = refusalAt(schedule, entry.at_beat);
  if (refused !== undefined) return { schedule, refused };
  if (!isOneStep(schedule.segment.tempoBpm, entry.tempo)) return { schedule, refused: 'too_far' };
  if (isTooSlow(schedule, entry.tempo)) return { schedule, refused: 'too_long' };
  const nextSegment =
    entry.tempo === schedule.segment.tempoBpm ? null : segmentFrom(schedule, entry.at_beat, entry.tempo);
  return { schedule: { ...schedule, ramp: null, nextSegment } };
}

function startRamp(schedule: BeatSchedule, entry: Extract<Entry, { type: 'ramp' }>): Applied {
  const refused = refusalAt(schedule, entry.at_beat);
  if (refused !== undefined) return { schedule, refused };
  if (isTooSlow(schedule, entry.target)) return { schedule, refused: 'too_long' };
  return { schedule: climb({ ...schedule, nextSegment: null }, entry.at_beat, entry.target) };
}

/** Gives the grid another time from this beat on. A later change of tempo keeps its beat. */
function moveGrid(schedule: BeatSchedule, atBeat: number, anchor: Anchor): Applied {
  if (atBeat < nextFreeIndex(schedule)) return { schedule, refused: 'late' };
  const { nextSegment } = schedule;
  const { tempoBpm } = segmentAt(schedule, atBeat);
  const moved = { ...schedule, segment: { anchor, tempoBpm }, nextSegment: null };
  if (nextSegment === null || nextSegment.anchor.index <= atBeat) return { schedule: moved };
  const { index } = nextSegment.anchor;
  return { schedule: { ...moved, nextSegment: segmentFrom(moved, index, nextSegment.tempoBpm) } };
}

function changeBars(schedule: BeatSchedule, entry: Extract<Entry, { type: 'bar' }>): Applied {
  const refused = refusalAt(schedule, entry.at_beat);
  if (refused !== undefined) return { schedule, refused };
  // A planned change was placed by the planned bars. So the bars can only change at the same beat.
  const { segment, nextSegment, nextBars: planned, ramp } = schedule;
  const waiting = [nextSegment?.anchor.index, planned?.from].filter((index) => index !== undefined);
  if (waiting.some((index) => index !== entry.at_beat)) return { schedule, refused: 'busy' };
  // Shorter bars are always allowed. Longer bars must fit all planned tempos.
  const tempos = [(nextSegment ?? segment).tempoBpm, ramp?.targetBpm].filter((bpm) => bpm !== undefined);
  const { length } = planned ?? schedule.bars;
  if (entry.bar_length > length && Math.min(...tempos) < slowestBpm(entry.bar_length)) {
    return { schedule, refused: 'too_long' };
  }
  const nextBars =
    entry.bar_length === schedule.bars.length ? null : { from: entry.at_beat, length: entry.bar_length };
  return { schedule: { ...schedule, nextBars } };
}
