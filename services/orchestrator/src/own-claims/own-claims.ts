import { DeliverPolicy } from '@nats-io/jetstream';
import { type Agent } from '@whoosh/backbeat-sdk';
import { type Bus, readConsumer } from '@whoosh/bus';
import { backbeat, readEvent, STREAMS } from '@whoosh/contracts';
import { type Clock, LogThrottle, truncateUtf8 } from '@whoosh/stdx';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { type Operation, toOperation, OwnOperations } from './domain/own-operations.ts';

export interface OwnClaimsOptions {
  readonly bus: Pick<Bus, 'connection' | 'js'>;
  /** WHOOSH as an agent. */
  readonly self: Agent;
  /** One replica at a time sends the claims. */
  readonly hasLock: () => Promise<boolean>;
  readonly clock: Clock;
  readonly log: Log;
}

/** After a restart, the events of this time tell what WHOOSH is doing. */
const PAST_MS = 60 * 60_000;
const BATCH_MAX = 200;
/** NATS deletes an unused consumer after this time. */
const INACTIVE_MS = 30_000;
const LOG_INTERVAL_MS = 60_000;

/**
 * Sends the StatusClaims of WHOOSH itself: in each beat one per operation, or `idle` once per bar. All replicas follow the events, so another one can
 * continue at any time.
 */
export class OwnClaims {
  readonly #options: OwnClaimsOptions;
  readonly #operations = new OwnOperations();
  readonly #throttle = new LogThrottle<'failed'>(LOG_INTERVAL_MS);
  readonly #startedAt: number;
  #sequence = 0;
  /** The first beat of the bar in which the last claim said `idle`. */
  #idleBar: number | undefined;

  constructor(options: OwnClaimsOptions) {
    this.#options = options;
    this.#startedAt = options.clock.now();
  }

  /** Follows the events and the beat until `signal` aborts. After an error, the caller starts it again. */
  async run(signal: AbortSignal): Promise<void> {
    const { self } = this.#options;
    const leave = [
      self.onDownbeat(() => this.#operations.onDownbeat()),
      self.onBeat(async ({ replayed, windowFrom }) => {
        if (replayed !== true) await this.#report(windowFrom);
      }),
    ];
    try {
      while (!signal.aborted) await this.#followEvents(signal);
    } finally {
      for (const unsubscribe of leave) unsubscribe();
    }
  }

  async #followEvents(signal: AbortSignal): Promise<void> {
    const from =
      this.#sequence > 0
        ? { deliver_policy: DeliverPolicy.StartSequence, opt_start_seq: this.#sequence + 1 }
        : {
            deliver_policy: DeliverPolicy.StartTime,
            opt_start_time: new Date(this.#startedAt - PAST_MS).toISOString(),
          };
    const { connection, js } = this.#options.bus;
    const consumer = await js.consumers.get(STREAMS.WHOOSH_EVENTS.name, {
      filter_subjects: 'whoosh.v1.event.>',
      inactive_threshold: INACTIVE_MS,
      ...from,
    });
    for await (const message of readConsumer(consumer, { connection, batchMax: BATCH_MAX, signal })) {
      this.#sequence = message.seq;
      const read = readEvent(message.data);
      const operation = read.kind === 'event' ? toOperation(read.event) : undefined;
      if (operation) this.#operations.apply(operation, { isPast: message.time.getTime() < this.#startedAt });
    }
  }

  async #report(bar: number): Promise<void> {
    const { self, hasLock, log } = this.#options;
    const operations = this.#operations.next();
    const isIdle = operations.length === 0;
    if ((isIdle && this.#idleBar === bar) || !(await hasLock())) return;
    this.#idleBar = isIdle ? bar : undefined;
    const claims = isIdle ? [{ state: 'idle' } as const] : operations.map(toClaim);
    const results = await Promise.allSettled(claims.map((claim) => self.emitStatusClaim(claim)));
    const failed = results.find((result) => result.status === 'rejected');
    const suppressed = failed && this.#throttle.pass('failed', performance.now());
    if (failed !== undefined && suppressed !== undefined) {
      log.warn({ err: failed.reason as unknown, suppressed }, 'own StatusClaims not stored');
    }
  }
}

function toClaim({ id, state, phase, notes }: Operation) {
  return { task_id: id, state, notes: shortened(notes), metadata: { phase } };
}

/** The text of an issue can be in it, with any characters. */
function shortened(notes: string): string {
  return truncateUtf8(notes.replaceAll(/\p{Cc}+/gu, ' '), backbeat.NOTES_CHARACTERS_MAX).text;
}
