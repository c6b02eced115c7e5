import { type backbeat } from '@whoosh/contracts';
import {
  AHEAD_BEATS_MAX,
  BEAT_MS_MAX,
  BEAT_MS_MIN,
  earliestEnd,
  faster,
  TEMPO_STEP_BPM_MIN,
  TEMPO_STEP_MAX,
  type WindowGrid,
} from './horizon.ts';

/** The clocks of pulse and broker differ by less than this. */
const CLOCKS_APART_MAX_MS = 3_600_000;
/** For rounding errors of the tempo. */
const TEMPO_SLACK = 1.01;
/** After this many steps, every tempo is possible: 1.1^200 is more than 10^8. */
const STEPS_MAX = 200;
/** A new epoch can begin when the next window of the present one is overdue by this time. */
const OVERDUE_MIN_MS = 2_000;
const OVERDUE_MAX_MS = 5_000;

type Marker = Pick<backbeat.WindowClose, 'epoch' | 'to_beat' | 'beat_ms' | 'elapsed_ms'>;

export interface ClosedBounds {
  readonly epoch: number;
  readonly from: number;
  readonly to: number;
}

/**
 * Decides whether a marker can be right, only from the stream: its stored time and the grid of the last
 * closed window. So all replicas agree, also after a restart. If the rule is too strict, reverb writes the
 * marker again a little later. If it were too generous, a window would stay closed too early.
 *
 * - A window can only be closed after its end. The end is extrapolated from the last grid with the fastest
 *   rise of the tempo, minus the beat by which a claim can be early.
 * - Steps of a tenth must lead to its tempo.
 * - A new epoch begins only when the present one is overdue, and not before the time in its number. Its beats
 *   must fit into its age.
 */
export function isPlausible(
  marker: Marker,
  storedAtMs: number,
  closed: ClosedBounds | undefined,
  grid: WindowGrid | undefined,
): boolean {
  const ageMs = storedAtMs + CLOCKS_APART_MAX_MS - marker.epoch;
  if ((marker.to_beat + 1) * BEAT_MS_MIN > ageMs) return false;
  const { beat_ms: beatMs } = marker;
  // A marker without its tempo must not replace a grid, or the next marker could not be checked.
  if (beatMs === 0) return grid === undefined;
  if (beatMs < BEAT_MS_MIN / TEMPO_SLACK || beatMs > BEAT_MS_MAX * TEMPO_SLACK) return false;
  if (closed === undefined || grid === undefined) return true;
  if (marker.epoch > closed.epoch) return storedAtMs >= overdueAt(closed, grid);
  return (
    storedAtMs >= earliestEnd(marker.to_beat, grid) - AHEAD_BEATS_MAX * grid.beatMs &&
    isTempoReachable(beatMs, marker.to_beat, storedAtMs, grid)
  );
}

function isTempoReachable(
  beatMs: number,
  toBeat: number,
  storedAtMs: number,
  { endAtMs, beatMs: lastBeatMs, toBeat: lastBeat }: WindowGrid,
): boolean {
  const passed = Math.max(toBeat - lastBeat, (storedAtMs - endAtMs) / lastBeatMs);
  const steps = Math.min(STEPS_MAX, Math.ceil(passed) + 1);
  const bpm = 60_000 / beatMs;
  let fastest = 60_000 / lastBeatMs;
  let slowest = fastest;
  for (let step = 0; step < steps; step += 1) {
    fastest = faster(fastest);
    slowest = Math.min(slowest * (1 - TEMPO_STEP_MAX), slowest - TEMPO_STEP_BPM_MIN);
  }
  return bpm <= fastest * TEMPO_SLACK && bpm * TEMPO_SLACK >= slowest;
}

function overdueAt({ from, to }: ClosedBounds, { endAtMs, beatMs }: WindowGrid): number {
  const slackMs = Math.min(OVERDUE_MAX_MS, Math.max(OVERDUE_MIN_MS, beatMs));
  return endAtMs + (to - from + 1) * beatMs + slackMs;
}
