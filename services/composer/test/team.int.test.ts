import { agents, CONSUMERS, deployments, tasks, teams } from '@whoosh/contracts';
import { agentView } from '@whoosh/contracts/testing';
import { until } from '@whoosh/testkit';
import { describe, expect, test } from 'vitest';
import { type TeamInput } from '../src/domain/team-input.ts';
import { replay } from '../src/domain/team-step.ts';
import * as teamStore from '../src/store/teams.ts';
import { ADMIN, deploymentOf, RunningComposer } from './running-composer.ts';

/** Lets the agent of the current round start and work. */
async function startAgent(running: RunningComposer, team: teams.TeamView): Promise<void> {
  const one = deploymentOf(team);
  running.deployments.set(one.id, one);
  await running.publishEvent(deployments.deploymentWanted, one.id, one);
  await running.publishEvent(deployments.deploymentHealthy, one.id, { ...one, status: 'healthy' });
  const worker = agentView({
    agent_id: one.agent_id,
    source: 'deployed',
    team_id: team.id,
    deployment_id: one.id,
    activity: 'working',
  });
  await running.publishEvent(agents.agentOnline, worker.agent_id, worker);
}

/** Stores a result and the number of the newest feedback, as the monitor does. */
async function changeTask(
  running: RunningComposer,
  task: tasks.TaskWithBody,
  [round, outcome]: readonly [number, tasks.RoundResult['outcome']],
  feedback = 0,
): Promise<void> {
  const change = { result: { round, outcome, reason: null, feedback: 0 }, feedback };
  running.tasks.set(task.id, { ...task, ...change });
  await running.publishTaskEvent(tasks.taskChanged, task, change);
}

test('a team works in rounds until the pull request is merged, and a replay of its history gives the same team', async () => {
  await using running = await RunningComposer.start({ instances: 2 });
  await running.profile('claude');
  const task = await running.task();
  const team = await running.team(task);
  expect(team.round).toMatchObject({ number: 1, role: 'executor' });
  await startAgent(running, team);
  await running.until(task.id, ({ status }) => status === 'working');

  await changeTask(running, task, [1, 'done']);
  const review = await running.until(task.id, ({ round }) => round?.role === 'reviewer');
  expect(review).toMatchObject({ status: 'working', round: { number: 2 } });
  await startAgent(running, review);
  await running.until(task.id, ({ deployment_status: status }) => status === 'deployed');
  await changeTask(running, task, [2, 'approved']);
  await running.until(task.id, ({ status }) => status === 'in_review');

  await changeTask(running, task, [2, 'approved'], 1);
  const repair = await running.until(task.id, ({ status }) => status === 'working');
  expect(repair.round).toMatchObject({ number: 3, role: 'executor' });
  await changeTask(running, task, [3, 'no_change'], 1);
  await running.until(task.id, ({ status }) => status === 'in_review');

  await running.publishTaskEvent(tasks.taskClosed, task, { issue_state: 'closed', status: 'completed' });
  const ended = await running.until(task.id, ({ status }) => status === 'completed');
  expect(ended).toMatchObject({ reason: 'the issue was closed', deployment_status: 'removed' });
  await until(() => running.eventNames(team.id).includes('completed'));
  expect(running.eventNames(team.id).filter((name) => name !== 'changed')).toEqual([
    'composed',
    'joined',
    'deployed',
    'working',
    'joined',
    'working',
    'completed',
  ]);
  const rows = await running.db
    .selectFrom('composer_history')
    .selectAll()
    .where('life_id', '=', team.id)
    .orderBy('revision')
    .execute();
  const inputs = rows.flatMap(({ input }) => (input === null ? [] : [input as unknown as TeamInput]));
  expect(replay(inputs)).toEqual(await teamStore.load(running.db, team.id));
});

test('a registered agent coordinates a team, and the team goes on when it leaves', async () => {
  await using running = await RunningComposer.start({
    env: { WHOOSH_COMPOSER_DEFAULT_STRATEGY: 'balanced_standard' },
  });
  await running.profile('claude');
  const accepting = { role: 'coordinator', accepts_assignments: true };
  await running.profile('pool', ['coordinator'], { agent_id: 'pool', source: 'deployed', ...accepting });
  const withoutCoordinator = await running.team(await running.task());
  expect(withoutCoordinator.members.map(({ role }) => role)).toEqual(['executor', 'reviewer']);

  await running.profile('cora', [], { agent_id: 'cora', source: 'registered', ...accepting });
  const task = await running.task();
  const team = await running.team(task);
  expect(team).toMatchObject({
    status: 'composed',
    members: [
      { role: 'executor', agent_id: 'profile:claude' },
      { role: 'reviewer', agent_id: 'profile:claude' },
      { role: 'coordinator', agent_id: 'cora', reasons: ['has coordinator'] },
    ],
  });
  const next = await running.team(await running.task({ repository: null, number: null }));
  expect(next.members.map(({ role }) => role)).toEqual(['executor', 'reviewer']);
  const { input } = await running.bus.call(teams.getDecision, { id: next.id });
  // It did not work, so it is as free as before.
  expect(input.agents.find((one) => one.agent_id === 'cora')).toMatchObject({ load: 0 });

  running.agents.pop();
  await startAgent(running, team);
  await running.until(task.id, ({ status }) => status === 'working');
  await changeTask(running, task, [1, 'done']);
  await running.until(task.id, ({ round }) => round?.role === 'reviewer');
  await changeTask(running, task, [2, 'approved']);
  await running.until(task.id, ({ status }) => status === 'in_review');
});

test('a failed team counts in the track record of its profile', async () => {
  await using running = await RunningComposer.start();
  await running.profile('claude');
  const team = await running.team(await running.task());
  const request = { id: team.id, status: 'failed', reason: 'it went wrong' } as const;
  const failed = await running.bus.call(teams.setTeamStatus, request, { principal: ADMIN });
  expect(failed).toMatchObject({ status: 'failed', reason: 'it went wrong' });
  expect(await running.bus.call(teams.setTeamStatus, request, { principal: ADMIN })).toEqual(failed);
  await expect(
    running.bus.call(teams.setTeamStatus, { ...request, status: 'completed' }, { principal: ADMIN }),
  ).rejects.toMatchObject({ code: 'failed_precondition' });
  const next = await running.team(await running.task());
  const { input } = await running.bus.call(teams.getDecision, { id: next.id });
  expect(input.agents).toMatchObject([{ load: 0, failed: 1 }]);
});

test('a closed pull request counts against its author until it is reopened', async () => {
  await using running = await RunningComposer.start();
  await running.profile('claude');
  const task = await running.task();
  let { revision } = await running.team(task);
  const recordAfter = async (state: 'closed' | 'open') => {
    const pull = { number: 8, url: '', state, checks: 'none' } as const;
    await running.publishTaskEvent(tasks.taskChanged, task, { pull_request: pull });
    ({ revision } = await running.until(task.id, (team) => team.revision > revision));
    const next = await running.team(await running.task());
    return (await running.bus.call(teams.getDecision, { id: next.id })).input.agents;
  };
  expect(await recordAfter('closed')).toMatchObject([{ completed: 0, failed: 1 }]);
  expect(await recordAfter('open')).toMatchObject([{ completed: 0, failed: 0 }]);
});

describe('a team', () => {
  test('fails when the orchestrator gives a deployment up, not while it tries again', async () => {
    await using running = await RunningComposer.start();
    await running.profile('claude');
    const team = await running.team(await running.task());
    const one = deploymentOf(team, { status: 'failed', reason: 'it crashed' });
    await running.publishEvent(deployments.deploymentFailed, one.id, {
      ...one,
      retry_at: new Date().toISOString(),
    });
    const retrying = await running.until(team.task_id, ({ reason }) => reason === 'it crashed');
    expect(retrying).toMatchObject({
      status: 'composed',
      members: [{ deployment_status: 'failed' }, { deployment_status: null }],
    });
    await running.publishEvent(deployments.deploymentFailed, one.id, { ...one, retry_at: null });
    const failed = await running.until(team.task_id, ({ status }) => status === 'failed');
    expect(failed.reason).toMatch(/^no agent could be deployed for executor: it crashed\. To try again, /);
    // That is no fault of its profile.
    const next = await running.team(await running.task());
    const { input } = await running.bus.call(teams.getDecision, { id: next.id });
    expect(input.agents).toMatchObject([{ failed: 0 }]);
  });

  test('is cancelled when its issue is closed, and when the label is removed while it works', async () => {
    await using running = await RunningComposer.start();
    const closed = await running.task();
    await running.team(closed);
    await running.publishTaskEvent(tasks.taskClosed, closed, { issue_state: 'closed' });
    await running.until(closed.id, ({ status }) => status === 'cancelled');

    const relabelled = await running.task();
    await running.profile('claude');
    await startAgent(running, await running.team(relabelled));
    await running.until(relabelled.id, ({ status }) => status === 'working');
    const change = { kind: 'other', labels: [] as string[] } as const;
    running.tasks.set(relabelled.id, { ...relabelled, ...change });
    await running.publishTaskEvent(tasks.taskChanged, relabelled, change);
    const team = await running.until(relabelled.id, ({ status }) => status === 'cancelled');
    expect(team.reason).toBe(
      'the label bzzz-task was removed, or WHOOSH was unassigned. To start again, set the label',
    );
  });

  test('is cancelled when its issue becomes a Design Brief', async () => {
    await using running = await RunningComposer.start();
    const task = await running.task();
    await running.team(task);
    running.tasks.set(task.id, { ...task, kind: 'brief', attempt: 2 });
    await running.publishTaskEvent(tasks.taskOpened, task, { kind: 'brief', attempt: 2 });
    await running.until(task.id, ({ status }) => status === 'cancelled');
  });

  test('continues when the label is set again before its removal was handled', async () => {
    await using running = await RunningComposer.start();
    const task = await running.task();
    const team = await running.team(task);
    await running.publishTaskEvent(tasks.taskChanged, task, { kind: 'other' });
    await running.publishTaskEvent(tasks.taskOpened, task);
    await running.untilHandled(CONSUMERS['composer-tasks']);
    expect((await running.bus.call(teams.getTeam, { id: team.id })).status).toBe('waiting');
  });

  test('of the next attempt continues when an old event closes the first attempt', async () => {
    await using running = await RunningComposer.start();
    const task = await running.task();
    const first = await running.team(task);
    await running.publishTaskEvent(tasks.taskClosed, task, { issue_state: 'closed' });
    running.tasks.set(task.id, { ...task, attempt: 2 });
    await running.publishTaskEvent(tasks.taskReopened, task, { attempt: 2 });
    const second = await running.until(task.id, ({ attempt }) => attempt === 2);
    expect(second.id).not.toBe(first.id);
    await running.publishTaskEvent(tasks.taskClosed, task, { issue_state: 'closed' });
    await running.untilHandled(CONSUMERS['composer-tasks']);
    expect((await running.bus.call(teams.getTeam, { id: second.id })).status).toBe('waiting');
  });
});
