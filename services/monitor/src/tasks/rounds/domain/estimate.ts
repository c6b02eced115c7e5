import { type WorkRules } from '@whoosh/contracts/work-kinds';

/** Rounds of different kinds need different times. */
export type RoundKind = WorkRules['timedAs'];

/** The estimate uses this many of the newest rounds. */
export const ROUNDS_MAX = 20;
const TASKS_MIN = 3;
const PERCENTILE = 0.8;
/** With this margin, "late" means unusual for the repository, and not only slower than most. */
const MARGIN = 1.5;
const SECONDS_MIN = 60;
const SECONDS_MAX = 7 * 24 * 3_600;

export interface EndedRound {
  readonly taskId: string;
  readonly ms: number;
}

/** The time that a round promises, in seconds. Null when too few tasks are known. */
export function estimateSeconds(rounds: readonly EndedRound[]): number | null {
  // A duration is negative after the clock was set back.
  const valid = rounds.filter(({ ms }) => ms >= 0);
  if (new Set(valid.map(({ taskId }) => taskId)).size < TASKS_MIN) return null;
  const sorted = valid.map(({ ms }) => ms).toSorted((a, b) => a - b);
  const usualMs = sorted[Math.ceil(sorted.length * PERCENTILE) - 1] ?? 0;
  return Math.min(SECONDS_MAX, Math.max(SECONDS_MIN, Math.ceil((usualMs * MARGIN) / 1_000)));
}
