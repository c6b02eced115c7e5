import { addRepository, REPOSITORY } from '../../main-workflow/main-workflow.ts';
import { type RunningWhoosh } from '../../main-workflow/running-whoosh.ts';
import { scaled, type Row } from '../row.ts';
import { startQuietWhoosh } from '../systems/quiet-whoosh.ts';

const ISSUES = scaled(1_500, 10);
const PAGE_ITEMS = 50;
const BIG = 'acme/storefront';
const SCAN_MS_MAX = 120_000;
const SHARE_OF_RAW_MIN = 0.6;
const OTHER_REPOSITORY_MS_MAX = 5_000;

export const initialScan: Row = {
  name: 'M8',
  subject: 'intake',
  method: `A repository with ${ISSUES.toLocaleString('en-US')} issues is added, and each becomes a task. No webhook arrives. The baseline reads the same pages one after another, and stores nothing.`,
  async measure() {
    await using whoosh = await startQuietWhoosh({ WHOOSH_MONITOR_POLL_INTERVAL: '' });
    await fill(whoosh, ISSUES);
    await addRepository(whoosh);
    const { rows } = await whoosh.database.query<{ id: string }>(
      'select id from repositories where full_name = $1',
      [REPOSITORY],
    );
    const other = rows[0]?.id ?? '';
    await stored(whoosh, other, 0);
    const rawMs = await rawPaging(whoosh);

    const startedAt = performance.now();
    const big = await add(whoosh, BIG);
    const { number } = await whoosh.gitea.open(REPOSITORY, {
      title: 'Meanwhile',
      body: '',
      labels: ['bzzz-task'],
    });
    const openedAt = performance.now();
    const otherStored = appears(whoosh, other, number).then(() => performance.now() - openedAt);
    await stored(whoosh, big, ISSUES);
    const scanMs = performance.now() - startedAt;
    const otherMs = await otherStored;
    return {
      lines: [
        {
          what: 'first scan of a repository',
          figure: (ISSUES / scanMs) * 1_000,
          unit: 'issues/s',
          baseline: { what: 'raw paging', figure: (ISSUES / rawMs) * 1_000 },
          aim: { ratioMin: SHARE_OF_RAW_MIN },
        },
        {
          what: 'issue of another repository → task, meanwhile',
          figure: otherMs,
          unit: 'ms',
          aim: { max: OTHER_REPOSITORY_MS_MAX },
        },
      ],
      figures: { issues: ISSUES, scan_ms: Math.round(scanMs), other_repository_ms: Math.round(otherMs) },
      baseline: { raw_paging_ms: Math.round(rawMs) },
    };
  },
};

async function fill(whoosh: RunningWhoosh, issues: number): Promise<void> {
  const body = 'The order list shows a wrong total when a line was returned.\n'.repeat(10);
  for (let number = 1; number <= issues; number++)
    await whoosh.gitea.send('POST', `/repos/${BIG}/issues`, { title: `Issue ${number}`, body });
}

/** Every issue becomes a task, so the scan has to store them all. */
async function add(whoosh: RunningWhoosh, fullName: string): Promise<string> {
  const request = { full_name: fullName, chorus_labels_only: false };
  const { id } = await whoosh.rest.post<{ id: string }>('/api/v1/repositories', request);
  return id;
}

async function rawPaging(whoosh: RunningWhoosh): Promise<number> {
  const startedAt = performance.now();
  for (let page = 1, received = PAGE_ITEMS; received === PAGE_ITEMS; page++) {
    const path = `/repos/${BIG}/issues?state=all&type=issues&limit=${PAGE_ITEMS}&page=${page}`;
    received = (await whoosh.gitea.send<unknown[]>('GET', path)).length;
  }
  return performance.now() - startedAt;
}

/** Waits until a scan has ended, and checks that it has stored all issues. */
async function stored(whoosh: RunningWhoosh, id: string, issues: number): Promise<void> {
  const isScanned = 'select from repositories where id = $1 and last_sweep_at is not null';
  await found(whoosh, isScanned, [id]);
  const { rows } = await whoosh.database.query<{ count: number }>(
    'select count(*)::int as count from tasks where repository_id = $1',
    [id],
  );
  if ((rows[0]?.count ?? 0) < issues) throw new Error(`only ${rows[0]?.count} of ${issues} issues are tasks`);
}

function appears(whoosh: RunningWhoosh, id: string, number: number): Promise<void> {
  return found(whoosh, 'select from tasks where repository_id = $1 and number = $2', [id, number]);
}

async function found(whoosh: RunningWhoosh, sql: string, values: readonly unknown[]): Promise<void> {
  for (const startedAt = performance.now(); performance.now() - startedAt < SCAN_MS_MAX;) {
    if (((await whoosh.database.query(sql, [...values])).rowCount ?? 0) > 0) return;
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
  throw new Error(`not found within ${SCAN_MS_MAX} ms: ${sql}`);
}
