import { agents, CONSUMERS, history, type ReplyOf, tasks, teams, work } from '@whoosh/contracts';
import { canonicalJson } from '@whoosh/stdx';
import { until } from '@whoosh/testkit';
import { describe, expect, test } from 'vitest';
import { recomputeDecision } from '../src/domain/decide.ts';
import { ADMIN, RunningComposer } from './running-composer.ts';

const teamsOf = async (running: RunningComposer, taskId: string) =>
  await running.db.selectFrom('teams').selectAll().where('task_id', '=', taskId).execute();
const crew = async (running: RunningComposer) => {
  await running.profile('claude', ['typescript', 'postgres', 'testing', 'security']);
  await running.profile('codex', ['typescript', 'node', 'testing']);
  await running.profile('pi', ['postgres', 'security', 'planning', 'typescript']);
  const able = ['typescript', 'postgres', 'data'];
  await running.profile('x', able, { agent_id: 'somebody', source: 'registered' });
  await running.profile('x', able, { agent_id: 'whoosh-executor-1-x', source: 'deployed' });
};

test('three events about a task compose one team, with the reasons for its members', async () => {
  await using running = await RunningComposer.start({ instances: 2 });
  await crew(running);
  const task = await running.task();
  await Promise.all([1, 2, 3].map(() => running.publishTaskEvent(tasks.taskOpened, task)));
  await running.untilHandled(CONSUMERS['composer-tasks']);
  expect(await teamsOf(running, task.id)).toHaveLength(1);
  const team = await running.until(task.id, () => true);
  expect(team).toMatchObject({
    status: 'composed',
    strategy: 'minimal_viable',
    name: 'acme/shop#7: Add a CSV export in TypeScript',
    classification: { task_type: 'feature_development' },
    members: [
      { role: 'executor', agent_id: 'profile:claude', reasons: ['has typescript, postgres', 'lacks data'] },
      { role: 'reviewer', agent_id: 'profile:codex' },
    ],
  });
  await until(() => running.eventNames(team.id).length > 0);
  expect(running.eventNames(team.id)).toEqual(['composed']);
});

test('the profile that the repository asks for gets all seats, whatever its skills are', async () => {
  await using running = await RunningComposer.start();
  await crew(running);
  await running.profile('gemini', ['design']);
  running.bus.serve(work.getPreferredProfile, async () => ({ profile_agent_id: 'profile:gemini' }));
  await running.bus.flush();
  const body = 'Security: a password leaks in production. TypeScript and Postgres.';
  const team = await running.team(await running.task({ title: 'Fix the payment crash', body }));
  expect(team).toMatchObject({
    status: 'composed',
    members: [
      { role: 'executor', agent_id: 'profile:gemini' },
      { role: 'reviewer', agent_id: 'profile:gemini' },
    ],
  });
});

test('a repository with an own image gets a profile instead of an agent that runs already', async () => {
  await using running = await RunningComposer.start();
  await running.profile('gemini');
  await running.profile('x', ['*'], {
    agent_id: 'somebody',
    source: 'registered',
    accepts_assignments: true,
  });
  running.bus.serve(work.getPreferredProfile, async () => ({ profile_agent_id: null, image: 'android:3' }));
  await running.bus.flush();
  const { members } = await running.team(await running.task());
  expect(members.map(({ agent_id: id }) => id)).toEqual(['profile:gemini', 'profile:gemini']);
});

test("the repository's rule and the goal decide about the seats, and untrusted code waits for a profile", async () => {
  await using running = await RunningComposer.start();
  await running.profile('x', ['*'], {
    agent_id: 'somebody',
    source: 'registered',
    accepts_assignments: true,
  });
  const withGoal = async (goal: tasks.TaskGoal) => {
    const task = { ...(await running.task()), goal };
    running.tasks.set(task.id, task);
    return task;
  };
  let wanted: Partial<ReplyOf<typeof work.getPreferredProfile>> = { review: 'never' };
  running.bus.serve(work.getPreferredProfile, async () => ({ profile_agent_id: null, ...wanted }));
  await running.bus.flush();
  expect(await running.team(await running.task())).toMatchObject({
    members: [{ role: 'executor' }],
    review: { state: 'none', reason: '.whoosh.yaml says "review: never"' },
  });
  expect(await running.team(await withGoal('review'))).toMatchObject({
    members: [{ role: 'reviewer', agent_id: 'somebody' }],
    round: { number: 1, role: 'reviewer' },
  });
  wanted = { needs_container: true };
  const untrusted = await running.team(await withGoal('suggestion'));
  expect(untrusted).toMatchObject({ status: 'waiting', members: [{ role: 'executor', agent_id: null }] });
  const claim = { id: untrusted.id, agent_id: 'somebody', role: 'executor' } as const;
  running.bus.serve(agents.getAgent, async () => running.agents[0]!);
  const principal = { kind: 'agent', id: 'somebody', role: 'agent' } as const;
  await expect(running.bus.call(teams.claimSeat, claim, { principal })).rejects.toThrow(/in a container/);
});

test('two replicas that receive the same event at once compose one team', async () => {
  // Each replica has its own NATS server, so only the database can prevent a second team.
  await using first = await RunningComposer.start();
  await using second = await RunningComposer.start({}, first.databaseUrl);
  await crew(first);
  second.agents.push(...first.agents);
  const work = await Promise.all(Array.from({ length: 10 }, () => first.task()));
  for (const task of work) second.tasks.set(task.id, task);
  await Promise.all(
    work.flatMap((task) =>
      [first, second].map((running) => running.publishTaskEvent(tasks.taskOpened, task)),
    ),
  );
  await Promise.all([first, second].map((running) => running.untilHandled(CONSUMERS['composer-tasks'])));
  for (const task of work) expect(await teamsOf(first, task.id)).toHaveLength(1);
});

test('the decision explains the team, and computing it again gives the same bytes', async () => {
  await using running = await RunningComposer.start({
    env: { WHOOSH_COMPOSER_ENABLE_ALTERNATIVE_OPTIONS: 'true' },
  });
  await crew(running);
  const risky = 'Security: a password leaks in production. TypeScript and Postgres.';
  const team = await running.team(
    await running.task({ title: 'Fix the payment crash', body: risky, labels: ['bug'] }),
  );
  expect(team.members.map(({ role }) => role)).toEqual(['executor', 'reviewer']);
  const decision = await running.bus.call(teams.getDecision, { id: team.id });
  expect(decision.team.members.map((one) => one.agent_id)).toEqual(team.members.map((one) => one.agent_id));
  expect(decision.input.agents.map((one) => one.agent_id).toSorted()).toEqual([
    'profile:claude',
    'profile:codex',
    'profile:pi',
  ]);
  expect(decision.candidates).toHaveLength(6);
  expect(decision.alternatives).not.toBeNull();
  expect(canonicalJson(recomputeDecision(decision))).toBe(canonicalJson(decision));
});

test('the same task and agents give the same team and decision on two systems', async () => {
  const made = [];
  for (let at = 0; at < 2; at += 1) {
    await using running = await RunningComposer.start();
    await crew(running);
    const team = await running.team(await running.task());
    const decision = await running.bus.call(teams.getDecision, { id: team.id });
    made.push(canonicalJson({ ...decision, team_id: '', task_id: '', decided_at: '' }));
  }
  expect(made[1]).toBe(made[0]);
});

test('the history of a task has the changes of its team, in pages', async () => {
  await using running = await RunningComposer.start();
  await crew(running);
  const team = await running.team(await running.task());
  const end = { id: team.id, status: 'cancelled', reason: 'no longer needed' } as const;
  await running.bus.call(teams.setTeamStatus, end, { principal: ADMIN });
  const page = async (cursor?: string) =>
    await running.bus.call(history.listComposerHistory, { id: team.task_id, limit: 1, cursor });
  const newest = await page();
  expect(newest.items).toMatchObject([{ id: team.id, name: team.name, to: 'cancelled', reason: end.reason }]);
  const oldest = await page(newest.next_cursor ?? '');
  expect(oldest).toMatchObject({ items: [{ from: 'composing', to: 'composed' }], next_cursor: null });
});

test('a profile without a team is preferred to one with a team', async () => {
  await using running = await RunningComposer.start();
  await running.profile('one');
  await running.profile('two');
  const first = await running.team(await running.task());
  const second = await running.team(await running.task());
  expect([first, second].map(({ members }) => members[0]?.agent_id)).toEqual(['profile:one', 'profile:two']);
});

test('running agents with the same skills take turns, and the decision says how often each had the role', async () => {
  await using running = await RunningComposer.start({ instances: 2 });
  for (const id of ['ben', 'cleo']) {
    await running.profile(id, ['*'], { agent_id: id, source: 'registered', accepts_assignments: true });
  }
  const holders: (string | null | undefined)[] = [];
  for (let at = 0; at < 4; at += 1) {
    const { id, members } = await running.team(await running.task());
    holders.push(members[0]?.agent_id);
    const decision = await running.bus.call(teams.getDecision, { id });
    const recent = decision.candidates
      .filter(({ role }) => role === 'executor')
      .map((one) => one.recent_seats)
      .toSorted();
    // A seat counts a little less with each moment.
    expect(recent.map((one) => Math.round(one * 100) / 100)).toEqual([Math.floor(at / 2), Math.ceil(at / 2)]);
    expect(canonicalJson(recomputeDecision(decision))).toBe(canonicalJson(decision));
    // The successful agent has the better record then.
    const end = { id, status: 'completed', reason: 'merged' } as const;
    await running.bus.call(teams.setTeamStatus, end, { principal: ADMIN });
  }
  expect(holders).toEqual(['ben', 'cleo', 'ben', 'cleo']);
});

describe('a team without a suitable profile', () => {
  test('waits, names the skills, and is composed when such a profile is configured', async () => {
    await using running = await RunningComposer.start({ instances: 2 });
    await running.profile('dan', ['cooking']);
    const waiting = await running.team(await running.task());
    expect(waiting).toMatchObject({
      status: 'waiting',
      members: [{ role: 'executor', agent_id: null }],
      missing: [{ role: 'executor', skills: ['data', 'typescript', 'postgres'] }],
    });
    const ada = await running.profile('ada');
    await running.publishEvent(agents.agentRegistered, ada.agent_id, ada);
    const composed = await running.until(waiting.task_id, ({ status }) => status === 'composed');
    expect(composed).toMatchObject({ id: waiting.id, missing: [], reason: null });
    expect(composed.members[0]).toMatchObject({ agent_id: 'profile:ada' });
    await until(() => running.eventNames(waiting.id).length > 1);
    expect(running.eventNames(waiting.id)).toEqual(['waiting', 'composed']);
    const decision = await running.bus.call(teams.getDecision, { id: waiting.id });
    expect(decision.team.members[0]?.agent_id).toBe('profile:ada');
  });

  test('is composed at the next interval when the event of the profile is missing', async () => {
    await using running = await RunningComposer.start({ env: { WHOOSH_COMPOSER_RETRY_INTERVAL: '100ms' } });
    const waiting = await running.team(await running.task());
    expect(waiting).toMatchObject({ status: 'waiting', reason: expect.stringContaining('WHOOSH_AGENT') });
    await running.profile('ada');
    expect(await running.until(waiting.task_id, ({ status }) => status === 'composed')).toMatchObject({
      id: waiting.id,
    });
  });
});

test('a task without a repository waits with this reason', async () => {
  await using running = await RunningComposer.start();
  await running.profile('claude');
  const team = await running.team(await running.task({ repository: null, number: null }));
  expect(team).toMatchObject({
    status: 'waiting',
    round: null,
    members: [{ agent_id: null }, { agent_id: null }],
  });
  expect(team.reason).toContain('belongs to no repository');
});

test('a task that is opened while the orchestrator is unavailable gets its team later', async () => {
  await using running = await RunningComposer.start({ hasOrchestrator: false });
  await running.profile('ada');
  const task = await running.task();
  await running.publishTaskEvent(tasks.taskOpened, task);
  await expect(
    running.bus.call(teams.analyzeTask, { title: 'x', body: '', labels: [] }),
  ).rejects.toMatchObject({
    code: 'unavailable',
  });
  await running.serveAgentList();
  expect((await running.until(task.id, () => true)).status).toBe('composed');
});

describe('a call', () => {
  test('composes one team with the requested strategy', async () => {
    await using running = await RunningComposer.start();
    await crew(running);
    const task = await running.task({ kind: 'other' });
    const request = { task_id: task.id, strategy: 'balanced_standard' } as const;
    const options = { principal: ADMIN, idempotencyKey: 'k1' };
    const team = await running.bus.call(teams.createTeam, request, options);
    expect(team).toMatchObject({ status: 'composed', strategy: 'balanced_standard' });
    expect(team.members).toHaveLength(2);
    expect(await running.bus.call(teams.createTeam, request, options)).toEqual(team);
    await expect(running.bus.call(teams.createTeam, request, { principal: ADMIN })).rejects.toMatchObject({
      code: 'conflict',
      details: { team_id: team.id },
    });
  });

  test('composes no team for a brief, a closed issue, or an unknown task', async () => {
    await using running = await RunningComposer.start();
    const brief = await running.task({ kind: 'brief' });
    const closed = await running.task({ issue_state: 'closed' });
    const create = (taskId: string) => running.bus.call(teams.createTeam, { task_id: taskId });
    await expect(create(brief.id)).rejects.toMatchObject({ code: 'failed_precondition' });
    await expect(create(closed.id)).rejects.toMatchObject({ code: 'failed_precondition' });
    await expect(create(crypto.randomUUID())).rejects.toMatchObject({ code: 'not_found' });
  });

  test('analyses a text without creating a team', async () => {
    await using running = await RunningComposer.start();
    await crew(running);
    const reply = await running.bus.call(teams.analyzeTask, {
      title: 'Slow Postgres queries',
      body: '',
      labels: ['performance'],
    });
    expect(reply.analysis.classification.task_type).toBe('optimization');
    expect(reply.candidates.find(({ chosen }) => chosen)?.agent_id).toBe('profile:claude');
    expect(await running.db.selectFrom('teams').selectAll().execute()).toEqual([]);
  });
});
