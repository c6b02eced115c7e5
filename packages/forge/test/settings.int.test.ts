/** Servers whose administrator has chosen other words, and a public address. */
import { startGitea } from '@whoosh/servers';
import { GiteaPerson } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { commitOf, issueOf } from './conformance.ts';
import { connectionTo, openAdapter } from './gitea-world.ts';

const ROOT_URL = 'https://gitea.invalid/git/';
const DRAFT = { base: 'main', head: 'topic', title: 'fix: Retry', body: 'Behebt #1', isDraft: true };

async function openServer(prefixes: string) {
  await using resources = new AsyncDisposableStack();
  const words = { WORK_IN_PROGRESS_PREFIXES: prefixes, CLOSE_KEYWORDS: 'behebt' };
  const server = { ROOT_URL, PUBLIC_URL_DETECTION: 'auto' };
  const { url, admin } = resources.use(
    await startGitea({ settings: { server, 'repository.pull-request': words } }),
  );
  const person = new GiteaPerson(url, { authorization: `Basic ${btoa(`${admin.login}:${admin.password}`)}` });
  const { sha1 } = await person.send<{ sha1: string }>('POST', `/users/${admin.login}/tokens`, {
    name: 'test',
    scopes: ['write:issue', 'write:repository'],
  });
  const { id } = await person.send<{ id: number }>('POST', '/user/repos', {
    name: 'shop',
    default_branch: 'main',
  });
  const repository = openAdapter({ current: connectionTo(url, sha1) }).repository(id);
  const { issues, pulls, branches } = repository;
  await issues.create(issueOf('One'));
  await branches.ensureDefault(commitOf('README.md'));
  await branches.create('topic', 'main', commitOf('a.txt'));
  const path = `/repos/${admin.login}/shop/pulls/2`;
  const kept = resources.move();
  return {
    repository,
    issues,
    pulls,
    readTitle: async () => (await person.send<{ title: string }>('GET', path)).title,
    setTitle: (title: string) => person.send('PATCH', path, { title }),
    [Symbol.asyncDispose]: () => kept.disposeAsync(),
  };
}

test('another usual prefix marks a draft, and the timeline knows other closing words', async () => {
  await using server = await openServer('[Draft]');
  const { pulls, issues } = server;
  expect(await pulls.create(DRAFT)).toMatchObject({
    number: 2,
    title: 'fix: Retry',
    isDraft: true,
    closes: [],
  });
  expect(await server.readTitle()).toBe('[Draft] fix: Retry');
  expect((await issues.getTimeline(1)).closedBy).toEqual([2]);
  const ready = await pulls.update(2, { title: '[draft] fix: Retry', body: 'Nothing', isDraft: false });
  expect([ready.isDraft, await server.readTitle()]).toEqual([false, 'fix: Retry']);
  expect((await issues.getTimeline(1)).closedBy).toEqual([]);
});

test('with an unusual prefix, a pull request is no draft until the adapter has read one', async () => {
  await using server = await openServer('Entwurf:');
  const { pulls } = server;
  expect(await pulls.create(DRAFT)).toMatchObject({ title: 'fix: Retry', isDraft: false });
  expect(await server.readTitle()).toBe('fix: Retry');
  await server.setTitle('Entwurf: fix: Retry');
  expect(await pulls.listOpen()).toMatchObject([{ title: 'fix: Retry', isDraft: true }]);
  expect(await pulls.update(2, { title: 'Retry', isDraft: false })).toMatchObject({ isDraft: false });
  expect(await pulls.update(2, { title: 'Retry', isDraft: true })).toMatchObject({
    title: 'Retry',
    isDraft: true,
  });
});

test('links have the public address, although the server builds them from the request', async () => {
  await using server = await openServer('WIP:');
  const { repository, issues, pulls } = server;
  const linked = [
    await repository.get(),
    await issues.find(1),
    await pulls.create(DRAFT),
    ...(await pulls.listOpen()),
  ];
  expect(linked.map((each) => each?.url)).toEqual(
    ['', '/issues/1', '/pulls/2', '/pulls/2'].map((rest) => `${ROOT_URL}operator/shop${rest}`),
  );
  expect((await repository.getServerUrls())[0]).toBe(ROOT_URL);
});
