import { type Bus } from '@whoosh/bus';
import { CallError, tasks } from '@whoosh/contracts';
import { type Instant } from '@whoosh/stdx';
import { type Assignment } from './domain/assignment.ts';
import { isLeaseOverdue } from './domain/broker.ts';

/** Asks the monitor, before a lease times out, whether its agent has waited for its model provider. */
export class LastWaits {
  readonly #bus: Pick<Bus, 'call'>;
  /** Only saves calls: another replica gets the same answers from the monitor. */
  readonly #known = new Map<string, Instant>();

  constructor(bus: Pick<Bus, 'call'>) {
    this.#bus = bus;
  }

  async read(open: readonly Assignment[], now: Instant): Promise<ReadonlyMap<string, Instant>> {
    const ids = new Set(open.map(({ id }) => id));
    for (const id of this.#known.keys()) if (!ids.has(id)) this.#known.delete(id);
    const overdue = open.filter(
      (one) => one.seat !== undefined && isLeaseOverdue(one, { lastWaits: this.#known, now }),
    );
    // Without an answer, the agent keeps its lease for this pass.
    const unanswered = new Map<string, Instant>();
    const ask = async ({ id, taskId }: Assignment): Promise<void> => {
      try {
        const task = await this.#bus.call(tasks.getTask, { id: taskId });
        const { provider_wait: wait, provider_wait_ended_at: endedAt } = task;
        if (wait) this.#known.set(id, now);
        else if (endedAt) this.#known.set(id, Math.min(Date.parse(endedAt), now));
      } catch (cause) {
        if (!(cause instanceof CallError && cause.code === 'not_found')) unanswered.set(id, now);
      }
    };
    await Promise.all(overdue.map(ask));
    return new Map([...this.#known, ...unanswered]);
  }
}
