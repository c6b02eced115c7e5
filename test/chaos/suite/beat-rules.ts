/** What must be true of beats, claims and BarReports after a run with faults. */
import { isDeepStrictEqual } from 'node:util';
import { backbeat } from '@whoosh/contracts';
import { numbersOf, type ReportNumbers } from '@whoosh/testkit/reference-model';
import { type HeardReport, judgeReports, type StoredReport } from '../backbeat/report-rules.ts';
import { type Excuse, type HeardFrame, judgeWire } from '../backbeat/wire-rules.ts';

export interface BeatRecord {
  readonly cluster: string;
  /** What a subscriber on each NATS server received. */
  readonly frames: readonly HeardFrame[];
  readonly heard: readonly HeardReport[];
  /** The reports in the stream. */
  readonly stored: readonly StoredReport[];
  /** The reports in the table `bar_reports`. */
  readonly rows: readonly ReportNumbers[];
  /** The reports that follow from the stored claims. */
  readonly recomputed: readonly ReportNumbers[];
  /** How many claims were deleted before they were recorded. */
  readonly missingClaims: number;
  /** By how much the wall clock was set, each time. */
  readonly clockStepsMs?: readonly number[] | undefined;
  /** The faults that can break connections to NATS, each until its recovery. */
  readonly natsFaults?: readonly Pick<Excuse, 'fromMs' | 'toMs'>[];
}

/** More than the agents of the suite at any time. */
const AGENTS_MAX = 100;
/** Suspended pulses send late beats, and a busy machine delays them. The part `nemesis` judges their times. */
const ALWAYS: Excuse = { fromMs: 0, toMs: Infinity };

/** All violations, as text. */
export function judgeBeats(record: BeatRecord): readonly string[] {
  const { cluster, stored, heard, rows, recomputed, missingClaims } = record;
  const excuses = [ALWAYS, ...(record.natsFaults ?? []).map((time) => ({ ...time, breaksNats: true }))];
  const { violations, accepted } = judgeWire(record.frames, cluster, excuses, record.clockStepsMs);
  const frames = accepted.map(({ frame }) => frame);
  const reports = stored.map(({ text }) => numbersOf(backbeat.BarReport.parse(JSON.parse(text))));
  return [
    ...violations,
    ...judgeReports({ cluster, stored, heard, frames, agentsMax: AGENTS_MAX }),
    ...differences(reports, rows, 'the table'),
    ...differences(reports, recomputed, 'the recomputation'),
    ...(missingClaims > 0 ? [`${missingClaims} claims were deleted before they were recorded`] : []),
  ];
}

function* differences(
  reports: readonly ReportNumbers[],
  others: readonly ReportNumbers[],
  place: string,
): Generator<string> {
  const expected = new Map(others.map((report) => [report.window_id, report]));
  for (const report of reports) {
    const other = expected.get(report.window_id);
    if (!isDeepStrictEqual(report, other))
      yield `${place} has ${JSON.stringify(other) ?? 'nothing'} for the report ${JSON.stringify(report)}`;
  }
}
