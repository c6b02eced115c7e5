import { backbeat, STREAMS } from '@whoosh/contracts';
import { until } from '@whoosh/testkit';
import { numbersOf, referenceReports, type ReportNumbers } from '@whoosh/testkit/reference-model';
import { type RunningWhoosh } from '../../main-workflow/running-whoosh.ts';
import { type WireRecorder } from '../backbeat/wire-recorder.ts';
import { type BeatRecord } from './beat-rules.ts';
import { type ClaimsRecord } from './claims-record.ts';
import { storedMessages } from './collect-record.ts';

/** After the loss of a reverb, NATS delivers its last report again after 30 s. */
const ROWS_TIMEOUT_MS = 60_000;

/** Reads the reports in the stream and the database, and computes them again from the claims. */
export async function collectBeats(
  whoosh: RunningWhoosh,
  { frames, reports: heard }: WireRecorder,
  claims: ClaimsRecord,
): Promise<BeatRecord> {
  const stored = await storedMessages(whoosh.nats, STREAMS.BACKBEAT_REPORTS.name);
  let rows: readonly ReportNumbers[] = [];
  const isComplete = async () => (rows = await readRows(whoosh)).length >= stored.length;
  // The rules report what is missing.
  await until(isComplete, { timeoutMs: ROWS_TIMEOUT_MS, everyMs: 500 }).catch(() => undefined);
  const { messages, missing: missingClaims } = await claims.read();
  const recomputed = referenceReports(messages);
  return {
    cluster: whoosh.cluster,
    frames: [...frames],
    heard: [...heard],
    stored,
    rows,
    recomputed,
    missingClaims,
  };
}

async function readRows({ database }: RunningWhoosh): Promise<readonly ReportNumbers[]> {
  const { rows } = await database.query<{ report: object }>(
    `select to_jsonb(bar_reports) - '{cluster_id,epoch,open_promises,stream_sequence,recorded_at,may_expire_early}'::text[] as report
     from bar_reports`,
  );
  return rows.map(({ report }) =>
    numbersOf(backbeat.BarReport.parse({ type: 'backbeat.barreport.v1', ...report })),
  );
}
