import { type Log } from '@whoosh/lifecycle/telemetry';
import { type DriverEvent, type DriverSnapshot } from './beat-driver/messages.ts';

/** Logs once when the leader changes. Operators look for this when a beat is missing. */
export class LeaderLog {
  readonly #node: string;
  readonly #log: Pick<Log, 'info' | 'warn'>;
  #known = '';

  constructor(node: string, log: Pick<Log, 'info' | 'warn'>) {
    this.#node = node;
    this.#log = log;
  }

  handle(event: DriverEvent): void {
    if (event.type === 'role' || event.type === 'started') this.#see(event.snapshot);
  }

  #see({ leader, term, beat }: DriverSnapshot): void {
    const known = leader === null ? '' : `${term} ${leader}`;
    if (known === this.#known) return;
    this.#known = known;
    const fields = { node: this.#node, term, beat: beat?.index ?? null };
    if (leader === null) this.#log.warn(fields, 'no leader');
    else if (leader === this.#node) this.#log.info(fields, 'this node leads');
    else this.#log.info({ ...fields, leader }, 'this node follows');
  }
}
