import { AckPolicy, type JsMsg } from '@nats-io/jetstream';
import { type Bus, readConsumer } from '@whoosh/bus';
import { backbeat, reportsConsumer, STREAMS } from '@whoosh/contracts';
import { pause } from '@whoosh/lifecycle';
import { type Backoff, backoffMs, parseJson } from '@whoosh/stdx';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { type InvalidMessage } from './domain/entry.ts';
import { NO_PROMISES, type PromiseList, readPromiseList } from './domain/promise-list.ts';
import { EPOCH_HEADER, epochOf, PROMISES_HEADER } from './report-writer.ts';
import { Sweep } from './report-sweep.ts';
import { type ReportStore } from './store/reports.ts';

const STREAM = STREAMS.BACKBEAT_REPORTS.name;
const ACK_WAIT_MS = 30_000;
const BATCH_MAX = 100;
const RETRY: Backoff = { baseMs: 200, maxMs: 10_000 };
/** Invalid data and broken constraints (PostgreSQL, appendix A). A retry cannot fix them. */
const ROW_AT_FAULT = /^2[23]...$/;

export interface ProjectionOptions {
  readonly bus: Bus;
  readonly clusterId: string;
  readonly store: ReportStore;
  readonly log: Log;
  readonly onState: (state: 'connected' | 'away') => void;
  /** Called for a stored report that is skipped. */
  readonly onBroken: (broken: InvalidMessage) => void;
}

/**
 * Copies the report stream into the table `bar_reports`. While the database is unavailable, it waits; the
 * stream keeps seven days. All replicas share one durable consumer. A repeated row changes nothing. It also
 * deletes some old rows with each report.
 */
export async function runProjection(options: ProjectionOptions, signal: AbortSignal): Promise<void> {
  const sweep = new Sweep(options);
  while (!signal.aborted) await projectUntilReconnect(options, sweep, signal);
}

async function projectUntilReconnect(
  options: ProjectionOptions,
  sweep: Sweep,
  signal: AbortSignal,
): Promise<void> {
  const { bus, clusterId } = options;
  const name = reportsConsumer(clusterId);
  await bus.jsm.consumers.add(STREAM, {
    durable_name: name,
    filter_subject: backbeat.storedReports.subject.at({ cluster: clusterId, window: 'x' }).replace(/x$/, '*'),
    ack_policy: AckPolicy.Explicit,
    ack_wait: ACK_WAIT_MS * 1_000_000,
    max_deliver: -1,
  });
  const consumer = await bus.js.consumers.get(STREAM, name);
  const reading = { connection: bus.connection, batchMax: BATCH_MAX, signal };
  for await (const message of readConsumer(consumer, reading)) {
    await project(message, options, signal);
    if (signal.aborted) break;
    await sweep.step();
  }
}

async function project(
  message: JsMsg,
  { clusterId, store, log, onState, onBroken }: ProjectionOptions,
  signal: AbortSignal,
): Promise<void> {
  const report = backbeat.BarReport.safeParse(parseJson(message.data));
  if (!report.success) {
    log.debug({ subject: message.subject, sequence: message.seq }, 'a stored report breaks its contract');
    onBroken({ what: 'report', reason: 'schema' });
    message.term('not a report');
    return;
  }
  for (let attempt = 1; !signal.aborted; attempt += 1) {
    try {
      await store.record({
        clusterId,
        epoch: epochOf(message.headers?.get(EPOCH_HEADER)),
        report: report.data,
        openPromises: promisesOf(message),
        streamSequence: message.seq,
        recordedAt: new Date(Date.parse(message.timestamp)),
      });
      onState('connected');
      message.ack();
      return;
    } catch (cause) {
      if (isRowAtFault(cause)) {
        // The report stays in the stream. The reports behind it must not wait for it.
        log.debug(
          { err: cause, subject: message.subject, sequence: message.seq },
          'the database rejects a report, skipping it',
        );
        onBroken({ what: 'report', reason: 'no_row' });
        message.term('not a row');
        return;
      }
      onState('away');
      log.warn({ err: cause, attempt }, 'cannot write a report to the database, retrying');
      message.working();
      await pause(backoffMs(RETRY, attempt, Math.random()), signal);
    }
  }
}

function isRowAtFault(cause: unknown): boolean {
  return ROW_AT_FAULT.test(String((cause as { code?: unknown } | null)?.code));
}

function promisesOf(message: JsMsg): PromiseList {
  const text = message.headers?.get(PROMISES_HEADER) ?? '';
  if (text === '') return NO_PROMISES;
  return readPromiseList(parseJson(new TextEncoder().encode(text))) ?? NO_PROMISES;
}
