import { startDeliveryRelay } from '../chaos/webhooks/delivery-relay.ts';
import { REPOSITORY } from '../main-workflow/main-workflow.ts';
import { startWhoosh, type RunningWhoosh } from '../main-workflow/running-whoosh.ts';
import { scaled, type Row } from './row.ts';

const ISSUES = 1_500;
const PAGE_ITEMS = 50;
const BIG = 'acme/storefront';
const SCAN_MS_MAX = 120_000;
const SHARE_OF_RAW_MIN = 0.8;
const OTHER_REPOSITORY_MS_MAX = 5_000;

/** Without agents: only the intake is measured. */
const ALONE = { WHOOSH_AGENT_RUNTIME: 'none', WHOOSH_SERVER_RATE_LIMIT_PER_MINUTE: '100000' };

export const initialScan: Row = {
  name: 'M8',
  what: `first scan of a repository with ${ISSUES} issues, each stored as a task; meanwhile an issue in another repository`,
  aim: 'scan ≥ 80 % of the speed of raw paging; the other issue is a task within 5 s',
  baseline: 'reading the same pages one after another, without storing anything',
  async measure() {
    await using discarding = await startDeliveryRelay();
    await using whoosh = await startWhoosh({ env: { ...ALONE, ...discarding.env } });
    const issues = scaled(ISSUES);
    await fill(whoosh, issues);
    const other = await add(whoosh, REPOSITORY);
    await stored(whoosh, other, 0);
    const rawMs = await rawPaging(whoosh);

    const startedAt = performance.now();
    const big = await add(whoosh, BIG);
    const { number } = await whoosh.gitea.open(REPOSITORY, { title: 'Meanwhile', body: '', labels: ['bug'] });
    const openedAt = performance.now();
    const otherStored = appears(whoosh, other, number).then(() => performance.now() - openedAt);
    await stored(whoosh, big, issues);
    const scanMs = performance.now() - startedAt;
    const otherMs = await otherStored;
    return {
      figures: { issues, scan_ms: Math.round(scanMs), other_repository_ms: Math.round(otherMs) },
      baseline: { raw_paging_ms: Math.round(rawMs) },
      met: rawMs / scanMs >= SHARE_OF_RAW_MIN && otherMs <= OTHER_REPOSITORY_MS_MAX,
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
