/** What a bot without administrative rights finds out about itself and about other users. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { connectionTo, type GiteaWorld, isPinnedGitea, openAdapter, openGiteaWorld } from './gitea-world.ts';

let world: GiteaWorld;
beforeAll(async () => {
  world = await openGiteaWorld();
  await world.gitea.createUser('guest');
});
afterAll(() => world[Symbol.asyncDispose]());

async function privateRepository(fullName: string): Promise<number> {
  const { id } = await world.gitea.createRepository(fullName, { private: true, empty: true });
  await world.setRole(id, 'bot', 'read');
  return id;
}

const accessTo = (id: number, ...logins: (string | null)[]) =>
  Promise.all(logins.map((login) => world.as('bot').repository(id).checkReader(login)));

async function addTeam(repository: string, name: string, unit: string, members: string[]): Promise<number> {
  const { admin } = world.gitea;
  const team = { name, permission: 'read', units_map: { [unit]: 'read' } };
  const { id } = await admin.send<{ id: number }>('POST', `/orgs/${repository.split('/')[0]}/teams`, team);
  await admin.send('PUT', `/teams/${id}/repos/${repository}`);
  for (const member of members) await admin.send('PUT', `/teams/${id}/members/${member}`);
  return id;
}

test('the owner and the collaborators read a private repository of a user', async () => {
  const id = await privateRepository('dev/lib');
  await world.setRole(id, 'reader', 'read');
  expect(await accessTo(id, 'Dev', 'reader', 'bot')).toEqual(['granted', 'granted', 'granted']);
  expect(await accessTo(id, 'guest', 'nobody', null)).toEqual(['denied', 'denied', 'denied']);
});

test('a member of a team counts only when the team reads the code, and the bot can see its members', async () => {
  await world.gitea.createOrganization('acme');
  const id = await privateRepository('acme/lib');
  const team = await addTeam('acme/lib', 'code', 'repo.code', ['dev']);
  await addTeam('acme/lib', 'pulls', 'repo.pulls', ['reader', 'bot']);
  expect(await accessTo(id, 'dev', 'reader', 'guest')).toEqual(['unknown', 'unknown', 'unknown']);
  await world.gitea.admin.send('PUT', `/teams/${team}/members/bot`);
  // Gitea 1.27 shows the bot enough to deny the access.
  const refused = (await isPinnedGitea(world)) ? 'unknown' : 'denied';
  expect(await accessTo(id, 'dev', 'operator', 'reader')).toEqual(['granted', 'granted', refused]);
  await world.setRole(id, 'bot', 'admin');
  expect(await accessTo(id, 'guest')).toEqual(['denied']);
  expect(await accessTo(id, 'reader')).not.toEqual(['granted']);
});

test('a public repository is open unless its owner is hidden from the user', async () => {
  const { admin } = world.gitea;
  await world.gitea.createOrganization('tools');
  const id = await privateRepository('tools/lib');
  await admin.editRepository('tools/lib', { private: false });
  expect(await accessTo(id, 'guest', null)).toEqual(['granted', 'granted']);
  await admin.send('PATCH', '/orgs/tools', { visibility: 'limited' });
  await admin.send('PATCH', '/admin/users/guest', { login_name: 'guest', restricted: true });
  expect(await accessTo(id, 'dev', 'guest', null)).toEqual(['granted', 'unknown', 'denied']);
  await admin.send('PATCH', '/orgs/tools', { visibility: 'private' });
  expect(await accessTo(id, 'dev')).toEqual(['unknown']);
});

test('Gitea links the author to the bot, whose hidden address stays hidden', async () => {
  const { gitea } = world;
  const id = await world.createRepository('dev/shop');
  await world.setRole(id, 'bot', 'write');
  await gitea.as('dev').createLabel('dev/shop', 'work');
  const { number } = await gitea.as('dev').createIssue('dev/shop', { title: 'One', labels: ['work'] });
  const token = await gitea.createToken('bot', ['write:issue', 'write:repository']);
  const narrow = openAdapter({ current: connectionTo(gitea.url, token) }).repository(id);
  const wide = world.as('bot').repository(id);
  const hidden = { name: 'bot', email: expect.stringMatching(/^bot@noreply\./) as string };
  expect(await wide.findOwnAuthor()).toEqual({ name: 'bot', email: 'bot@example.com' });
  expect(await narrow.findOwnAuthor(number)).toEqual(hidden);
  await gitea.as('bot').send('PATCH', '/user/settings', { hide_email: true, full_name: 'The <Bot>' });
  expect(await wide.findOwnAuthor()).toBeUndefined();
  const author = await wide.findOwnAuthor(number);
  expect(author).toEqual({ ...hidden, name: 'The Bot' });
  const file = { content: '', author, committer: author };
  const { commit } = await gitea.admin.send<{ commit: { sha: string } }>(
    'POST',
    '/repos/dev/shop/contents/a',
    file,
  );
  expect(await gitea.admin.send('GET', `/repos/dev/shop/git/commits/${commit.sha}`)).toMatchObject({
    commit: { author },
    author: { login: 'bot' },
  });
});
