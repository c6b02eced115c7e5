import { type Bus } from '@whoosh/bus';
import { isUniqueViolation, type WatchedJob, type WorkWatch } from '@whoosh/db';
import { type EntityWriter } from '@whoosh/outbox/entities';
import { WakeSignal } from '@whoosh/lifecycle';
import { type Clock } from '@whoosh/stdx';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { isLeased } from './domain/assignment.ts';
import { type BrokerInput, brokerInputs } from './domain/broker.ts';
import { type AgentStore } from '../agents/store.ts';
import { type AssignmentEntity } from './entity.ts';
import { LastWaits } from './last-waits.ts';
import { type AssignmentStore, hasOpenAssignments } from './store.ts';

export interface AssignmentBrokerOptions {
  readonly bus: Bus;
  readonly assignments: AssignmentStore;
  readonly agents: AgentStore;
  readonly writer: EntityWriter;
  readonly types: AssignmentEntity;
  readonly clock: Clock;
  readonly workWatch: WorkWatch;
  readonly beatMs: () => number | undefined;
  readonly log: Log;
  /** Whether this process holds the lock of the job. */
  readonly hasLock: () => Promise<boolean>;
}

const INTERVAL_MS = 1_000;
/** Assignments for the same role and capabilities that one pass looks at. */
const WAITING_MAX = 100;
const ACTOR = { by: 'orchestrator' };

/** Offers waiting tasks to idle agents, and takes them back from silent ones. */
export class AssignmentBroker {
  readonly #options: AssignmentBrokerOptions;
  readonly #wakeSignal = new WakeSignal();
  readonly #lastWaits: LastWaits;
  readonly #watched: WatchedJob;

  constructor(options: AssignmentBrokerOptions) {
    this.#options = options;
    this.#watched = options.workWatch.add(hasOpenAssignments);
    this.#lastWaits = new LastWaits(options.bus);
  }

  /** Starts the next pass now. */
  wake(): void {
    this.#wakeSignal.wake();
  }

  async run(signal: AbortSignal): Promise<void> {
    const { hasLock, log } = this.#options;
    while (!signal.aborted) {
      try {
        if (await hasLock()) await this.#pass();
      } catch (cause) {
        log.error({ err: cause }, 'assignments not brokered');
      }
      await this.#watched.sleep(this.#wakeSignal, INTERVAL_MS, signal);
    }
  }

  async #pass(): Promise<void> {
    const { assignments, agents, beatMs, clock } = this.#options;
    const open = await assignments.open(WAITING_MAX);
    if (open.length === 0) return;
    const holders = open.flatMap((one) => (isLeased(one) ? one.agentId : one.seat?.candidates[0]) ?? []);
    const known = await agents.acceptingOr([...new Set(holders)]);
    const now = clock.now();
    const lastWaits = await this.#lastWaits.read(open, now);
    const view = { assignments: open, agents: known, lastWaits, beatMs: beatMs(), now };
    for (const due of brokerInputs(view)) await this.#apply(due);
  }

  /** One assignment that cannot change does not stop the others. */
  async #apply({ assignmentId: id, input }: BrokerInput): Promise<void> {
    const { writer, types, log } = this.#options;
    try {
      await writer.transaction((unit) => unit.change(types.assignment, id, () => input, ACTOR));
      log.info({ assignment: id, ...input }, 'assignment changed');
    } catch (cause) {
      // Another replica has given this agent another task.
      if (isUniqueViolation(cause)) return;
      log.error({ err: cause, assignment: id }, 'assignment not changed');
    }
  }
}
