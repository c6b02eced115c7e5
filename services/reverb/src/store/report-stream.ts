import { windowIdOf } from '@whoosh/beat-rules';
import { backbeat } from '@whoosh/contracts';
import { parseJson } from '@whoosh/stdx';
import { isBehind, type ListedReport, type ReportCursor } from '../domain/report-cursor.ts';
import { EPOCH_HEADER, epochOf } from '../report-writer.ts';
import { type ReportSource, type SourceMessage } from './report-source.ts';

/** Size of the first step backwards, for each requested report. Each further step is twice as large. */
const STEP_PER_REPORT = 2;
const STEP_MAX = 65_536;

/**
 * Reads reports from the stream, which keeps them for seven days. The stream is authoritative, and the only
 * source without a database.
 */
export class ReportStream {
  readonly #source: ReportSource;
  readonly #clusterId: string;

  constructor(source: ReportSource, clusterId: string) {
    this.#source = source;
    this.#clusterId = clusterId;
  }

  async get(windowId: string): Promise<backbeat.StoredReport | undefined> {
    const message = await this.#source.get(windowId);
    return message && this.#read(message)?.stored;
  }

  /** Newest first, back to the beginning of the stream. */
  async list(limit: number, cursor: ReportCursor): Promise<ListedReport[]> {
    const { first, last } = await this.#source.bounds();
    const before = await this.#resolve(cursor, first, last);
    const reports: ListedReport[] = [];
    let end = (await this.#placeOf(before)) ?? last + 1;
    let step = limit * STEP_PER_REPORT;
    while (end > first && reports.length < limit) {
      const start = Math.max(first, end - step);
      const older = await this.#readBack(start, end, limit - reports.length, before);
      reports.push(...older);
      end = start;
      step = Math.min(STEP_MAX, step * 2);
    }
    return reports;
  }

  /** Without an epoch, the cursor means the newest one. */
  async #resolve(cursor: ReportCursor, first: number, last: number): Promise<ReportCursor> {
    if (cursor.beat === undefined || cursor.epoch !== undefined) return cursor;
    let step = STEP_PER_REPORT;
    for (let end = last + 1; end > first; step = Math.min(STEP_MAX, step * 2)) {
      const start = Math.max(first, end - step);
      const [newest] = await this.#readBack(start, end, 1, {});
      if (newest !== undefined) return { ...cursor, epoch: newest.epoch };
      end = start;
    }
    return cursor;
  }

  /** The position of the window where the page begins, so that newer reports are not read again. */
  async #placeOf({ epoch, beat }: ReportCursor): Promise<number | undefined> {
    if (epoch === undefined || beat === undefined) return undefined;
    return (await this.#source.get(windowIdOf(this.#clusterId, epoch, beat)))?.sequence;
  }

  /** Reads the newest reports of a part of the stream, newest first. */
  async #readBack(start: number, end: number, limit: number, before: ReportCursor): Promise<ListedReport[]> {
    let found: ListedReport[] = [];
    for await (const message of this.#source.read(start, end)) {
      const listed = this.#read(message);
      if (listed === undefined || !isBehind(listed, before, before.epoch ?? 0)) continue;
      found.push(listed);
      if (found.length >= 2 * limit) found = found.slice(-limit);
    }
    return found.slice(-limit).toReversed();
  }

  #read(message: SourceMessage): ListedReport | undefined {
    const report = backbeat.BarReport.safeParse(parseJson(message.data));
    if (!report.success) return undefined;
    const stored = {
      cluster_id: this.#clusterId,
      report: report.data,
      recorded_at: message.storedAt.toISOString(),
    };
    return { stored, epoch: epochOf(message.header(EPOCH_HEADER)) };
  }
}
