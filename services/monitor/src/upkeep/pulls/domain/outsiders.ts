import { type Instant } from '@whoosh/stdx';
import { type OutsiderRun } from '../../domain/source.ts';

const DAY_MS = 86_400_000;

/** Returns the runs of the last day with this one, or the time at which its author may have it. */
export function admitOutsider(
  runs: readonly OutsiderRun[],
  run: OutsiderRun,
  perDay: number,
): OutsiderRun[] | Instant {
  const others = runs.filter(({ at, cause }) => at > run.at - DAY_MS && cause !== run.cause);
  const oldest = others.filter(({ author }) => author === run.author).at(-perDay);
  return oldest === undefined ? [...others, run] : oldest.at + DAY_MS;
}
