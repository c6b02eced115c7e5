import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { parse } from 'yaml';
import { type Env } from '../run/dev-settings.ts';
import { type Project } from './domain/project.ts';
import { readComposeSettings } from './settings.ts';
import { COMPOSE_FILE, writeProject } from './write-project.ts';

const GITEA = { WHOOSH_GITEA_BASE_URL: 'https://gitea.example.com', WHOOSH_GITEA_TOKEN: 'token-of-the-bot' };
const folder = await mkdtemp(join(tmpdir(), 'whoosh-project-'));
afterAll(() => rm(folder, { recursive: true }));

async function write(env: Env) {
  await writeProject({ folder, env, settings: readComposeSettings(env, '1'), print: () => undefined });
  const text = await readFile(join(folder, COMPOSE_FILE), 'utf8');
  return { text, services: (parse(text) as Project).services };
}

test('the file has no secret, no variable and no Docker socket, and agents meet only three services', async () => {
  const { text, services } = await write({ ...GITEA, WHOOSH_AGENT_COMMAND: 'run $HOME' });
  expect(text).not.toMatch(/token-of-the-bot|\$\{|docker\.sock|privileged:/);
  expect(services['orchestrator']?.environment?.['WHOOSH_AGENT_COMMAND']).toBe('run $$HOME');
  const met = Object.keys(services).filter((name) =>
    JSON.stringify(services[name]?.['networks']).includes('chorus_net'),
  );
  expect(met).toEqual(['nats', 'egress', 'gateway', 'agent', 'install']);
  expect(Object.values(services).flatMap(({ ports = [] }) => ports)).toEqual(['127.0.0.1:8080:8080']);
});

test('the gateway knows that it runs in Compose, and where the proxy answers', async () => {
  expect((await write(GITEA)).services['gateway']?.environment).toMatchObject({
    WHOOSH_STARTED_BY: 'compose',
    WHOOSH_METRICS_RELAY: 'egress:8096',
  });
});

test('a changed secret changes only the services that have it, and they keep its old value', async () => {
  const before = await write(GITEA);
  await rm(join(folder, 'secrets', 'secret_key'));
  const { services } = await write(GITEA);
  expect(services['monitor']?.secrets).toContain('secret_key_previous');
  expect(services['monitor']?.['labels']).not.toEqual(before.services['monitor']?.['labels']);
  expect(services['postgres']).toEqual(before.services['postgres']);
});

test('the path of a secret in a container is not read here, and another missing file names its setting', async () => {
  await write({ ...GITEA, WHOOSH_GITEA_TOKEN_FILE: '/run/secrets/gitea_token' });
  await expect(write({ WHOOSH_GITEA_TOKEN_FILE: join(folder, 'none') })).rejects.toThrow(
    'WHOOSH_GITEA_TOKEN_FILE names',
  );
});

test.each([
  [{ WHOOSH_GITEA_BASE_URL: 'http://localhost:3000' }, 'host.docker.internal'],
  [{ WHOOSH_GITEA_TOKEN: '' }, 'needs WHOOSH_GITEA_TOKEN'],
  [{ COMPOSE_LISTEN: '8080' }, 'COMPOSE_LISTEN'],
  [{ COMPOSE_AGENTS: '0' }, 'COMPOSE_AGENTS'],
  [{ WHOOSH_AGENT_MEMORY_MAX_MIB: '2G' }, 'WHOOSH_AGENT_MEMORY_MAX_MIB'],
  [{ WHOOSH_AGENT: 'aider' }, 'WHOOSH_AGENT_IMAGE'],
])('%o is refused', (env, message) => {
  expect(() => readComposeSettings({ ...GITEA, ...env }, '1')).toThrow(message);
});
