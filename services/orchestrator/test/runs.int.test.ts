import { type Bus } from '@whoosh/bus';
import { agents, environments, type RequestOf } from '@whoosh/contracts';
import { newId } from '@whoosh/lifecycle';
import { sha256Hex } from '@whoosh/stdx';
import { decodeJwt } from 'jose';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startComposition } from './composition.ts';
import { newProfile } from './domain-fixtures.ts';
import { startTestEnvironment, type TestEnvironment } from './test-environment.ts';

let environment: TestEnvironment;
let orchestrator: AsyncDisposable;
let bus: Bus;

beforeAll(async () => {
  environment = await startTestEnvironment();
  ({ bus } = environment);
  orchestrator = await startComposition(environment, {
    profiles: [newProfile({ id: 'claude' }), newProfile({ id: 'codex' })],
  });
});
afterAll(async () => {
  await orchestrator[Symbol.asyncDispose]();
  await environment[Symbol.asyncDispose]();
});

const deploy = (id: string, more: Partial<RequestOf<typeof environments.deployRun>> = {}) =>
  bus.call(
    environments.deployRun,
    { run_id: id, kind: 'install', project: 'acme/rocket', is_wanted: true, ...more },
    { principal: { kind: 'system', id: 'monitor', role: 'service' } },
  );

test('repeated calls keep one deployment, and a late call does not start a run that has ended', async () => {
  const [id, early] = [newId(), newId()];
  const all = await Promise.all([deploy(id), deploy(id), deploy(id)]);
  expect(new Set(all.map((one) => one.id)).size).toBe(1);
  expect(all[0]).toMatchObject({ owner_kind: 'run', owner_id: id, task_id: null, desired: 'present' });
  for (const ended of [id, early]) {
    await deploy(ended, { is_wanted: false });
    expect(await deploy(ended)).toMatchObject({ desired: 'absent', status: 'draining' });
  }
});

test('a run gets the profile of its requester, or the one of its repository, or the first', async () => {
  const setup = await deploy(newId(), { kind: 'setup', profile_agent_id: 'profile:codex' });
  expect(setup.profile_agent_id).toBe('profile:codex');
  expect((await deploy(newId(), { like: setup.id })).profile_agent_id).toBe('profile:codex');
  expect((await deploy(newId(), { profile_agent_id: 'profile:gone' })).profile_agent_id).toBe(
    'profile:claude',
  );
});

test('the host of a run gets a token that names the run, no model token and no assignments', async () => {
  const id = newId();
  const { agent_id: agentId } = await deploy(id);
  const sha256 = sha256Hex('join token');
  await environment.db
    .updateTable('deployments')
    .set({ join_token_sha256: sha256 })
    .where('owner_id', '=', id)
    .execute();
  const reply = await bus.call(
    agents.registerAgent,
    { agent_id: agentId, capabilities: [], accepts_assignments: true },
    { principal: { kind: 'join', id: 'join', role: 'none', token_sha256: sha256 } },
  );
  expect(decodeJwt(reply.token)).toMatchObject({ role: 'agent', run_id: id });
  expect(reply.model_token).toBeUndefined();
  expect(reply.agent.accepts_assignments).toBe(false);
});
