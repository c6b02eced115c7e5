import { tasks } from '@whoosh/contracts';
import { type Deployment } from './deployment.ts';

const HOUR_MS = 3_600_000;
/** A priority counts as this much age. So no task is passed by one that comes more than nine hours later. */
const HEAD_START_MS: Readonly<Record<string, number>> = {
  critical: 8 * HOUR_MS,
  high: HOUR_MS,
  low: -HOUR_MS,
};

/** The order in which deployments get a slot. Each round of a team has the age of the team. */
export function byTurn(a: Deployment, b: Deployment): number {
  const [first, second] = [placeOf(a), placeOf(b)];
  return first.at - second.at || Number(first.id > second.id) - Number(first.id < second.id);
}

/** Ids begin with their time. */
function placeOf({ ownerKind, ownerId, id: own, environment }: Deployment): { at: number; id: string } {
  const id = ownerKind === 'team' ? ownerId : own;
  const time = /^[\da-f]{8}-[\da-f]{4}/.exec(id)?.[0].replace('-', '') ?? '0';
  return { at: Number.parseInt(time, 16) - (HEAD_START_MS[environment['CHORUS_PRIORITY'] ?? ''] ?? 0), id };
}

/** Counts those that wait for the same limit, in the order in which they get a slot. One pass uses one queue. */
export class Queue {
  readonly #lengths = new Map<string, number>();

  /**
   * Returns the position to store. Each change of it edits a comment in Gitea, so far back in the queue it follows in large steps.
   *
   * @param stored the position after the last pass
   */
  join(limit: string, stored: number | undefined): number {
    const position = (this.#lengths.get(limit) ?? 0) + 1;
    this.#lengths.set(limit, position);
    if (stored === undefined || Math.min(stored, position) <= tasks.QUEUE_POSITION_EXACT_MAX) return position;
    return Math.abs(stored - position) < stored / 4 ? stored : position;
  }
}
