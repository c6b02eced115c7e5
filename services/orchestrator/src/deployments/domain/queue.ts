import { tasks } from '@whoosh/contracts';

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
