/** Agents that run already get the work of teams: those of a pool, and those that an operator has registered. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { readProfiles } from '@whoosh/agent-profiles/read';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type agents, type assignments, type ReplyOf, type scaling } from '@whoosh/contracts';
import { compiledProgram, INHERITED_VARIABLES, until } from '@whoosh/testkit';
import {
  addRepository,
  deploymentsOf,
  merge,
  openTask,
  pullRequestReady,
  REPOSITORY,
  teamBecomes,
} from '../main-workflow/main-workflow.ts';
import { withWarnings } from '../main-workflow/event-history.ts';
import { startWhoosh, type RunningWhoosh } from '../main-workflow/running-whoosh.ts';

type Accepted = ReplyOf<typeof assignments.acceptAssignment>;
type Items = ReplyOf<typeof assignments.listAssignments>;

const AGENT_HOST = compiledProgram(
  fileURLToPath(new URL('../../services/agent-host/src/main.ts', import.meta.url)),
);

let whoosh: RunningWhoosh;

beforeAll(async () => {
  whoosh = await startWhoosh({
    inOneProcess: true,
    env: {
      BACKBEAT_TEMPO_BPM: '60',
      DEV_AGENTS: '0',
      DEV_PULSES: '1',
      WHOOSH_AGENT_POOL: 'developer=1',
      WHOOSH_WORK_RETENTION: '1s',
    },
  });
  await addRepository(whoosh);
}, 240_000);
afterAll(async () => {
  await whoosh?.[Symbol.asyncDispose]();
});

const hasIdleAgent = async () => {
  const status = await whoosh.rest.get<ReplyOf<typeof scaling.scalingStatus>>('/api/v1/scaling/status');
  return (status.roles[0]?.idle ?? 0) > 0;
};

test('other agents learn the addresses of the running ones', async () => {
  await until(hasIdleAgent, { timeoutMs: 90_000, everyMs: 250, describe: 'an idle agent in the pool' });
  const { items } = await whoosh.rest.get<ReplyOf<typeof agents.listPeers>>('/api/v1/bootstrap-peers');
  const peer = items.find(({ source }) => source === 'deployed');
  expect((await fetch(`${peer?.endpoint}/health`)).status).toBe(200);
  const topology = await whoosh.rest.get<agents.Topology>('/api/v1/topology');
  const listed = topology.nodes.flatMap((node) => node.agents);
  expect(listed.find(({ agent_id: id }) => id === peer?.agent_id)).toMatchObject({
    endpoint: peer?.endpoint,
  });
  expect(topology.discovered_count).toBe(listed.length);
}, 120_000);

test('an agent that an operator has started opens pull requests, and keeps only its last checkout', async () => {
  await using agent = await startAgentHost('abe');
  // The agent of the pool gets some of the tasks.
  for (let done = 0; done < 2;) {
    const number = await openTask(whoosh);
    const task = await withWarnings(whoosh.directory, () => pullRequestReady(whoosh, number));
    const team = await teamBecomes(whoosh, number, ['in_review'], 30_000);
    if (team.members[0]?.agent_id !== 'abe') continue;
    done += 1;
    expect(await readdir(agent.workFolder)).toEqual([`${task.id}.1`, 'cache']);
  }
  await agent.stop();
}, 240_000);

/** As the README of agent-host describes it. */
async function startAgentHost(agentId: string) {
  const { gateway, nats, tokens } = whoosh.run.file();
  const folder = await mkdtemp(join(tmpdir(), 'whoosh-agent-'));
  const child = spawn(process.execPath, [AGENT_HOST], {
    env: {
      ...INHERITED_VARIABLES,
      HOME: folder,
      CHORUS_AGENT_ID: agentId,
      CHORUS_AGENT_NAME: 'developer',
      CHORUS_CAPABILITIES: '*',
      CHORUS_BACKBEAT_CLUSTER_ID: whoosh.cluster,
      WHOOSH_AGENT_PROFILE: JSON.stringify(readProfiles({ WHOOSH_AGENT: 'builtin' }).profiles[0]),
      WHOOSH_ENDPOINT: gateway,
      WHOOSH_AGENT_TOKEN: tokens.service,
      WHOOSH_ADMIN_PORT: '0',
      WHOOSH_OPENTELEMETRY_ENABLED: 'false',
      NATS_URL: nats,
    },
    stdio: ['ignore', 'inherit', 'inherit'],
  });
  const exited = once(child, 'exit');
  const stop = async () => {
    child.kill('SIGTERM');
    await exited;
  };
  const isRegistered = async () =>
    (await whoosh.rest.send('GET', `/api/v1/agents/${agentId}`)).status === 200;
  await until(isRegistered, { timeoutMs: 60_000, everyMs: 250, describe: `${agentId} is registered` });
  return {
    workFolder: join(folder, '.local/state/whoosh'),
    stop,
    async [Symbol.asyncDispose]() {
      if (child.exitCode === null) await stop();
      await rm(folder, { recursive: true, force: true });
    },
  };
}

const seatOf = async (taskId: string) =>
  (await whoosh.rest.get<Items>(`/api/v1/assignments?task_id=${taskId}`)).items.find(
    ({ seat }) => seat?.role === 'executor',
  );

test('the task of a silent agent goes to an agent of the pool, and the silent one can neither push nor submit', async () => {
  await until(hasIdleAgent, { timeoutMs: 90_000, everyMs: 250, describe: 'an idle agent in the pool' });
  const service = whoosh.rest.as(whoosh.run.file().tokens.service);
  const profile = { agent_id: 'ada', capabilities: ['*'], accepts_assignments: true };
  const registered = await service.post<{ token: string }>('/api/v1/agents/register', profile);
  const ada = whoosh.rest.as(registered.token);
  const number = await openTask(whoosh);
  const offered = await until(
    async () => (await ada.get<Items>('/api/v1/assignments?status=offered')).items[0],
    { timeoutMs: 60_000, everyMs: 250, describe: 'an assignment for the registered agent' },
  );
  const { id, task_id: taskId, seat } = offered;
  const path = `/api/v1/assignments/${id}`;
  const accepted = await ada.post<Accepted>(`${path}/accept`, { epoch: offered.epoch });
  const worker = whoosh.rest.as(accepted.token);
  const push = async () => {
    const authorization = `Basic ${btoa(`agent:${accepted.token}`)}`;
    const path = `/git/${REPOSITORY}.git/info/refs?service=git-receive-pack`;
    return (await worker.send('GET', path, undefined, { authorization })).status;
  };
  expect(await push()).toBe(200);
  const busy = await teamBecomes(whoosh, number, ['working'], 30_000);
  expect(busy.members[0]?.agent_id).toBe('ada');

  const task = await withWarnings(whoosh.directory, () => pullRequestReady(whoosh, number));
  const result = {
    attempt: 1,
    round: seat?.round,
    outcome: 'no_change',
    head: null,
    agent: 'ada',
    feedback: 0,
  };
  const late = await worker.send('POST', `/api/v1/tasks/${taskId}/results`, { ...result, summary: 'Late.' });
  expect(late).toMatchObject({ status: 403 });
  expect(await push()).toBe(403);
  expect(await ada.send('POST', `${path}/complete`, { epoch: 1, outcome: 'done' })).toMatchObject({
    status: 409,
  });

  const team = await teamBecomes(whoosh, number, ['in_review'], 30_000);
  const worked = team.members[0]?.agent_id;
  expect(worked).toMatch(/^whoosh-developer-/);
  expect(await seatOf(taskId)).toMatchObject({ status: 'completed', epoch: 2, agent_id: worked });
  expect((await deploymentsOf(whoosh, team.id)).filter(({ role }) => role === 'executor')).toEqual([]);
  expect(team.members[1]?.agent_id).not.toBe(worked);
  await until(
    async () =>
      (await whoosh.gitea.comments(REPOSITORY, number)).some(({ body }) => body.includes(`\`${worked}\``)),
    { timeoutMs: 30_000, everyMs: 250, describe: 'a comment that names the agent that has worked' },
  );
  // The checkout stays for further rounds, and is deleted after the merge.
  const checkouts = () => readdir(join(whoosh.directory, 'work'));
  expect(await checkouts()).toContain(`${taskId}.1`);
  await merge(whoosh, task.pull_request.number);
  await teamBecomes(whoosh, number, ['completed'], 60_000);
  await expect.poll(checkouts, { timeout: 30_000 }).not.toContain(`${taskId}.1`);
}, 400_000);
