import { type backbeat } from '@whoosh/contracts';

/** A claim may be this many beats ahead of the grid. */
export const AHEAD_BEATS_MAX = 1;
/** The clocks of the broker and of the marker's writer differ slightly. */
const TOLERANCE_BEATS = 0.05;
/** The tempo can rise by a tenth per bar, so an extrapolation with the old tempo needs a reserve. */
const TEMPO_RISE = 1.1;

/** The limits of the tempo: 1,000 BPM and 0.1 BPM. */
export const BEAT_MS_MIN = 60;
export const BEAT_MS_MAX = 600_000;
/** The tempo changes by at most a tenth per bar, or by this many BPM. */
export const TEMPO_STEP_MAX = 0.1;
export const TEMPO_STEP_BPM_MIN = 0.1;
/** The claims stream keeps no older messages, so no marker needs an earlier end. */
const ELAPSED_MAX_MS = 4 * 3_600_000;

/** The broker's clock is faster than the pulse's by at most this. */
const CLOCK_RATE_ERROR_MAX = 0.001;

type Marker = Pick<backbeat.WindowClose, 'from_beat' | 'to_beat' | 'beat_ms' | 'elapsed_ms'>;

/**
 * When a window ended on the broker's clock: the time when its marker was stored minus the time in the
 * marker. This gives the grid of the window, because the tempo changes only at downbeats.
 */
export interface WindowGrid {
  readonly endAtMs: number;
  readonly beatMs: number;
  readonly toBeat: number;
  /** Number of beats of the window. */
  readonly beats: number;
}

/**
 * The grid of a closing window, from its marker and the grid of the window before it. A delayed marker makes
 * the end look later, and then valid claims look early. An extrapolation from the window before limits this,
 * so the earlier end counts. Wrong clocks can only make the result more generous, limited by the fastest
 * possible rise of the tempo.
 */
export function gridOf(
  marker: Marker,
  storedAtMs: number,
  before: WindowGrid | undefined,
): WindowGrid | undefined {
  const { beat_ms: beatMs, elapsed_ms: elapsedMs, to_beat: toBeat } = marker;
  // Without the length of a beat there is no grid, and no claim counts as early.
  if (beatMs === 0) return undefined;
  const beats = toBeat - marker.from_beat + 1;
  const toldMs = storedAtMs - Math.min(elapsedMs, ELAPSED_MAX_MS);
  if (before === undefined) return { endAtMs: toldMs, beatMs, toBeat, beats };
  const countedMs = before.endAtMs + (toBeat - before.toBeat) * beatMs * (1 + CLOCK_RATE_ERROR_MAX);
  const endAtMs = Math.max(Math.min(toldMs, countedMs), Math.min(storedAtMs, earliestEnd(toBeat, before)));
  return { endAtMs, beatMs, toBeat, beats };
}

/**
 * The earliest possible end of a window, extrapolated from another one with a tempo that rises in every bar.
 */
export function earliestEnd(
  toBeat: number,
  { endAtMs, beatMs, toBeat: lastBeat, beats }: WindowGrid,
): number {
  let atMs = endAtMs;
  let bpm = 60_000 / beatMs;
  let left = toBeat - lastBeat;
  while (left > 0 && bpm < 60_000 / BEAT_MS_MIN) {
    bpm = faster(bpm);
    const inBar = Math.min(left, beats);
    atMs += (inBar * 60_000) / bpm;
    left -= inBar;
  }
  return atMs + left * BEAT_MS_MIN;
}

/** The tempo after the largest step up. */
export function faster(bpm: number): number {
  return Math.max(bpm * (1 + TEMPO_STEP_MAX), bpm + TEMPO_STEP_BPM_MIN);
}

/** Whether a claim of this window was stored too long before its beat. */
export function isAheadWithin(grid: WindowGrid | undefined, beat: number, storedAtMs: number): boolean {
  if (grid === undefined) return false;
  const beatAtMs = grid.endAtMs - (grid.toBeat + 1 - beat) * grid.beatMs;
  return storedAtMs < beatAtMs - (AHEAD_BEATS_MAX + TOLERANCE_BEATS) * grid.beatMs;
}

/**
 * The highest beat that a claim stored now can have, extrapolated from the last closed window. It allows for
 * the fastest rise of the tempo. When the claim's window closes, the claim is checked exactly.
 */
export function beatHorizon(grid: WindowGrid | undefined, storedAtMs: number): number {
  if (grid === undefined) return Number.MAX_SAFE_INTEGER;
  const passed = Math.max(0, storedAtMs - grid.endAtMs) / grid.beatMs;
  return grid.toBeat + 1 + Math.floor(passed * TEMPO_RISE + TOLERANCE_BEATS) + AHEAD_BEATS_MAX;
}
