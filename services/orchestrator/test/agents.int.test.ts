import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { agents, backbeat, deployments } from '@whoosh/contracts';
import { compiledProgram, INHERITED_VARIABLES, until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { startOrchestratorProcess } from './orchestrator-process.ts';
import { startTestGateway, SERVICE_TOKEN } from './test-gateway.ts';
import { ScriptedCouncil } from './scripted-council.ts';
import { CLUSTER, startTestEnvironment } from './test-environment.ts';

const AGENT_SIM = compiledProgram(fileURLToPath(new URL('../../agent-sim/src/main.ts', import.meta.url)));
const TIMEOUT_MS = 180_000;

interface OpenOptions {
  readonly refusals?: number;
  readonly roles?: readonly string[];
  readonly variables?: Readonly<Record<string, string>>;
}

async function open(options: OpenOptions = {}) {
  await using resources = new AsyncDisposableStack();
  const environment = resources.use(await startTestEnvironment());
  const gateway = resources.use(await startTestGateway(await environment.newBus('gateway')));
  const orchestrator = resources.use(
    await startOrchestratorProcess(environment, gateway.url, options.variables),
  );
  const council = new ScriptedCouncil(environment, options);
  const said: backbeat.StatusClaim[] = [];
  environment.bus.connection.subscribe(`backbeat.${CLUSTER}.claim.*`, {
    callback: (_failure, message) => {
      const read = backbeat.StatusClaim.safeParse(message.json());
      if (read.success) said.push(read.data);
    },
  });
  await environment.bus.flush();
  environment.pulse.start();
  orchestrator.start();
  const caller = await environment.newBus('caller');
  await until(() => caller.call(deployments.listDeployments, { limit: 1 }), { timeoutMs: 30_000 });
  await council.open(await environment.newBus('council'));
  const all = async () =>
    (await caller.call(deployments.listDeployments, { owner_id: council.view.id, limit: 50 })).items;
  const allAre = async (status: string, count = 3) => {
    await until(
      async () => {
        const items = await all();
        return items.length === count && items.every((one) => one.status === status);
      },
      { timeoutMs: 60_000, describe: `${count} deployments that are ${status}` },
    );
  };
  return {
    resources: resources.move(),
    environment,
    gateway,
    orchestrator,
    council,
    said,
    caller,
    all,
    allAre,
  };
}

test(
  'agents of a council claim their seats, write, read and vote, and stop when the council has completed',
  { timeout: TIMEOUT_MS },
  async () => {
    const { resources, environment, orchestrator, council, said, caller, allAre } = await open({
      refusals: 2,
    });
    await using _all = resources;
    await until(() => council.view.status === 'completed', {
      timeoutMs: 60_000,
      describe: () => JSON.stringify(council.view),
    });
    expect(council.turnedAway.length).toBe(6);
    expect(council.artifacts.map(({ kind }) => kind).toSorted()).toEqual([
      'gate_tests',
      'kickoff_manifest',
      'scaffold_plan',
      'seminal_decision_record',
    ]);
    for (const { kind, content, votes } of council.artifacts) {
      expect(content).toContain(kind === 'gate_tests' ? 'tests: []' : 'Rocket');
      if (kind === 'kickoff_manifest') expect(content).toContain('Reach orbit');
      expect([...votes.values()]).toEqual(['yes', 'yes', 'yes']);
    }
    await allAre('removed');
    await until(async () => (await orchestrator.runningAgents()).length === 0);
    const states = new Set(said.map(({ state }) => state));
    for (const state of ['planning', 'executing', 'reviewing'] as const) expect(states).toContain(state);
    const members = new Set(said.map(({ agent_id }) => agent_id));
    // The orchestrator reports its own work too.
    members.delete('whoosh');
    expect(members.size).toBe(3);

    const { items, discovered_count } = await caller.call(agents.listAgents, { limit: 50 });
    expect({ listed: items.length, discovered_count }).toEqual({ listed: 0, discovered_count: 0 });
    const [role] = council.view.core_agents;
    const agent = await caller.call(agents.getAgent, { agent_id: role?.agent_id ?? '' });
    expect(agent).toMatchObject({ status: 'offline', source: 'deployed', council_id: council.view.id });
    // Its changes between planning, executing and reviewing are no history.
    const changes = await environment.db
      .selectFrom('orchestrator_history')
      .select('reason')
      .where('life_id', '=', agent.id)
      .orderBy('revision')
      .execute();
    expect(changes.map(({ reason }) => reason)).toEqual(['registered', 'started its task', 'signed off']);
    const history = await environment.db
      .selectFrom('orchestrator_history')
      .select('to_state')
      .where('life_id', '=', agent.deployment_id ?? '')
      .orderBy('revision')
      .execute();
    expect(history.map(({ to_state }) => to_state)).toEqual([
      'wanted',
      'creating',
      'running',
      'healthy',
      'draining',
      'removed',
    ]);
  },
);

test(
  'an agent that was killed starts again with the same id and claims its seat again, and its programs have ended',
  { timeout: TIMEOUT_MS },
  async () => {
    const { resources, environment, orchestrator, council, all, allAre } = await open({
      roles: ['qa-lead'],
    });
    await using _all = resources;
    await allAre('healthy', 1);
    const [first] = await orchestrator.runningAgents();
    const program = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)'], {
      detached: true,
      stdio: 'ignore',
      env: { WHOOSH_RUN: `${environment.task.id}.1.qa-lead` },
    });
    resources.defer(() => void program.kill('SIGKILL'));
    const programEnded = once(program, 'exit');
    process.kill(first?.pid ?? 0, 'SIGKILL');
    expect(await programEnded).toEqual([null, 'SIGKILL']);
    await until(async () => (await all())[0]?.attempt === 2 && (await all())[0]?.status === 'healthy', {
      timeoutMs: 60_000,
    });
    const [again] = await orchestrator.runningAgents();
    expect(await orchestrator.runningAgents()).toHaveLength(1);
    expect(again?.ref).toBe(first?.ref.replace(/\.1$/, '.2'));
    await until(() => council.view.core_agents[0]?.status === 'claimed');
    await council.cancel();
    await allAre('removed', 1);
    expect(await orchestrator.runningAgents()).toEqual([]);
  },
);

test(
  'agents keep running without the orchestrator, and the next one adopts them',
  { timeout: TIMEOUT_MS },
  async () => {
    // No agent gets its seat, so the council cannot complete before the test has seen all agents.
    const { resources, orchestrator, council, all, allAre } = await open({
      refusals: Number.MAX_SAFE_INTEGER,
    });
    await using _all = resources;
    await allAre('healthy');
    const before = await orchestrator.runningAgents();
    await orchestrator.kill('SIGTERM');
    expect((await orchestrator.runningAgents()).toSorted(byPid)).toEqual(before.toSorted(byPid));
    orchestrator.start();
    await council.cancel();
    await until(async () => (await all()).every(({ status }) => status === 'removed'), { timeoutMs: 60_000 });
    expect(await orchestrator.runningAgents()).toEqual([]);
    expect((await all()).every(({ attempt, generation }) => attempt === 1 && generation === 1)).toBe(true);
  },
);

test('a fleet registers, sends claims, and is offline after its end', { timeout: TIMEOUT_MS }, async () => {
  const { resources, environment, caller, gateway } = await open({ roles: [] });
  await using _all = resources;
  const fleet = spawn(
    process.execPath,
    [AGENT_SIM, '--agents', '5', '--cluster', CLUSTER, '--nats', environment.natsUrl],
    {
      env: {
        ...INHERITED_VARIABLES,
        BACKBEAT_ADMIN_PORT: '0',
        LOG_LEVEL: 'warn',
        WHOOSH_OPENTELEMETRY_ENABLED: 'false',
        WHOOSH_ENDPOINT: gateway.url,
        WHOOSH_SERVICE_TOKEN: SERVICE_TOKEN,
      },
      stdio: ['ignore', 'inherit', 'inherit'],
    },
  );
  const exited = once(fleet, 'exit');
  const known = async () => (await caller.call(agents.listAgents, { limit: 50 })).items;
  try {
    await until(
      async () => {
        const items = await known();
        return items.length === 5 && items.every(({ last_claim }) => last_claim !== null);
      },
      { timeoutMs: 60_000, describe: 'five agents with a claim' },
    );
    expect(
      (await known()).every(({ source, status }) => source === 'registered' && status === 'online'),
    ).toBe(true);
  } finally {
    fleet.kill('SIGTERM');
  }
  expect(await exited).toEqual([0, null]);
  expect((await known()).map(({ status }) => status)).toEqual(Array.from({ length: 5 }, () => 'offline'));
});

function byPid(a: { pid: number }, b: { pid: number }): number {
  return a.pid - b.pid;
}
