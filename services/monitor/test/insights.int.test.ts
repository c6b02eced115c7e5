/** The insights from a real Gitea, in the REST call and in the metrics of two replicas. The tests build on each other. */
import { CallError, insights, type RequestOf, usage } from '@whoosh/contracts';
import { newRegistry, type Registry } from '@whoosh/lifecycle/telemetry';
import { until } from '@whoosh/testkit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type GiteaEnvironment, openGiteaEnvironment, REPO, untilInForge } from './running-monitor.ts';
import { type QueuedPull, RunningQueue } from './running-queue.ts';

const TIMEOUT_MS = 180_000;
const resources = new AsyncDisposableStack();
const spent: { task_id: string; agents: usage.AgentCost[] }[] = [];
let environment: GiteaEnvironment;
let queue: RunningQueue;
let isOrchestratorUp = true;
let closed: QueuedPull;

beforeAll(async () => {
  environment = resources.use(await openGiteaEnvironment());
  queue = new RunningQueue(environment);
  const began = new Date().toISOString();
  environment.bus.serve(usage.listTaskCosts, async () => {
    if (!isOrchestratorUp) throw new CallError('unavailable', 'The database does not answer.');
    const day = began.slice(0, 10);
    return { day, items: spent, next: null, open_day: day, kept_since: began };
  });
  resources.use(await environment.startMonitor());
  await queue.watch();
});
afterAll(() => resources.disposeAsync());

const read = (filter: Partial<RequestOf<typeof insights.getInsights>> = {}) =>
  environment.bus.call(insights.getInsights, { days: 30, ...filter });
const untilTotal = async (figures: Partial<insights.Figures>) => {
  await expect
    .poll(async () => (await read()).total, { timeout: 30_000, interval: 300 })
    .toMatchObject(figures);
};
const send = (method: string, { number }: QueuedPull, path: string, body?: object) =>
  environment.dev.send(method, `/repos/${REPO}/pulls/${number}${path}`, body);

async function open(usd: number, estimatedUsd = 0): Promise<QueuedPull> {
  const pull = await queue.open();
  const cost = { cost: usd * 1e6, estimated_cost: estimatedUsd * 1e6 };
  const agent = { first_call_at: new Date().toISOString(), profile: 'claude', ...cost };
  spent.push({ task_id: pull.task.id, agents: [agent] });
  return pull;
}

/** Gitea refuses a merge while it looks for conflicts. */
async function merge(pull: QueuedPull, style: string): Promise<void> {
  const body = { Do: style, delete_branch_after_merge: true };
  const isMerged = () =>
    send('POST', pull, '/merge', body).then(
      () => true,
      () => false,
    );
  await untilInForge(isMerged, { timeoutMs: 60_000, describe: `the merge of #${pull.number}` });
}

test(
  'an open pull request gives no figure, and its cost does not count yet',
  async () => {
    closed = await open(2);
    expect((await read()).total).toMatchObject({
      merged_share: null,
      unchanged_share: null,
      median_seconds_to_merge: null,
      cost_per_merged_usd: null,
      cost_usd: 0,
      unfinished_usd: 2,
    });
  },
  TIMEOUT_MS,
);

test(
  'a closed pull request counts until it is reopened',
  async () => {
    await send('PATCH', closed, '', { state: 'closed' });
    await untilTotal({ closed: 1, merged_share: 0, unmerged_usd: 2, cost_per_merged_usd: null });
    await send('PATCH', closed, '', { state: 'open' });
    await untilTotal({ closed: 0, merged_share: null });
    await send('PATCH', closed, '', { state: 'closed' });
    await untilTotal({ closed: 1 });
  },
  TIMEOUT_MS,
);

test(
  'the merge of the base by the merge queue is no change, and closed work adds to the cost',
  async () => {
    const pull = await open(1, 0.25);
    await queue.pushToBase({ '.whoosh.yaml': 'merge: approved\n' });
    await queue.approve(pull);
    await queue.until(pull, 'merged');
    expect(await queue.parents((await queue.pull(pull)).head.sha)).toHaveLength(2);
    await untilTotal({ merged: 1, unchanged_share: 1, cost_per_merged_usd: 3, estimated_usd: 0.25 });
  },
  TIMEOUT_MS,
);

test(
  "a person's commit is a change, also after a squash that deletes the branch",
  async () => {
    const pull = await open(3);
    await environment.dev.commit(REPO, { branch: pull.branch, files: { 'fix.txt': 'better\n' } });
    await until(async () => (await queue.pull(pull)).head.sha !== pull.head);
    await merge(pull, 'squash');
    await untilTotal({ merged: 2, changed: 1, unchanged_share: 0.5, cost_per_merged_usd: 3 });
  },
  TIMEOUT_MS,
);

test(
  "a person's merge of the base is no change, a request is counted apart, and a missing cost is unknown",
  async () => {
    const pull = await queue.open();
    await queue.pushToBase();
    await send('POST', pull, '/update?style=merge');
    await environment.dev.review(REPO, pull.number, { event: 'REQUEST_CHANGES', body: 'Rename it.' });
    await until(async () => (await queue.feedback(pull)).length > 0);
    await merge(pull, 'merge');
    await untilTotal({ merged: 3, merged_share: 0.75, unchanged: 2, changes_requested: 1, cost_unknown: 1 });
    const { total, repositories, profiles } = await read();
    expect(total).toMatchObject({ cost_per_merged_usd: 3, time_unknown: 0, change_unknown: 0 });
    expect([repositories, profiles]).toMatchObject([
      [{ name: REPO, ...total }],
      [{ name: 'claude', ...total }],
    ]);
  },
  TIMEOUT_MS,
);

test(
  'a pull request that a new attempt replaces counts as closed',
  async () => {
    const { task } = await open(1);
    const issue = `/repos/${REPO}/issues/${task.number}`;
    await environment.dev.send('PATCH', issue, { state: 'closed' });
    const isCancelled = `select 1 from tasks where id = $1 and status = 'cancelled'`;
    await until(async () => (await environment.sql.query(isCancelled, [task.id])).rowCount === 1);
    await environment.dev.send('PATCH', issue, { state: 'open' });
    await untilTotal({ closed: 2, unmerged_usd: 3 });
  },
  TIMEOUT_MS,
);

async function gauges(registry: Registry, name: string): Promise<Record<string, number>> {
  const { values } = await registry.getSingleMetric(`whoosh_insights_${name}`)!.get();
  return Object.fromEntries(values.map(({ labels, value }) => [Object.values(labels).join(' '), value]));
}

test('two replicas that have just started export the figures of the call', async () => {
  const registries = [newRegistry('monitor'), newRegistry('monitor')];
  for (const registry of registries) resources.use(await environment.startMonitor({ registry }));
  const { total } = await read();
  for (const [name, figure] of [
    ['merged_ratio', 'merged_share'],
    ['unchanged_ratio', 'unchanged_share'],
    ['time_to_merge_seconds', 'median_seconds_to_merge'],
    ['cost_per_merged_usd', 'cost_per_merged_usd'],
    ['estimated_usd', 'estimated_usd'],
  ] as const) {
    const groups = ['all', `repository ${REPO}`, 'profile claude'];
    const labels = ['7d', '30d'].flatMap((period) => groups.map((group) => `${period} ${group}`));
    const expected = Object.fromEntries(labels.map((label) => [label, total[figure]]));
    for (const registry of registries) expect(await gauges(registry, name)).toEqual(expected);
  }
  expect(total.cost_usd).toBe(7);
});

test('without the orchestrator, the stored figures are marked as not current', async () => {
  isOrchestratorUp = false;
  expect(await read()).toMatchObject({ is_current: false, total: { cost_usd: 7 } });
});
