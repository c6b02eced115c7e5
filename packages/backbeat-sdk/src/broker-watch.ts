import { ConnectionReport } from '@whoosh/nats-connect';
import { type BeatLink, type LinkLog } from './beat-link.ts';

/** A pulse stores its newest frame, and a new link starts from it. So a longer silence means that no pulse has this cluster. */
const FIRST_BEAT_MS = 5_000;

/** The log of a program that passes none. Otherwise it would wait without any output. */
export const PROCESS_WARNINGS: LinkLog = {
  info: () => undefined,
  warn: (fields, message) => process.emitWarning(`${message} ${JSON.stringify(fields)}`, 'BackbeatWarning'),
};

/** Reports the state of NATS for one link: until the first connection from its attempts, then from the link. */
export class BrokerWatch {
  readonly #report: ConnectionReport;
  readonly #log: LinkLog | undefined;
  #link: BeatLink | undefined;

  constructor(options: { readonly servers: readonly string[]; readonly log: LinkLog | undefined }) {
    this.#report = new ConnectionReport(options);
    this.#log = options.log;
  }

  readonly failed = (reasons: string): void => this.#report.failed(reasons);

  reached(): void {
    this.#report.connected();
  }

  subscribed(link: BeatLink): void {
    this.#link = link;
  }

  /** Warns once when the link gets no beat. */
  expectFirstBeat(link: BeatLink): Disposable {
    return setTimeout(() => {
      if (link.current !== undefined) return;
      this.#log?.warn({ clusterId: link.clusterId }, 'no beat yet: check clusterId, and that a pulse runs');
    }, FIRST_BEAT_MS).unref();
  }

  /** True, or the reason. A closed link needs no connection. */
  readonly verdict = (): true | string => {
    if (this.#link !== undefined) {
      return this.#link.isClosed || this.#link.isConnected ? true : 'connection lost, reconnecting';
    }
    const status = this.#report.status();
    return status === true ? 'not subscribed to beats yet' : status;
  };
}
