/** Runs one brief until its council has completed and one task until its pull request is merged, and disturbs the run in between. */
import { fileURLToPath } from 'node:url';
import { until } from '@whoosh/testkit';
import {
  addRepository,
  councilBecomes,
  deploymentsOf,
  fleetIdle,
  merge,
  openBrief,
  openInvalidIssues,
  openTask,
  pullRequestReady,
  teamBecomes,
} from './main-workflow.ts';
import { type RunningWhoosh } from './running-whoosh.ts';
import { withWarnings } from './event-history.ts';

/**
 * Settings for runs that are compared. Agents are idle until they get work, so that the same team is composed each time.
 * A bar lasts four seconds, so that a slow machine does not cause a second council round.
 */
export const QUIET = {
  BACKBEAT_WORKLOAD: fileURLToPath(new URL('quiet-fleet.yaml', import.meta.url)),
  BACKBEAT_TEMPO_BPM: '60',
};

export interface BothJobs {
  readonly brief: number;
  readonly task: number;
}

/**
 * From the start, each repository has an issue that WHOOSH cannot read. `disturb` starts when the repository and the agents are ready,
 * before the other issues are opened. The run needs `hasGiteaProxy`.
 */
export async function runBothJobs(
  whoosh: RunningWhoosh,
  disturb: (whoosh: RunningWhoosh) => void | Promise<void> = () => {},
): Promise<BothJobs> {
  return withWarnings(whoosh.directory, async () => {
    await openInvalidIssues(whoosh);
    await addRepository(whoosh);
    await fleetIdle(whoosh);
    await disturb(whoosh);
    const brief = await openBrief(whoosh);
    const task = await openTask(whoosh);
    const council = await councilBecomes(whoosh, brief, 'completed', 180_000);
    const { pull_request: pull } = await pullRequestReady(whoosh, task);
    await merge(whoosh, pull.number);
    await teamBecomes(whoosh, task, ['completed'], 60_000);
    await settled(whoosh, council.id);
    return { brief, task };
  });
}

/** Waits until the council's agents are removed, all events are published and all comments are posted. */
async function settled(whoosh: RunningWhoosh, councilId: string): Promise<void> {
  await until(
    async () => (await deploymentsOf(whoosh, councilId)).every(({ status }) => status === 'removed'),
    { timeoutMs: 90_000, describe: 'the agents of the council are removed' },
  );
  const count = async (sql: string) =>
    Number((await whoosh.database.query<{ count: string }>(sql)).rows[0]?.count);
  // Gitea closes the issue some time after the merge, and the task is completed before that.
  await until(
    async () =>
      (await count("select count(*) from tasks where kind = 'work' and issue_state = 'open'")) === 0,
    { timeoutMs: 90_000, everyMs: 100, describe: 'the monitor has read that the issue is closed' },
  );
  await until(
    async () =>
      (await count("select count(*) from issue_comments where milestone like 'need_plan_review_%'")) === 1,
    { timeoutMs: 60_000, describe: "a comment about the pull request with the council's plan" },
  );
  await until(
    async () =>
      (await count(
        'select count(*) from issue_comments where posted_sha256 is distinct from body_sha256',
      )) === 0,
    { timeoutMs: 60_000, describe: 'every comment is posted' },
  );
  for (const service of ['monitor', 'council', 'composer', 'orchestrator']) {
    await until(
      async () => (await count(`select count(*) from ${service}_outbox where published_at is null`)) === 0,
      { timeoutMs: 30_000, describe: `the outbox of ${service} is published` },
    );
  }
}
