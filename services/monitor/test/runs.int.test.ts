import { createHash, randomBytes, randomUUID } from 'node:crypto';
import { type deployments, environments, type Principal, type RequestOf, secrets } from '@whoosh/contracts';
import { agentSeat } from '@whoosh/contracts/testing';
import { until } from '@whoosh/testkit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { deploymentOf } from './running-queue.ts';
import { openWorkEnvironment, type WorkEnvironment } from './running-work.ts';

const MIB = environments.ARCHIVE_PART_BYTES;
const TOKEN = 'the-token-of-the-registry';
const TEAM =
  "insert into teams (id, task_id, attempt, name, strategy, status, confidence, classification, created_at, updated_at) values ($1, $2, 1, 't', 'minimal_viable', 'working', 1, '{}', now(), now())";
const DENIED = { code: 'permission_denied' };

let on: WorkEnvironment;
let repositoryId: string;
let taskSeat: Parameters<typeof agentSeat>[0];
/** The last request for each run, and what the orchestrator answers. */
const deployed = new Map<string, RequestOf<typeof environments.deployRun>>();
const hosts = new Map<string, Partial<deployments.DeploymentView>>();

beforeAll(async () => {
  on = await openWorkEnvironment();
  await on.restart({ installs: { oneMibMax: 3, allMibMax: 5 } });
  const task = await on.newTask();
  repositoryId = task.repository_id!;
  taskSeat = { task_id: task.id, owner_id: randomUUID() };
  await on.environment.sql.query(TEAM, [taskSeat.owner_id, task.id]);
  await on.environment.sql.query('update tasks set assigned_team_id = $1', [taskSeat.owner_id]);
  on.environment.bus.serve(environments.deployRun, async (request) => {
    deployed.set(request.run_id, request);
    return { ...deploymentOf(request.run_id, request.project), ...hosts.get(request.run_id) };
  });
  await storeSecret(TOKEN);
});
afterAll(() => on[Symbol.asyncDispose]());

function seated(seat: Parameters<typeof agentSeat>[0]): Principal {
  const id = randomUUID();
  on.seats.set(id, agentSeat(seat));
  return { kind: 'agent', id: 'agent', role: 'agent', deployment_id: id, generation: 1 };
}
const agent = () => seated(taskSeat);
const hostOf = (id: string) => ({
  ...seated({ owner_kind: 'run', owner_id: id, task_id: null }),
  run_id: id,
});
const newKey = () => randomBytes(32).toString('hex');
const storeSecret = (value: string) =>
  on.environment.bus.call(secrets.setSecret, { id: repositoryId, name: 'NPM_TOKEN', value });
const ask = (key: string, more: { run_id?: string; needs_archive?: boolean } = {}, principal = agent()) =>
  on.environment.bus.call(environments.requestInstall, { key, needs_archive: false, ...more }, { principal });
const read = (id: string) => on.environment.bus.call(environments.getRun, { id });
const startSetup = () => on.environment.bus.call(environments.startSetup, { repository_id: repositoryId });
const reveal = (id: string, principal: Principal) =>
  on.environment.bus.call(environments.revealSecrets, { id, names: ['NPM_TOKEN', 'OTHER'] }, { principal });
const untilEnded = (id: string) => until(async () => (await read(id)).ended_at !== null && read(id));

/** Does what the agent host of a run does. With an output, the install has failed. */
async function finish(id: string, outcome: 'passed' | 'failed' | 'outdated', output?: string) {
  const options = { principal: hostOf(id) };
  await on.environment.bus.call(environments.getRunWork, { id }, options);
  const step = { name: 'install', run: 'npm ci', status: 'failed', is_guessed: false, exit_code: 1 } as const;
  const lists = { recognised: [], checks: [], notices: [], proposed_file: null };
  const commit = { branch: 'main', commit: 'a'.repeat(40), has_rules_file: true };
  const report = output === undefined ? null : { ...commit, ...lists, steps: [{ ...step, output }] };
  return on.environment.bus.call(environments.submitRun, { id, outcome, reason: null, report }, options);
}

async function upload(
  id: string,
  data: Buffer,
  { parts = Math.ceil(data.length / MIB), principal = hostOf(id) as Principal } = {},
) {
  const sha256 = createHash('sha256').update(data).digest('hex');
  const archive = { id, archive_id: randomUUID(), bytes: data.length, sha256 };
  for (let part = 0; part < parts; part += 1) {
    const piece = data.subarray(part * MIB, (part + 1) * MIB).toString('base64');
    await on.environment.bus.call(
      environments.writeArchivePart,
      { ...archive, part, data: piece },
      { principal },
    );
  }
}

async function cache(bytes: number): Promise<{ key: string; data: Buffer }> {
  const [key, data] = [newKey(), randomBytes(bytes)];
  const { run_id: id } = await ask(key, { needs_archive: true });
  await upload(id!, data);
  await finish(id!, 'passed');
  return { key, data };
}
const open = (key: string, principal = agent()) =>
  on.environment.bus.call(environments.openArchive, { key }, { principal });

test('requests for one key share a run, whose host is deployed like the task and removed after the result', async () => {
  const key = newKey();
  const answers = await Promise.all([ask(key), ask(key), ask(key)]);
  const id = answers[0].run_id!;
  expect(answers).toEqual(Array(3).fill({ state: 'open', run_id: id, exit_code: null, text: '' }));
  const request = await until(() => deployed.get(id));
  expect(request).toMatchObject({ kind: 'install', project: 'acme/orders', is_wanted: true });
  expect(on.seats.get(request.like!)?.task_id).toBe(taskSeat?.task_id);

  await on.restart({ installs: { oneMibMax: 3, allMibMax: 5 } });
  await finish(id, 'passed');
  expect(await ask(key, { run_id: id })).toMatchObject({ state: 'cached' });
  await until(() => deployed.get(id)?.is_wanted === false);
  const again = { id, outcome: 'failed', reason: 'Late.', report: null } as const;
  expect(
    await on.environment.bus.call(environments.submitRun, again, { principal: hostOf(id) }),
  ).toMatchObject({ status: 'passed' });
});

test('only the present host of an open install reads secrets', async () => {
  const [id, other, setup] = [
    (await ask(newKey())).run_id!,
    (await ask(newKey())).run_id!,
    (await startSetup()).id,
  ];
  expect(await reveal(id, hostOf(id))).toEqual({
    secrets: [{ name: 'NPM_TOKEN', value: TOKEN }],
    unreadable: [],
  });
  const admin: Principal = { kind: 'user', id: 'ada', role: 'admin' };
  for (const principal of [
    agent(),
    { ...agent(), run_id: id },
    hostOf(other),
    { ...hostOf(id), generation: 2 },
    admin,
  ])
    await expect(reveal(id, principal)).rejects.toMatchObject(DENIED);
  await expect(reveal(setup, hostOf(setup))).rejects.toThrow('Only an install gets secrets.');
  await expect(ask(newKey(), {}, hostOf(id))).rejects.toMatchObject(DENIED);
  await expect(ask(newKey(), { run_id: setup })).rejects.toMatchObject(DENIED);
  await finish(id, 'passed');
  await expect(reveal(id, hostOf(id))).rejects.toMatchObject(DENIED);
  await finish(setup, 'passed');
});

test('a failure is masked and kept for tasks, until a secret changes or time has passed', async () => {
  const key = newKey();
  const first = (await ask(key)).run_id!;
  await finish(first, 'failed', `401 for ${TOKEN}`);
  expect(await ask(key)).toEqual({ state: 'failed', run_id: first, exit_code: 1, text: '401 for ••••' });
  expect(JSON.stringify(await read(first))).not.toContain(TOKEN);

  await storeSecret(TOKEN);
  const second = await ask(key);
  expect(second.state).toBe('open');
  await finish(second.run_id!, 'failed', '401');
  expect((await ask(key)).state).toBe('failed');
  await on.environment.sql.query(
    "update environment_runs set ended_at = ended_at - interval '11 min' where install_key = $1",
    [key],
  );
  const third = await ask(key);
  expect(third.state).toBe('open');
  await finish(third.run_id!, 'failed', '401');

  const { id: setup } = await startSetup();
  expect((await ask(key, {}, hostOf(setup))).state).toBe('open');
  await finish(setup, 'passed');
});

test('a key that the default branch does not have blocks no later install, and one agent starts five runs at most', async () => {
  const [key, principal] = [newKey(), agent()];
  for (let count = 0; count < 5; count += 1) {
    const { state, run_id: id } = await ask(key, {}, principal);
    expect(state).toBe('open');
    await finish(id!, 'outdated');
    expect((await ask(key, { run_id: id! })).state).toBe('unavailable');
  }
  expect(await ask(key, {}, principal)).toMatchObject({ state: 'unavailable', run_id: null });
});

test('a run fails with a reason without a runtime, after two dead hosts, and at its time limits', async () => {
  const ids = await Promise.all([1, 2, 3, 4].map(async () => (await ask(newKey())).run_id!));
  const [none, dead, waiting, slow] = ids as [string, string, string, string];
  hosts.set(none, { runtime: 'none', status: 'wanted' });
  hosts.set(dead, { status: 'failed', attempt: 2, reason: 'exit code 137' });
  hosts.set(waiting, { status: 'wanted', reason: 'no such image' });
  await on.environment.bus.call(environments.getRunWork, { id: slow }, { principal: hostOf(slow) });
  await until(async () => (await read(waiting)).reason !== null);
  const earlier = "created_at = created_at - interval '61 min', started_at = started_at - interval '61 min'";
  await on.environment.sql.query(`update environment_runs set ${earlier} where id = any($1)`, [
    [waiting, slow],
  ]);
  expect(
    (await Promise.all(ids.map(untilEnded))).map(({ status, reason }) => `${status}: ${reason}`),
  ).toEqual([
    'failed: This installation cannot start a process or container. Set WHOOSH_AGENT_RUNTIME.',
    'failed: Its agent host ended 2 times without a result: exit code 137.',
    'failed: The run did not start within 10 minutes. Its agent host waits: no such image.',
    'failed: The run was stopped after 60 minutes. An operator can raise WHOOSH_INSTALL_TIME_MAX.',
  ]);
  await until(() => ids.every((id) => deployed.get(id)?.is_wanted === false));
});

test('an archive is readable after its last part, in its repository only, and the least recently used one makes room', async () => {
  const first = await cache(2 * MIB - 7);
  const second = await cache(2 * MIB);
  expect(await ask(first.key, { needs_archive: true })).toMatchObject({ state: 'cached', run_id: null });

  const key = newKey();
  const id = (await ask(key, { needs_archive: true })).run_id!;
  await expect(upload(id, Buffer.alloc(1), { principal: agent() })).rejects.toMatchObject(DENIED);
  await expect(upload(id, Buffer.alloc(3 * MIB + 1))).rejects.toThrow('raise WHOOSH_INSTALL_ARCHIVE_MAX_MIB');
  await upload(id, Buffer.alloc(2 * MIB), { parts: 1 });
  await expect(open(key)).rejects.toMatchObject({ code: 'not_found' });
  await expect(open(second.key)).rejects.toMatchObject({ code: 'not_found' });
  expect((await ask(second.key, { needs_archive: true })).state).toBe('open');

  const { archive_id, bytes } = await open(first.key);
  const parts = await Promise.all(
    [0, 1].map((part) => on.environment.bus.call(environments.readArchivePart, { archive_id, part })),
  );
  expect(Buffer.concat(parts.map(({ data }) => Buffer.from(data, 'base64'))).equals(first.data)).toBe(true);
  expect(bytes).toBe(first.data.length);

  await on.environment.forge.createRepository('acme/other');
  await on.environment.admin.addCollaborator('acme/other', 'whoosh', 'admin');
  const request = { repository_id: await on.environment.addRepository('acme/other') };
  const foreign = await on.environment.bus.call(environments.startSetup, request);
  await expect(open(first.key, hostOf(foreign.id))).rejects.toMatchObject({ code: 'not_found' });

  await finish(id, 'failed');
  await until(async () => (await on.environment.sql.query('select 1 from install_archives')).rowCount === 1);
});

test('a repository has one open trial of its setup, with the profile that its file names', async () => {
  const files = { '.whoosh.yaml': 'agent: codex\n' };
  await on.dev.commit('acme/orders', { branch: 'main', message: 'Choose the agent', files });
  const { id, status } = await startSetup();
  expect([status, (await startSetup()).id]).toEqual(['waiting', id]);
  expect(await until(() => deployed.get(id))).toMatchObject({ profile_agent_id: 'profile:codex' });
  await expect(upload(id, Buffer.alloc(1))).rejects.toMatchObject(DENIED);
  const newest = { repository_id: repositoryId, kind: 'setup', limit: 1 } as const;
  expect((await on.environment.bus.call(environments.listRuns, newest)).items).toMatchObject([{ id }]);
});

test('a cancelled setup run loses its host, takes no late result, and can be started again', async () => {
  const principal: Principal = { kind: 'user', id: 'ada', role: 'admin' };
  const cancel = () =>
    on.environment.bus.call(environments.cancelSetup, { repository_id: repositoryId }, { principal });
  const { id } = await startSetup();
  await until(() => deployed.get(id)?.is_wanted);
  const ended = { id, status: 'failed', reason: 'It was cancelled by ada.' };
  expect(await cancel()).toMatchObject({ ...ended, report: null });
  await until(() => deployed.get(id)?.is_wanted === false);
  const late = { id, outcome: 'passed', reason: null, report: null } as const;
  expect(
    await on.environment.bus.call(environments.submitRun, late, { principal: hostOf(id) }),
  ).toMatchObject(ended);
  await expect(cancel()).rejects.toThrow('acme/orders has no open setup run.');
  expect((await startSetup()).id).not.toBe(id);
});
