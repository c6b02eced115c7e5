/** Checks and proof after a change of the base or the environment, and the mark "not set up". */
import { randomUUID } from 'node:crypto';
import {
  deployments,
  environments,
  organisations,
  repositories,
  taskDetails,
  type work,
} from '@whoosh/contracts';
import { agentSeat } from '@whoosh/contracts/testing';
import { until } from '@whoosh/testkit';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { REPO } from './running-monitor.ts';
import { deploymentOf, PASSED, rulesFile } from './running-queue.ts';
import { openWorkEnvironment, type WorkEnvironment } from './running-work.ts';
import { GOOD, PROVEN, reconcile, statuses, untilSaid } from './watch-pull-request.ts';

const DEAD: work.CheckResult = { ...PASSED, status: 'could_not_run', cause: 'service' };
const NOT_CHECKED = { ...GOOD, checks: [DEAD], proof: { ...PROVEN, verdict: 'unknown' as const, tests: [] } };

let on: WorkEnvironment;
let base: work.RoundBase;
let head: string;

beforeEach(async () => {
  on = await openWorkEnvironment();
  on.environment.bus.serve(environments.deployRun, async ({ run_id: id, project }) =>
    deploymentOf(id, project),
  );
  base = {
    branch: 'main',
    commit: await push(rulesFile('checks: [make]')),
    is_empty: false,
    notices: ['No server.'],
  };
  await on.newTask();
  head = await on.commit('retry');
});
afterEach(() => on[Symbol.asyncDispose]());

const push = (files: Record<string, string>) => on.dev.commit(REPO, { branch: 'main', files });
const openRuns = async () =>
  (await on.environment.sql.query<{ id: string }>('select id from environment_runs where ended_at is null'))
    .rows;
const readProblem = async () =>
  (await on.environment.bus.call(repositories.listRepositories, { limit: 1 })).items[0]?.setup_problem?.cause;

/** Plays the host of the next run, and returns what it was asked for. With null, the run breaks. */
async function playRun(found: Partial<environments.RunReport> | null = {}) {
  const { bus } = on.environment;
  const { id } = await until(async () => (await openRuns())[0], { describe: 'a run' });
  const seat = randomUUID();
  on.seats.set(seat, agentSeat({ owner_kind: 'run', owner_id: id, task_id: null }));
  const principal = { kind: 'agent', id: 'host', role: 'agent', deployment_id: seat, generation: 1 } as const;
  const asked = (await bus.call(environments.getRunWork, { id }, { principal })).head;
  const lists = { recognised: [], steps: [], notices: [], proposed_file: null, merged_into: [] };
  const place = { branch: 'main', commit: asked?.commit ?? head, has_rules_file: true };
  const report = found && {
    ...place,
    ...lists,
    checks: [PASSED],
    proof: asked?.renewal?.proof && PROVEN,
    ...found,
  };
  await bus.call(
    environments.submitRun,
    { id, outcome: found ? 'passed' : 'failed', reason: null, report },
    { principal },
  );
  return asked;
}

test('a draft that is not checked becomes ready after a repair of the base, and keeps its new proof after an update', async () => {
  await on.submit({ ...NOT_CHECKED, head, base, notices: ['No server.', 'Left out.'] });
  await untilSaid(on, 'is a draft, because');
  expect([await readProblem(), await openRuns()]).toEqual(['service', []]);
  await push({ other: '' });
  await until(async () => (await openRuns()).length > 0);
  await push({ repair: '' });
  await playRun({ checks: [DEAD], proof: NOT_CHECKED.proof });
  expect(await playRun()).toMatchObject({ commit: head, renewal: { proof: { kind: 'fix' } } });
  const { body } = await untilSaid(on, 'is ready for review');
  expect(['passes now', 'Left out.', 'No server.'].map((text) => body.includes(text))).toEqual([
    true,
    true,
    false,
  ]);
  expect(await readProblem()).toBeUndefined();
  const { id } = await on.task();
  const readEvidence = async () => (await on.environment.bus.call(taskDetails.getDetails, { id })).evidence;
  expect(await readEvidence()).toMatchObject({ checks: { verdict: 'passed' }, proof: PROVEN });

  await on.environment.ownForge.repository(on.environment.giteaId).merging.updateBranch(2);
  const update = await playRun({ merged_into: [head] });
  expect(update?.renewal).toEqual({});
  await until(async () => (await statuses(on, update!.commit))[1]?.includes('success'));
});

test('the details of a task name the host that checks its head, until the run has ended', async () => {
  const { bus } = on.environment;
  bus.serve(deployments.listDeployments, async ({ owner_id: id }) => ({
    items: id ? [{ ...deploymentOf(id, REPO), agent_id: 'host' }] : [],
    next_cursor: null,
  }));
  const { id } = await on.submit({ ...NOT_CHECKED, head, base });
  const readHost = async () => (await bus.call(taskDetails.getDetails, { id })).checking_agent_id;
  await untilSaid(on, 'is a draft, because');
  await push({ repair: '' });
  expect(await until(readHost)).toBe('host');
  await playRun();
  await until(async () => (await readHost()) === undefined);
});

test('a setup run that passes removes the mark, and a refusal of a hook outlasts the new checks', async () => {
  const hook = { ...PASSED, name: 'git hook pre-push', status: 'failed', is_hook: true } as const;
  const { repository_id: id } = await on.submit({ ...NOT_CHECKED, checks: [DEAD, hook], head, base });
  await untilSaid(on, 'is a draft, because');
  await on.environment.bus.call(environments.startSetup, { repository_id: id! });
  expect([await playRun(), await readProblem()]).toEqual([undefined, undefined]);
  expect(await playRun()).toMatchObject({ commit: head });
  await untilSaid(on, 'is a draft, because `git hook pre-push` failed.');
});

test('a failed trial is no longer listed after a round has shown that the setup works', async () => {
  const { bus, sql } = on.environment;
  const listed = async () => (await bus.call(organisations.listTrials, {})).items.map(({ status }) => status);
  await bus.call(environments.startSetup, { repository_id: (await on.task()).repository_id! });
  await playRun({ checks: [DEAD] });
  await sql.query("update environment_runs set status = 'failed'");
  expect(await listed()).toEqual(['failed']);
  await on.submit({ ...GOOD, head, base });
  expect(await listed()).toEqual([]);
});

test('a result of an earlier release outlasts other pushes, but not a rewritten or another base', async () => {
  await on.dev.createBranch(REPO, 'release');
  await push({ dropped: '' });
  await on.submit({ ...GOOD, head });
  await untilSaid(on, 'is ready for review');
  await push(rulesFile('# Ours\nchecks: [make]'));
  await reconcile(on);
  expect(await openRuns()).toEqual([]);

  await on.dev.forcePush(REPO, 'main', base.commit);
  await untilSaid(on, 'is a draft while its checks run');
  await playRun();
  await untilSaid(on, 'is ready for review');

  await on.dev.changeBase(REPO, 2, 'release');
  expect(await playRun({ checks: [DEAD] })).toMatchObject({ base_branch: 'release' });
  await untilSaid(on, 'is a draft, because');
  expect(await readProblem()).toBeUndefined();
});

test('rules that have changed during the round give no green status, also when the new run breaks', async () => {
  await push(rulesFile('checks: [make all]'));
  await on.submit({ ...GOOD, head, base });
  await playRun(null);
  await playRun(null);
  await untilSaid(on, 'is a draft, because');
  expect((await statuses(on, head)).slice(0, 2).join()).not.toContain('success');
});

test('without declared checks, a changed local action of a workflow starts the checks again, and a comment does not', async () => {
  const workflow = (comment: string) => ({
    '.github/workflows/ci.yml': `# ${comment}\njobs: {test: {steps: [{uses: ./ci}]}}`,
  });
  const commit = await push({
    ...rulesFile('env: {A: b}'),
    ...workflow('one'),
    'ci/action.yml': 'name: one',
  });
  await on.submit({ ...GOOD, head, base: { ...base, commit } });
  await push(workflow('two'));
  await reconcile(on);
  expect(await openRuns()).toEqual([]);
  await push({ 'ci/action.yml': 'name: two' });
  expect(await playRun()).toMatchObject({ commit: head, renewal: {} });
});
