/** Changes a stack while requests, StatusClaims and tasks continue, and checks that nothing is lost or done twice. */
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { until } from '@whoosh/testkit';
import { openTask, pullRequestReady, REPOSITORY, taskOf } from '../main-workflow/main-workflow.ts';
import { ConstantLoad, lostOrRepeated } from './constant-load.ts';
import { type StackClients } from './stack-clients.ts';

const PULL_REQUEST_TIMEOUT_MS = 400_000;
/** All deliveries concern one issue, so the monitor works through those that have waited one by one, and reads Gitea for each. */
const SETTLE_TIMEOUT_MS = 300_000;

/**
 * @param gateway where the requests go
 * @param change returns the clients for the checks
 * @param importsSample whether the change replaces the sample server of an earlier release. Its token is rejected for some seconds
 */
export async function underLoad(
  stack: StackClients,
  gateway: string,
  change: () => Promise<StackClients>,
  importsSample = false,
): Promise<void> {
  const issue = await openTask(stack, `src/total-${randomUUID()}.ts`);
  const { id } = await stack.gitea.send<{ id: number }>('GET', `/repos/${REPOSITORY}`);
  const load = new ConstantLoad({
    gateway,
    userToken: stack.token,
    serviceToken: await stack.secret('service_token'),
    webhookSecret: await stack.secret('webhook_token'),
    repository: { id, full_name: REPOSITORY },
    issue,
  });
  const first = await lastReport(stack);
  let changed: StackClients;
  try {
    changed = await change();
  } finally {
    await load.stop();
  }
  console.log(
    `${load.reads} reads, ${load.tasks.length} writes, ${load.deliveries.length} deliveries, ${load.repeated} repeated, the longest took ${Math.round(load.longestMs)} ms`,
  );
  assert.deepEqual(load.failures, []);
  await until(async () => (await lostOrRepeated(changed, load)).length === 0, {
    timeoutMs: SETTLE_TIMEOUT_MS,
    everyMs: 1_000,
  }).catch(async () => assert.deepEqual(await lostOrRepeated(changed, load), []));
  if (importsSample) await repeatAfterImport(changed, issue);
  await pullRequestReady(changed, issue, PULL_REQUEST_TIMEOUT_MS);
  assert.equal(await pullRequestsOf(changed, issue), 1);
  await until(async () => (await lastReport(changed)) > first, {
    timeoutMs: SETTLE_TIMEOUT_MS,
    everyMs: 500,
    describe: 'a new BarReport',
  });
  assert.deepEqual(await gapsInReports(changed, first), []);
}

/** A round that has met the import fails with this reason, and a person asks for another one. */
async function repeatAfterImport(stack: StackClients, issue: number): Promise<void> {
  const { reason } = await until(async () => (await taskOf(stack, issue))?.result, {
    timeoutMs: PULL_REQUEST_TIMEOUT_MS,
    everyMs: 500,
  });
  if (!reason?.includes('Gitea rejects the token')) return;
  console.log('The import of the sample has ended a round. A comment starts the next one.');
  await stack.gitea.send('POST', `/repos/${REPOSITORY}/issues/${issue}/comments`, {
    body: '@whoosh try again',
  });
}

async function pullRequestsOf({ gitea }: StackClients, issue: number): Promise<number> {
  const all = await gitea.send<{ body: string }[]>('GET', `/repos/${REPOSITORY}/pulls?state=all&limit=50`);
  return all.filter(({ body }) => new RegExp(`#${issue}\\b`).test(body)).length;
}

export async function lastReport({ database }: StackClients): Promise<number> {
  const { rows } = await database.query<{ beat: string | null }>(
    'select max(to_beat) as beat from bar_reports',
  );
  return Number(rows[0]?.beat ?? -1);
}

/** Beats after `first` without a report, except those that a later report counts as missed windows. */
async function gapsInReports({ database }: StackClients, first: number): Promise<string[]> {
  const { rows } = await database.query<{ from_beat: string; to_beat: string; issues: Issue[] }>(
    'select from_beat, to_beat, issues from bar_reports where from_beat > $1 order by from_beat',
    [first],
  );
  let next = first + 1;
  return rows.flatMap(({ from_beat: from, to_beat: to, issues }) => {
    const expected = next;
    next = Number(to) + 1;
    const missed = issues.some(({ category }) => category === 'missed_windows');
    return Number(from) === expected || missed ? [] : [`from beat ${expected} to ${Number(from) - 1}`];
  });
}

interface Issue {
  readonly category: string;
}
