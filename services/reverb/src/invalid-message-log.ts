import { type JsMsg } from '@nats-io/jetstream';
import { LogThrottle } from '@whoosh/stdx';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { type StreamPosition } from './control-decoder.ts';
import { wrongFields } from './wrong-fields.ts';

const LOG_INTERVAL_MS = 60_000;

export interface InvalidStreamMessage {
  /** What it should have been: `claim`, `rotation` or `marker`. */
  readonly kind: string;
  readonly reason: string;
  readonly message: Pick<JsMsg, 'subject' | 'data'>;
  readonly position: StreamPosition;
}

/**
 * Logs one example of each kind and reason per minute, with the subject, the wrong fields and the sequence in
 * the claims stream. The stream keeps the message for 4 hours. It does not become a dead letter, because a
 * replay could not change a closed window.
 */
export class InvalidMessageLog {
  readonly #log: Pick<Log, 'warn'>;
  /** By kind and reason, which are a fixed set. */
  readonly #throttle = new LogThrottle(LOG_INTERVAL_MS);

  constructor(log: Pick<Log, 'warn'>) {
    this.#log = log;
  }

  record({ kind, reason, message, position }: InvalidStreamMessage, nowMs: number): void {
    const suppressed = this.#throttle.pass(`${kind} ${reason}`, nowMs);
    if (suppressed === undefined) return;
    const { subject, data } = message;
    const fields = wrongFields(kind, reason, data);
    this.#log.warn(
      { kind, reason, ...(fields && { fields }), subject, sequence: position.sequence, suppressed },
      'invalid message in the claims stream',
    );
  }
}
