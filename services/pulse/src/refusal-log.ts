import { LogThrottle } from '@whoosh/stdx';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { checkFor } from './domain/raft-refusal.ts';
import { type DriverEvent } from './beat-driver/messages.ts';

const LOG_INTERVAL_MS = 1_000;

/** Logs which connections and frames were rejected: each kind at most once per second, with the number since the last line. */
export class RefusalLog {
  readonly #node: string;
  readonly #log: Pick<Log, 'warn'>;
  readonly #throttle = new LogThrottle(LOG_INTERVAL_MS);

  constructor(node: string, log: Pick<Log, 'warn'>) {
    this.#node = node;
    this.#log = log;
  }

  handle(event: DriverEvent, nowMs: number): void {
    if (event.type === 'raft_refused') {
      const { reason, count } = event;
      this.#write('Raft connection rejected', { reason, check: checkFor(reason) }, count, nowMs);
    }
    // Copies are a normal result of publishing twice.
    if (event.type === 'ignored' && event.reason !== 'seen') {
      this.#write('frame rejected', { reason: event.reason }, 1, nowMs);
    }
  }

  #write(
    message: string,
    fields: { readonly reason: string; readonly check?: string },
    more: number,
    nowMs: number,
  ): void {
    const suppressed = this.#throttle.pass(`${message} ${fields.reason}`, nowMs, more);
    if (suppressed === undefined) return;
    this.#log.warn({ node: this.#node, ...fields, count: suppressed + more }, message);
  }
}
