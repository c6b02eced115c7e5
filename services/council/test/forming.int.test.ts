import { randomUUID } from 'node:crypto';
import { createServer, type IncomingMessage } from 'node:http';
import { type AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { agents, type CallError, CONSUMERS, councils, deployments, history, tasks } from '@whoosh/contracts';
import { freePort, until } from '@whoosh/testkit';
import { describe, expect, test } from 'vitest';
import { agentOf, agentPrincipal, CORE, deploymentOf, RunningCouncil } from './running-council.ts';

/** The HTTP endpoint of an agent. */
async function listen(handle: (request: IncomingMessage) => Promise<void>) {
  const server = createServer((request, response) => {
    void handle(request).then(() => response.writeHead(202).end());
  });
  await new Promise<void>((resolve) => {
    server.listen(0, '127.0.0.1', resolve);
  });
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`,
    async [Symbol.asyncDispose]() {
      server.closeAllConnections();
      await new Promise((resolve) => {
        server.close(resolve);
      });
    },
  };
}

const councilsOf = async (running: RunningCouncil, taskId: string) =>
  await running.db.selectFrom('councils').selectAll().where('task_id', '=', taskId).execute();

test('three events of one Design Brief form one council', async () => {
  await using running = await RunningCouncil.start({ instances: 2 });
  const task = await running.brief({ body: 'A web app with payments.' });
  await Promise.all([1, 2, 3].map(() => running.publishTaskEvent(tasks.taskOpened, task)));
  await running.untilHandled(CONSUMERS['council-tasks']);
  const rows = await councilsOf(running, task.id);
  expect(rows).toHaveLength(1);
  const { items } = await running.bus.call(councils.listCouncils, { limit: 10, task_id: task.id });
  expect(items[0]).toMatchObject({ status: 'forming', attempt: 1, project_name: 'acme/shop' });
  expect(items[0]?.core_agents.map(({ role }) => role)).toEqual(CORE);
  expect(items[0]?.optional_agents.map(({ role, why }) => [role, why])).toEqual([
    ['sec-lead', 'the brief mentions "payments"'],
    ['ux-lead', 'the brief mentions "web app"'],
  ]);
  const formed = () => running.eventNames(rows[0]?.id ?? '').filter((one) => one === 'forming');
  await until(() => formed().length > 0);
  expect(formed()).toEqual(['forming']);
});

test('the history of a brief and of its council has the changes of the council', async () => {
  await using running = await RunningCouncil.start();
  const task = await running.brief();
  await running.publishTaskEvent(tasks.taskOpened, task);
  await until(async () => (await councilsOf(running, task.id)).length === 1);
  const [council] = await councilsOf(running, task.id);
  const changesOf = async (id: string) =>
    (await running.bus.call(history.listCouncilHistory, { id, limit: 50 })).items;
  const [formed] = (await changesOf(task.id)).toReversed();
  expect(formed).toMatchObject({ entity: 'council', id: council?.id, name: council?.title, to: 'forming' });
  expect((await changesOf(council?.id ?? '')).at(-1)).toEqual(formed);
  expect(await changesOf(randomUUID())).toEqual([]);
});

test('two replicas that receive the same event at once form one council', async () => {
  // Each replica has its own NATS server, so only the database can prevent a second council.
  await using first = await RunningCouncil.start();
  await using second = await RunningCouncil.start({}, first.databaseUrl);
  const briefs = await Promise.all(Array.from({ length: 10 }, () => first.brief()));
  for (const task of briefs) second.tasks.set(task.id, task);
  await Promise.all(
    briefs.flatMap((task) =>
      [first, second].map((running) => running.publishTaskEvent(tasks.taskOpened, task)),
    ),
  );
  await Promise.all([first, second].map((running) => running.untilHandled(CONSUMERS['council-tasks'])));
  for (const task of briefs) expect(await councilsOf(first, task.id)).toHaveLength(1);
});

test('a reopened task gets a council of its own', async () => {
  await using running = await RunningCouncil.start();
  const task = await running.brief();
  const council = await running.formed(task);
  await running.publishTaskEvent(tasks.taskClosed, task, { issue_state: 'closed' });
  await running.until(task.id, ({ status }) => status === 'cancelled');
  running.tasks.set(task.id, { ...task, attempt: 2 });
  await running.publishTaskEvent(tasks.taskReopened, task, { attempt: 2 });
  const second = await running.until(task.id, ({ attempt }) => attempt === 2);
  expect(second).toMatchObject({ status: 'forming' });
  expect(second.id).not.toBe(council.id);
});

test('a task that becomes a Design Brief gets a council, and loses it when it becomes other work', async () => {
  await using running = await RunningCouncil.start();
  const task = await running.brief();
  await running.publishTaskEvent(tasks.taskOpened, task, { kind: 'work' });
  await running.publishTaskEvent(tasks.taskChanged, task);
  const council = await running.until(task.id, ({ status }) => status === 'forming');
  // As other work it starts the next attempt, so the council of the first one ends.
  running.tasks.set(task.id, { ...task, kind: 'work', attempt: 2 });
  await running.publishTaskEvent(tasks.taskOpened, task, { kind: 'work', attempt: 2 });
  const ended = await running.until(task.id, ({ status }) => status === 'cancelled');
  expect(ended).toMatchObject({ id: council.id, reason: 'attempt 2 of the task has begun' });
});

test('a label that is set again before its removal was handled does not end the council', async () => {
  await using running = await RunningCouncil.start();
  const task = await running.brief();
  const council = await running.formed(task);
  await running.publishTaskEvent(tasks.taskChanged, task, { kind: 'other', labels: [] });
  await running.publishTaskEvent(tasks.taskOpened, task);
  await running.untilHandled(CONSUMERS['council-tasks']);
  expect(await councilsOf(running, task.id)).toMatchObject([{ id: council.id, status: 'forming' }]);
});

test('a brief forms its council as soon as monitor serves its text', async () => {
  await using running = await RunningCouncil.start();
  const task = await running.brief();
  running.tasks.delete(task.id);
  await running.publishTaskEvent(tasks.taskOpened, task);
  const failing = running.db.selectFrom('council_inbox_entities').select('entity').where('attempts', '>', 0);
  await until(async () => (await failing.execute()).length > 0, { describe: 'a failed attempt' });
  running.tasks.set(task.id, task);
  expect(await running.until(task.id, () => true)).toMatchObject({ status: 'forming' });
});

describe('a seat', () => {
  test('that many agents claim at once has one holder, and every rejection names it', async () => {
    await using running = await RunningCouncil.start({ instances: 2 });
    const council = await running.formed(await running.brief());
    await running.offered(council.id);
    const racers = Array.from({ length: 8 }, (_, at) => `racer-${at}`);
    for (const racer of racers) await running.agent(racer);
    for (const role of CORE) {
      const results = await Promise.allSettled(racers.map((racer) => running.claim(council.id, role, racer)));
      const view = await running.bus.call(councils.getCouncil, { id: council.id });
      const holder = view.core_agents.find((seat) => seat.role === role)?.agent_id;
      const won = results.flatMap((one, at) => (one.status === 'fulfilled' ? [racers[at]] : []));
      expect(won).toEqual([holder]);
      const lost = results.flatMap((one) => (one.status === 'rejected' ? [one.reason as CallError] : []));
      // An agent that already holds another seat gets `not_qualified` instead.
      for (const { code, details } of lost) {
        expect({ code, details }).toMatchObject(
          code === 'taken'
            ? { details: { agent_id: holder } }
            : { code: 'not_qualified', details: { holds: expect.any(String) } },
        );
      }
      expect(lost.filter(({ code }) => code === 'taken').length).toBeGreaterThan(0);
    }
    const view = await running.bus.call(councils.getCouncil, { id: council.id });
    expect(view).toMatchObject({ status: 'active', round: { number: 1, phase: 'propose' } });
  });

  test('is reserved for the agent deployed for it', async () => {
    await using running = await RunningCouncil.start({ settings: { seatReservationMs: 60_000 } });
    const council = await running.formed(await running.brief());
    await running.agent('free');
    await running.agent('eng-lead-deployed');
    await expect(running.claim(council.id, 'eng-lead', 'free')).rejects.toMatchObject({
      code: 'unavailable',
    });

    const deployment = deploymentOf(council, 'eng-lead');
    await running.publishEvent(deployments.deploymentWanted, deployment.id, deployment);
    await running.until(
      council.task_id,
      ({ core_agents: seats }) => seats[1]?.deployment_id === deployment.id,
    );
    await expect(running.claim(council.id, 'eng-lead', 'free')).rejects.toMatchObject({
      code: 'not_qualified',
      details: { reserved_until: expect.stringMatching(/^\d{4}-.*Z$/) },
    });
    const view = await running.claim(council.id, 'eng-lead', 'eng-lead-deployed', {
      deployment_id: deployment.id,
    });
    expect(view.core_agents[1]).toMatchObject({ status: 'claimed', agent_id: 'eng-lead-deployed' });

    // An outage has stopped the agent, and the deployment waits to start it again.
    const interrupted = { ...deployment, agent_id: 'eng-lead-deployed', revision: deployment.revision + 1 };
    await running.publishEvent(deployments.deploymentWanted, deployment.id, interrupted);
    const lost = running.db.selectFrom('council_agents').select('role').where('away_since', 'is not', null);
    await until(async () => (await lost.executeTakeFirst())?.role === 'eng-lead');
  });

  test('rejects claims for another agent, by a user, without the skills, or before registration', async () => {
    await using running = await RunningCouncil.start();
    const council = await running.formed(await running.brief());
    await running.offered(council.id);
    const request = { council_id: council.id, role: 'eng-lead', agent_id: 'me', capabilities: ['eng-lead'] };
    const attempt = async (principal: ReturnType<typeof agentPrincipal>, capabilities = ['eng-lead']) =>
      await running.bus.call(councils.claimRole, { ...request, capabilities }, { principal }).then(
        () => 'ok',
        (cause: CallError) => cause.code,
      );
    expect(await attempt(agentPrincipal('somebody'))).toBe('permission_denied');
    expect(await attempt({ kind: 'user', id: 'me', role: 'admin' })).toBe('permission_denied');
    expect(await attempt(agentPrincipal('me'), ['cooking'])).toBe('not_qualified');
    expect(await attempt(agentPrincipal('me'))).toBe('unavailable');
    await running.agent('me');
    expect(await attempt(agentPrincipal('me'))).toBe('ok');
    expect(await attempt(agentPrincipal('me'))).toBe('ok');
  });

  test('is offered again when its holder had no deployment and goes offline', async () => {
    await using running = await RunningCouncil.start();
    const task = await running.brief();
    const council = await running.activate(await running.formed(task));
    await running.publishEvent(agents.agentOffline, 'eng-lead', agentOf('eng-lead', { status: 'offline' }));
    const open = await running.until(task.id, ({ core_agents: seats }) => seats[1]?.status === 'open');
    expect(open).toMatchObject({ id: council.id, status: 'active' });
    await running.agent('other');
    expect((await running.claim(council.id, 'eng-lead', 'other')).core_agents[1]?.agent_id).toBe('other');
  });

  test('whose agent reports that it cannot work ends the council with this reason', async () => {
    await using running = await RunningCouncil.start();
    const council = await running.activate(await running.formed(await running.brief()));
    const report = { council_id: council.id, reason: 'The key was rejected.' };
    const failed = await running.bus.call(councils.reportFailure, report, {
      principal: agentPrincipal('eng-lead'),
    });
    expect(failed).toMatchObject({
      status: 'failed',
      reason: expect.stringContaining('eng-lead cannot work: The key was rejected. '),
    });
  });

  test('that is free is offered to all agents in each bar', async () => {
    await using running = await RunningCouncil.start({ instances: 2, localTempoBpm: 600 });
    const council = await running.formed(await running.brief());
    const offers = () => running.opportunities.filter((one) => (one as { role: string }).role === 'qa-lead');
    await until(() => offers().length >= 2, { describe: 'the offer and its repeat' });
    expect(offers()[0]).toEqual(offers()[1]);
    expect(offers()[0]).toMatchObject({
      id: `${council.id}-qa-lead`,
      project: 'acme/shop',
      capabilities: ['testing', 'test-planning', 'quality-assurance'],
    });
  });
});

test('agents with an HTTP endpoint get the offers there, and one that does not answer delays nothing', async () => {
  await using running = await RunningCouncil.start({ instances: 0, localTempoBpm: 600 });
  const received: { path: string; body: { id: string } }[] = [];
  await using server = await listen(async (request) => {
    received.push({ path: request.url ?? '', body: (await json(request)) as { id: string } });
  });
  let offersToOwnAgent = 0;
  await using own = await listen(async () => {
    offersToOwnAgent += 1;
    return Promise.resolve();
  });
  running.bus.serve(agents.listAgents, async () => {
    const items = [
      agentOf('there', { endpoint: server.url }),
      agentOf('gone', { endpoint: `http://127.0.0.1:${await freePort()}` }),
      agentOf('bus-only'),
      agentOf('started-by-whoosh', { source: 'deployed', endpoint: own.url }),
    ];
    return { items, next_cursor: null, discovered_count: items.length };
  });
  await running.bus.flush();
  running.resources.use(await running.startService());
  const council = await running.formed(await running.brief());
  const isOffered = (role: string) => received.some(({ body }) => body.id === `${council.id}-${role}`);
  await until(() => CORE.every(isOffered), { describe: 'an offer of each seat' });
  expect(new Set(received.map(({ path }) => path))).toEqual(new Set(['/api/v1/opportunities/council']));
  const failed = async () =>
    (await running.registries[0]?.metrics())?.match(/way="http_failed".* ([1-9]\d*)/);
  await until(failed, { describe: 'the failed request to be counted' });
  expect(offersToOwnAgent).toBe(0);
});

describe('the deadline', () => {
  const settings = { seatDeadlineMs: 300 };

  test('fails a council with an empty core seat, and names the seat and a solution', async () => {
    await using running = await RunningCouncil.start({ instances: 2, settings });
    const council = await running.formed(await running.brief());
    const failed = await running.until(council.task_id, ({ status }) => status === 'failed');
    expect(failed.reason).toBe(
      'no agent claimed product-manager, eng-lead, qa-lead before the deadline. To try again, close the issue and reopen it.',
    );
    await until(() => running.eventNames(council.id).includes('failed'));
    expect(running.eventNames(council.id)).toEqual(['forming', 'role_offered', 'failed']);
  });

  test('still fails a council without agents after a restart', async () => {
    await using running = await RunningCouncil.start({ instances: 0 });
    const task = await running.brief();
    const first = await running.startService({ ...settings, deadlineCheckMs: 60_000 });
    const council = await running.formed(task);
    await first[Symbol.asyncDispose]();
    await until(() => Date.now() > Date.parse(council.seat_deadline_at));
    running.resources.use(await running.startService(settings));
    expect(await running.until(task.id, ({ status }) => status === 'failed')).toMatchObject({
      id: council.id,
    });
  });

  test('that passed while no replica ran begins again, so agents can still claim the seats', async () => {
    await using running = await RunningCouncil.start({ instances: 0 });
    const task = await running.brief();
    const first = await running.startService();
    const council = await running.formed(task);
    await first[Symbol.asyncDispose]();
    // As in a backup of the day before.
    await running.db
      .updateTable('councils')
      .set({ seat_deadline_at: new Date(Date.now() - 86_400_000) })
      .execute();
    running.resources.use(await running.startService());
    const moved = await running.until(task.id, ({ waiting_for: text }) => !text?.startsWith('agents for'));
    expect(moved.waiting_for).toBe(
      'agents could not claim seats, because the service council was interrupted',
    );
    expect((await running.activate(council)).status).toBe('active');
  });

  test('marks an optional seat as absent, and the council continues', async () => {
    await using running = await RunningCouncil.start({ settings: { seatDeadlineMs: 3_000 } });
    const task = await running.brief({ labels: ['chorus-entrypoint', 'council:ux-lead'] });
    await running.activate(await running.formed(task));
    const council = await running.until(
      task.id,
      ({ optional_agents: seats }) => seats[0]?.status === 'absent',
    );
    expect(council.core_agents.map(({ status }) => status)).toEqual(['claimed', 'claimed', 'claimed']);
  });

  test('moves while agents cannot register, and the view gives the reason', async () => {
    await using running = await RunningCouncil.start({ settings, canAgentsRegister: false });
    const task = await running.brief();
    const council = await running.formed(task);
    const waiting = await running.until(
      task.id,
      ({ seat_deadline_at: at }) => Date.parse(at) > Date.parse(council.seat_deadline_at),
    );
    expect(waiting.waiting_for).toBe(
      'agents cannot register, because the service gateway and orchestrator does not respond',
    );
    await until(() => Date.now() > Date.parse(council.seat_deadline_at));
    const [still] = (await running.bus.call(councils.listCouncils, { limit: 1, task_id: task.id })).items;
    expect(still?.status).toBe('forming');
    running.respondToPings();
    expect((await running.until(task.id, ({ status }) => status === 'failed')).id).toBe(council.id);
  });
});

describe('an active council ends', () => {
  test.for([
    {
      name: 'when the label is removed',
      change: { kind: 'other', labels: [] },
      reason: 'the label chorus-entrypoint was removed. To start again, set it again',
    },
    {
      name: 'when the repository is deleted',
      change: { issue_state: 'closed', removed_at: new Date(0).toISOString() },
      reason: 'the issue or its repository was deleted',
    },
  ] as const)('$name, and the reason says so', async ({ change, reason }) => {
    await using running = await RunningCouncil.start();
    const task = await running.brief();
    await running.activate(await running.formed(task));
    running.tasks.set(task.id, { ...task, ...change, labels: [...(change.labels ?? task.labels)] });
    const labels = [...(change.labels ?? task.labels)];
    await running.publishTaskEvent(tasks.taskChanged, task, { ...change, labels });
    expect(await running.until(task.id, ({ status }) => status === 'cancelled')).toMatchObject({ reason });
  });

  test('before the next attempt gets its council', async () => {
    await using running = await RunningCouncil.start();
    const task = await running.brief();
    const first = await running.activate(await running.formed(task));
    running.tasks.set(task.id, { ...task, attempt: 2 });
    await running.publishTaskEvent(tasks.taskOpened, task, { attempt: 2 });
    await running.until(task.id, ({ attempt }) => attempt === 2);
    const { items } = await running.bus.call(councils.listCouncils, { limit: 10, task_id: task.id });
    expect(items.map(({ id, status }) => [id === first.id, status])).toEqual([
      [false, 'forming'],
      [true, 'cancelled'],
    ]);
  });
});
