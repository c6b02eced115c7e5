/** What an administrator has changed while a release ran. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { type gateway, type repositories, type settings } from '@whoosh/contracts';
import { expect } from 'vitest';
import { REPOSITORY } from '../../main-workflow/main-workflow.ts';
import { type RunningWhoosh } from '../../main-workflow/running-whoosh.ts';

/** A stored key counts only for the address that its provider had, so this port never changes. */
const PROVIDER_PORT = 19_471;
export const PROVIDER_ENV = { WHOOSH_OPENAI_BASE_URL: `http://127.0.0.1:${PROVIDER_PORT}/v1` };
const VALUES = { WHOOSH_BUDGET_TASK: '7', WHOOSH_OPENAI_API_KEY: 'sk-the-stored-key-1234567890' };
const PATTERN = 'dev/app-*';

/** The gateway asks the provider about a key, and this one accepts each. */
export async function startProvider(): Promise<AsyncDisposable> {
  const server = createServer((_request, response) => response.end('{"data": []}'));
  await once(server.listen(PROVIDER_PORT, '127.0.0.1'), 'listening');
  return server;
}

async function secretsPath({ rest }: RunningWhoosh): Promise<string> {
  const { items } = await rest.get<{ items: repositories.RepositoryView[] }>('/api/v1/repositories');
  return `/api/v1/repositories/${items.find(({ full_name: name }) => name === REPOSITORY)?.id}/secrets`;
}

export async function storeSettings(whoosh: RunningWhoosh): Promise<void> {
  const { rest } = whoosh;
  const createToken = (user: string) =>
    rest.post<gateway.CreatedToken>('/api/v1/tokens', { user, repositories: [REPOSITORY] });
  await createToken('kept');
  await rest.post('/api/v1/revoked-tokens', { token: (await createToken('revoked')).token });
  await rest.post('/api/v1/repository-patterns', { pattern: PATTERN });
  await rest.send('PUT', `${await secretsPath(whoosh)}/NPM_TOKEN`, { value: 'the-stored-secret' });
  for (const [name, value] of Object.entries(VALUES))
    await rest.send('PUT', `/api/v1/settings/${name}`, { value });
  await expectStoredSettings(whoosh);
}

export async function expectStoredSettings(whoosh: RunningWhoosh): Promise<void> {
  const { rest, database } = whoosh;
  const { items, changes } = await rest.get<settings.Settings>('/api/v1/settings');
  // A key has the source `changed` only when the monitor can decrypt it.
  expect(items.filter(({ source }) => source === 'changed')).toMatchObject([
    { name: 'WHOOSH_BUDGET_TASK', value: '7' },
    { name: 'WHOOSH_OPENAI_API_KEY', value: null },
  ]);
  expect(changes.map(({ name }) => name).toReversed()).toEqual(Object.keys(VALUES));
  // Expired tokens are not listed, and the archive gets older.
  await database.query("update sign_in_tokens set expires_at = now() + interval '30 days'");
  expect(await rest.get('/api/v1/tokens')).toMatchObject({
    items: [
      { user: 'revoked', revoked_by: expect.any(String) },
      { user: 'kept', revoked_by: null, repositories: [REPOSITORY] },
    ],
  });
  expect(await rest.get('/api/v1/repository-patterns')).toMatchObject({ items: [{ pattern: PATTERN }] });
  expect(await rest.get(await secretsPath(whoosh))).toMatchObject({ items: [{ name: 'NPM_TOKEN' }] });
}
