import { type Bus, PublishRejected } from '@whoosh/bus';
import { backbeat } from '@whoosh/contracts';
import { pause } from '@whoosh/lifecycle';
import { type Backoff, backoffMs } from '@whoosh/stdx';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { listPromises } from './domain/promise-list.ts';
import { type OpenPromise } from './domain/promise-tracker.ts';
import { type ClosedWindow } from './domain/window-aggregator.ts';

/** Headers of a stored report, for the copy in the database. */
export const EPOCH_HEADER = 'Backbeat-Epoch';
export const PROMISES_HEADER = 'Backbeat-Open-Promises';
/**
 * Reports contain the open promises up to this size, and the number of all. The stream republishes the
 * headers to every agent, so they must be small. The checkpoint has all promises.
 */
const PROMISES_CHARACTERS_MAX = 8_192;
/**
 * If more reports wait for the stream, the windows are read again later. A waiting report has about 10 kB and
 * no details per agent.
 */
const REPORTS_WAITING_MAX = 1_000;

const RETRY: Backoff = { baseMs: 50, maxMs: 2_000 };
const STORE_TIMEOUT_MS = 2_000;

/** The part of a closed window that is kept until its report is stored. */
export interface WaitingReport extends Pick<ClosedWindow, 'marker' | 'report'> {
  readonly promises: string | undefined;
}

export interface ReportWriterOptions {
  readonly bus: Bus;
  readonly clusterId: string;
  readonly log: Log;
  /** This replica or another one has stored the report. */
  readonly onStored: (stored: Pick<ClosedWindow, 'marker' | 'report'>, outcome: 'stored' | 'exists') => void;
}

/**
 * Stores reports in the order of their windows. The first report of a window counts, no matter which replica
 * stored it.
 */
export class ReportWriter {
  readonly #options: ReportWriterOptions;
  readonly #waiting: WaitingReport[] = [];
  #wake = Promise.withResolvers<void>();

  constructor(options: ReportWriterOptions) {
    this.#options = options;
  }

  get waiting(): number {
    return this.#waiting.length;
  }

  /** Throws if too many reports wait. The caller must stop reading. */
  put({ marker, report, openPromises }: Pick<ClosedWindow, 'marker' | 'report' | 'openPromises'>): void {
    if (this.#waiting.length >= REPORTS_WAITING_MAX) throw new Error('too many reports wait to be stored');
    this.#waiting.push({ marker, report, promises: promisesHeader(openPromises) });
    this.#wake.resolve();
  }

  async run(signal: AbortSignal): Promise<void> {
    const stop = (): void => this.#wake.resolve();
    signal.addEventListener('abort', stop, { once: true });
    let failures = 0;
    while (!signal.aborted) {
      const [first] = this.#waiting;
      if (first === undefined) {
        await this.#wake.promise;
        this.#wake = Promise.withResolvers<void>();
        if (signal.aborted) this.#wake.resolve();
        continue;
      }
      try {
        const outcome = await this.#store(first);
        this.#waiting.shift();
        failures = 0;
        this.#options.onStored(first, outcome);
      } catch (cause) {
        failures += 1;
        this.#options.log.warn(
          { err: cause, window: first.report.window_id, failures },
          'cannot store a report, retrying',
        );
        await pause(backoffMs(RETRY, failures, Math.random()), signal);
      }
    }
    signal.removeEventListener('abort', stop);
  }

  async #store({ report, marker, promises }: WaitingReport): Promise<'stored' | 'exists'> {
    const { bus, clusterId } = this.#options;
    const subject = backbeat.storedReports.subject.at({ cluster: clusterId, window: report.window_id });
    const headers = { [EPOCH_HEADER]: String(marker.epoch), [PROMISES_HEADER]: promises };
    try {
      const { duplicate } = await bus.publishToStream(subject, report, {
        id: `${clusterId}:${report.window_id}`,
        headers,
        timeoutMs: STORE_TIMEOUT_MS,
      });
      return duplicate ? 'exists' : 'stored';
    } catch (cause) {
      if (cause instanceof PublishRejected && cause.reason === 'exists') return 'exists';
      throw cause;
    }
  }
}

/** The epoch in the header of a report; 0 without a header. */
export function epochOf(header: string | undefined): number {
  const epoch = Number(header ?? 0);
  return Number.isSafeInteger(epoch) && epoch > 0 ? epoch : 0;
}

/** Undefined without open promises. */
function promisesHeader(open: readonly OpenPromise[]): string | undefined {
  return open.length === 0 ? undefined : JSON.stringify(listPromises(open, PROMISES_CHARACTERS_MAX));
}
