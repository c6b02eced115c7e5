import { agents, CallError, type Principal, tasks, teams } from '@whoosh/contracts';
import { until } from '@whoosh/testkit';
import { sql } from 'kysely';
import { expect, test } from 'vitest';
import { RunningComposer } from './running-composer.ts';

const CLAIMING = 8;
const principal = (id: string): Principal => ({ kind: 'agent', id, role: 'agent' });

function serveAgents(running: RunningComposer): void {
  running.bus.serve(agents.getAgent, async ({ agent_id: id }) => {
    const found = running.agents.find((agent) => agent.agent_id === id);
    if (found === undefined) throw new CallError('not_found', `There is no agent ${id}.`);
    return found;
  });
}

async function claimSeat(
  running: RunningComposer,
  { id }: teams.TeamView,
  {
    agentId,
    as = agentId,
    role = 'executor',
  }: { agentId: string; as?: string; role?: 'executor' | 'reviewer' },
): Promise<teams.TeamView> {
  const request = { id, agent_id: agentId, role };
  return await running.bus.call(teams.claimSeat, request, { principal: principal(as) });
}

/** A team that waits, and running agents that accept no assignments. So only a claim can give them the seat. */
async function openSeat(running: RunningComposer) {
  for (let at = 0; at < CLAIMING; at += 1) {
    await running.profile(`a${at}`, ['*'], { agent_id: `agent:${at}`, source: 'registered' });
  }
  await running.profile('cook', ['cooking'], { agent_id: 'cook', source: 'registered' });
  serveAgents(running);
  const offers: teams.TeamOpportunity[] = [];
  running.bus.connection.subscribe(teams.teamOpportunities.subject.wildcard, {
    callback: (_, message) => void offers.push(teams.TeamOpportunity.parse(message.json())),
  });
  await running.bus.flush();
  const team = await running.team(await running.task());
  const claim = (agentId: string, as = agentId) => claimSeat(running, team, { agentId, as });
  return { team, offers, claim };
}

test('an open seat is announced, and an agent without its skills or with another name cannot claim it', async () => {
  await using running = await RunningComposer.start();
  const { team, offers, claim } = await openSeat(running);
  expect(team.status).toBe('waiting');
  const [offer] = await until(() => offers.length > 0 && offers);
  expect(offer).toMatchObject({
    id: `${team.id}-executor`,
    team_id: team.id,
    role: 'executor',
    capabilities: ['data', 'typescript', 'postgres'],
  });
  await expect(claim('cook')).rejects.toMatchObject({ code: 'not_qualified' });
  await expect(claim('agent:1', 'agent:2')).rejects.toMatchObject({ code: 'permission_denied' });
  expect(await claim('agent:1')).toMatchObject({
    status: 'composed',
    members: [{ agent_id: 'agent:1' }, { agent_id: 'agent:1' }],
  });
});

test('one of many agents that claim a seat at once wins it, over two replicas', async () => {
  await using running = await RunningComposer.start({ instances: 2 });
  const { claim } = await openSeat(running);
  const results = await Promise.allSettled(Array.from({ length: CLAIMING }, (_, at) => claim(`agent:${at}`)));
  const winners = results.flatMap((one) => (one.status === 'fulfilled' ? [one.value] : []));
  expect(winners).toHaveLength(1);
  const taken = { code: 'taken', details: { role: 'executor', agent_id: winners[0]?.members[0]?.agent_id } };
  for (const one of results) if (one.status === 'rejected') expect(one.reason).toMatchObject(taken);
});

test('a seat has one winner although the transactions of its claims break in the middle', async () => {
  await using running = await RunningComposer.start({ instances: 2 });
  const { team, claim } = await openSeat(running);
  let broken = 0;
  /** The error that the agent gets in the end, or the team when it has won. */
  const claimUntilAnswered = async (agentId: string): Promise<teams.TeamView | CallError> => {
    for (;;) {
      try {
        return await claim(agentId);
      } catch (cause) {
        if (!(cause instanceof CallError)) throw cause;
        if (cause.code === 'taken') return cause;
        broken += 1;
      }
    }
  };
  // All claims wait for this lock inside their transactions, and lose their connections there.
  const results = await running.db
    .transaction()
    .execute(async (trx) => {
      await sql`select pg_advisory_xact_lock(hashtext('composer decisions'))`.execute(trx);
      const claims = Array.from({ length: CLAIMING }, (_, at) => claimUntilAnswered(`agent:${at}`));
      await until(async () => {
        const { rows } = await sql`
        select pg_terminate_backend(pid) from pg_stat_activity
        where datname = current_database() and wait_event_type = 'Lock' and query like '%composer decisions%'
      `.execute(running.db);
        return rows.length > 0;
      });
      await until(() => broken > 0);
      return claims;
    })
    .then((claims) => Promise.all(claims));

  const winners = results.flatMap((one) => (one instanceof CallError ? [] : [one]));
  expect(winners).toHaveLength(1);
  const holder = winners[0]?.members[0]?.agent_id;
  for (const result of results) {
    if (result instanceof CallError) expect(result.details).toEqual({ role: 'executor', agent_id: holder });
  }
  // The winner may repeat its claim.
  expect(await claim(holder ?? '')).toMatchObject({
    id: team.id,
    members: [{ agent_id: holder }, { agent_id: holder }],
  });
  await until(() => running.eventNames(team.id).length > 1);
  expect(running.eventNames(team.id)).toEqual(['waiting', 'composed']);
});

test('two running agents join one team together when each is suitable for one seat only', async () => {
  const env = { WHOOSH_COMPOSER_DEFAULT_STRATEGY: 'balanced_standard' };
  await using running = await RunningComposer.start({ env });
  const ada = await running.profile('ada', ['typescript'], { agent_id: 'ada', source: 'registered' });
  await running.profile('ben', ['testing', 'docker', 'docs'], { agent_id: 'ben', source: 'registered' });
  serveAgents(running);
  const body = 'Deploy it with Docker and document it in the README. Rows come from Postgres.';
  const team = await running.team(await running.task({ title: 'Add an export in TypeScript', body }));
  const membersOf = ({ members }: teams.TeamView) => members.map(({ agent_id: id }) => id);
  expect(membersOf(team)).toEqual([null, null]);

  await expect(claimSeat(running, team, { agentId: 'ben' })).rejects.toMatchObject({ code: 'not_qualified' });
  const half = await claimSeat(running, team, { agentId: 'ada' });
  expect(half).toMatchObject({ status: 'waiting', missing: [{ role: 'reviewer' }] });
  expect(membersOf(half)).toEqual(['ada', null]);
  await expect(claimSeat(running, team, { agentId: 'ben' })).rejects.toMatchObject({ code: 'taken' });

  // The seat is open again while its agent is offline.
  const decideAgain = () =>
    running.publishEvent(agents.agentRegistered, 'new', { ...ada, accepts_assignments: true });
  Object.assign(ada, { status: 'offline' });
  await decideAgain();
  expect(membersOf(await running.until(team.task_id, ({ missing }) => missing.length === 2))).toEqual([
    null,
    null,
  ]);
  Object.assign(ada, { status: 'online' });
  await decideAgain();
  await running.until(team.task_id, ({ missing }) => missing.length === 1);

  const whole = await claimSeat(running, team, { agentId: 'ben', role: 'reviewer' });
  expect(whole).toMatchObject({ status: 'composed', round: { number: 1, role: 'executor' } });
  expect(membersOf(whole)).toEqual(['ada', 'ben']);
});

test('an agent that claims the seat for which WHOOSH has chosen it keeps it, although an equally good one registers', async () => {
  const env = { WHOOSH_COMPOSER_DEFAULT_STRATEGY: 'balanced_standard' };
  await using running = await RunningComposer.start({ env });
  const accepting = { source: 'registered', accepts_assignments: true } as const;
  await running.profile('ben', ['typescript'], { agent_id: 'ben', ...accepting });
  await running.profile('cleo', ['testing', 'docker', 'docs'], { agent_id: 'cleo', source: 'registered' });
  serveAgents(running);
  const body = 'Deploy it with Docker and document it in the README. Rows come from Postgres.';
  const team = await running.team(await running.task({ title: 'Add an export in TypeScript', body }));
  const claimed = await claimSeat(running, team, { agentId: 'ben' });
  expect(claimed).toMatchObject({ status: 'waiting', members: [{ agent_id: 'ben' }, { agent_id: null }] });

  // Of equally good agents, the first name wins.
  await running.profile('ada', ['typescript'], { agent_id: 'ada', ...accepting });
  const whole = await claimSeat(running, team, { agentId: 'cleo', role: 'reviewer' });
  expect(whole).toMatchObject({ status: 'composed', members: [{ agent_id: 'ben' }, { agent_id: 'cleo' }] });
});

test('an agent takes a task by its number, and a service names the agent', async () => {
  await using running = await RunningComposer.start();
  await running.profile('ada', ['*'], { agent_id: 'ada', source: 'registered' });
  await running.profile('busy', ['*'], { agent_id: 'busy', source: 'deployed' });
  serveAgents(running);
  const opened = await running.task();
  const team = await running.team(opened);
  const task = { ...opened, assigned_team_id: team.id };
  const brief = { ...opened, number: 98, kind: 'brief' as const, assigned_team_id: null };
  running.bus.serve(tasks.listTasks, async ({ number }) => ({
    items: [task, brief].filter((one) => one.number === number),
    next_cursor: null,
  }));
  await running.bus.flush();
  const take = (as: Principal, request: { agent_id?: string; number?: number } = {}) => {
    const wanted = { repository_id: task.repository_id ?? task.id, number: task.number ?? 0, ...request };
    return running.bus.call(teams.claimTask, wanted, { principal: as });
  };
  await expect(take(principal('ada'), { number: 99 })).rejects.toMatchObject({ code: 'not_found' });
  await expect(take(principal('ada'), { number: brief.number })).rejects.toThrow(/council works on it/);
  await expect(take(principal('eve'), { agent_id: 'ada' })).rejects.toMatchObject({
    code: 'permission_denied',
  });
  const service: Principal = { kind: 'service', id: 'service:bubble', role: 'service' };
  // It was started for another seat, and takes no assignments.
  await expect(take(service, { agent_id: 'busy' })).rejects.toMatchObject({ code: 'failed_precondition' });
  expect(await take(service, { agent_id: 'ada' })).toMatchObject({
    members: [{ agent_id: 'ada' }, { agent_id: 'ada' }],
  });
  expect(await take(principal('ada'))).toMatchObject({ status: 'composed' });
});
