/** Each source of upkeep with its runs. The pull request of the schedule is open, and one source is paused. */
import { type upkeep } from '@whoosh/contracts';
import { expect } from 'vitest';
import { type RunningWhoosh } from '../../main-workflow/running-whoosh.ts';
import { playFailedUpdate } from '../../upkeep/failed-update.ts';
import { playFirstReview } from '../../upkeep/first-review.ts';
import { playRedBranch } from '../../upkeep/red-branch.ts';
import { WAIT } from '../../upkeep/scene.ts';
import { playSchedule } from '../../upkeep/schedule.ts';
import { scriptedBot } from '../../upkeep/update-bots.ts';

export const UPKEEP_ENV = { WHOOSH_UPKEEP: 'unisolated' };

const killNothing = () => {};

export async function storeUpkeep(whoosh: RunningWhoosh): Promise<void> {
  await Promise.all([
    playRedBranch(whoosh, killNothing),
    playSchedule(whoosh, killNothing),
    playFirstReview(whoosh),
    playFailedUpdate(whoosh, scriptedBot),
  ]);
  const { items } = await whoosh.rest.get<upkeep.Overview>('/api/v1/upkeep');
  const source = 'failed-updates';
  const id = items.find(({ name }) => name === source)?.repository_id;
  await whoosh.rest.post(`/api/v1/repositories/${id}/upkeep`, { source, action: 'pause' });
}

export async function expectStoredUpkeep({ rest, database }: RunningWhoosh, startedAt: Date): Promise<void> {
  const rows = async (sql: string) => (await database.query(sql, [startedAt])).rows;
  await database.query('update upkeep_repositories set due_at = $1', [startedAt]);
  await expect
    .poll(() => rows('select from upkeep_repositories where due_at <= $1'), { timeout: WAIT.timeoutMs })
    .toEqual([]);
  const { items, problems } = await rest.get<upkeep.Overview>('/api/v1/upkeep');
  expect(problems).toEqual([]);
  expect(items.toSorted((a, b) => a.name.localeCompare(b.name))).toMatchObject([
    { name: 'chore', last_run: { result: null, issue: 1, pull_request: 2 } },
    { name: 'failed-updates', state: 'paused', last_run: { result: 'merged' } },
    { name: 'first-review', state: 'on', last_run: { result: 'reported' } },
    { name: 'red-branch', state: 'on' },
  ]);
  expect(
    await rows(
      "select result from upkeep_runs where source = 'red-branch' and created_at < $1 and not facts ? 'isRecheck'",
    ),
  ).toEqual([{ result: 'merged' }]);
  // Only the check of the tip with the merged repair may follow, unless the release has made it already.
  const rechecks = await database.query("select from upkeep_runs where facts ? 'isRecheck'");
  expect(rechecks.rowCount).toBeLessThanOrEqual(1);
  expect(
    await rows("select source, cause from upkeep_runs where created_at > $1 and not facts ? 'isRecheck'"),
  ).toEqual([]);
}
