import { Secret } from '@whoosh/config';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { seedAccounts, startFakeGitea, type FakeGitea } from '@whoosh/fake-gitea';
import { quietLog } from '@whoosh/testkit';
import { GiteaClient } from '../../gitea/client.ts';
import { GiteaRequests } from '../../gitea/requests.ts';
import { WriteAccess, type WriteAccessOptions } from './write-access.ts';

const REPO = 'dev/shop';
const ASSIGNEES = 'GET /repos/:owner/:repo/assignees';

let gitea: FakeGitea;
let repository: number;
let now = 0;
beforeEach(async () => {
  gitea = await startFakeGitea({ seed: seedAccounts });
  repository = gitea.admin.createRepository('dev', { name: 'shop' }).id;
  for (const username of ['whoosh', 'writer', 'reader', 'renovate']) gitea.admin.createUser({ username });
  gitea.admin.addCollaborator(REPO, 'whoosh', 'admin');
  gitea.admin.addCollaborator(REPO, 'writer');
  gitea.admin.addCollaborator(REPO, 'renovate');
});
afterEach(() => gitea[Symbol.asyncDispose]());

function accessWith(scopes: readonly string[], options: Partial<WriteAccessOptions> = {}): WriteAccess {
  const requests = new GiteaRequests({
    access: {
      current: { baseUrl: gitea.url, token: new Secret(gitea.admin.createToken('whoosh', { scopes })) },
    },
    retriesMax: 0,
    retryDelayMs: 1,
    debugUrls: false,
    log: quietLog(),
  });
  return new WriteAccess({
    gitea: new GiteaClient(requests),
    clock: { now: () => now },
    bots: ['Renovate'],
    acceptOwnUser: false,
    ...options,
  });
}

test.each([
  ['dev', undefined],
  ['Writer', undefined],
  // An administrator of the server: not in the list of assignees.
  ['operator', undefined],
  ['reader', 'no_write_access'],
  ['renovate', 'bot'],
  ['gitea-actions', 'bot'],
  ['whoosh', 'own_user'],
  ['nobody-with-this-name', 'no_write_access'],
])('%s: %s', async (login, expected) => {
  expect(await accessWith(['all']).refusalOf(repository, login)).toBe(expected);
});

test('needs only the scopes write:issue and write:repository', async () => {
  const access = accessWith(['write:issue', 'write:repository']);
  expect(await access.refusalOf(repository, 'writer')).toBeUndefined();
  expect(await access.refusalOf(repository, 'reader')).toBe('no_write_access');
});

test.each([
  {
    name: 'a writer',
    login: 'writer',
    scopes: ['write:repository', 'read:organization'],
    expected: undefined,
  },
  { name: 'an owner', login: 'dev', scopes: ['write:repository', 'read:organization'], expected: undefined },
  {
    name: 'a reader',
    login: 'reader',
    scopes: ['write:repository', 'read:organization'],
    expected: 'unknown_access',
  },
  {
    name: 'a writer, without read:organization',
    login: 'writer',
    scopes: ['write:repository'],
    expected: 'unknown_access',
  },
  { name: 'another user', login: 'renovate-2', scopes: ['all'], expected: 'no_write_access' },
])('in an organisation with a team that only reads: $name', async ({ login, scopes, expected }) => {
  const { admin } = gitea;
  admin.createUser({ username: 'renovate-2' });
  admin.createOrganization('acme', 'dev');
  admin.createTeam('acme', { name: 'developers', permission: 'write', members: ['whoosh', 'writer'] });
  const { id } = admin.createRepository('acme', { name: 'api' });
  // Without such a team, Gitea's list is exact.
  expect(await accessWith(['write:repository']).refusalOf(id, 'writer')).toBeUndefined();
  admin.createTeam('acme', { name: 'readers', permission: 'read', members: ['reader'] });
  expect(await accessWith(scopes).refusalOf(id, login)).toBe(expected);
});

test('accepts the own user when the setting allows it', async () => {
  expect(await accessWith(['all'], { acceptOwnUser: true }).refusalOf(repository, 'whoosh')).toBeUndefined();
});

test('asks for the users with write access once a minute, after a failure, and when the clock was set back', async () => {
  const access = accessWith(['all']);
  gitea.faults.set({ paths: [{ path: `/repos/${REPO}/assignees`, status: 500, next: 1 }] });
  await expect(access.refusalOf(repository, 'writer')).rejects.toMatchObject({ status: 500 });
  for (const at of [0, 59_999, 60_000]) {
    now = at;
    expect(await access.refusalOf(repository, 'writer')).toBeUndefined();
  }
  expect(gitea.requestCount(ASSIGNEES)).toBe(3);
  now = 30_000;
  await access.refusalOf(repository, 'writer');
  expect(gitea.requestCount(ASSIGNEES)).toBe(4);
});
