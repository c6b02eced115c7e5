/** What only the adapter for Gitea has to get right. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { giteaContent, giteaWebhooks } from '../src/gitea/index.ts';
import { type Forge, type ForgeEvent, type ForgeRepository } from '../src/index.ts';
import { commitOf, expectKind, issueOf, openShop } from './conformance.ts';
import { connectionTo, isPinnedGitea, openAdapter, openGiteaWorld } from './gitea-world.ts';

const SHOP = 'dev/shop';
const PULL = { base: 'main', head: 'topic', title: 'Retry', body: '' };

test('reads a long timeline to its end, also from an old server that returns everything each time', async () => {
  await using world = await openGiteaWorld();
  const { dev, bot } = await openShop(world);
  await world.gitea.admin.createLabel(SHOP, 'bzzz-task');
  const { number } = await dev.issues.create(issueOf('One'));
  for (let count = 0; count < 60; count += 1) await dev.issues.createComment(number, `${count}`);
  await dev.issues.addLabel(number, 'bzzz-task');
  const { events, newestEntry } = await bot.issues.getTimeline(number);
  expect(events).toMatchObject([{ type: 'label_set', label: 'bzzz-task', user: 'dev', entry: newestEntry }]);

  const path = `/repos/${SHOP}/issues/${number}/timeline`;
  world.proxy.setFaults({ path, body: JSON.stringify(await world.gitea.admin.list(path)) });
  expect(await bot.issues.getTimeline(number)).toMatchObject({ events, newestEntry });
  for (const body of ['null', '[null]']) {
    world.proxy.setFaults({ path, body });
    expect((await bot.issues.getTimeline(number)).events).toEqual([]);
  }
});

test('a short timeline takes one request once the server has shown that it ignores limits, and a server with pages gets two', async () => {
  await using world = await openGiteaWorld();
  const { id, dev, bot } = await openShop(world);
  const { number } = await dev.issues.create(issueOf('One'));
  for (const body of ['1', '2', '3']) await dev.issues.createComment(number, body);
  const requests = () => world.proxy.count('GET /repos/*/issues/*/timeline');
  const costOf = async ({ issues }: ForgeRepository) => {
    await issues.getTimeline(number);
    const before = requests();
    expect((await issues.getTimeline(number)).activity).toHaveLength(3);
    return requests() - before;
  };
  if (await isPinnedGitea(world)) expect(await costOf(bot)).toBe(1);

  world.proxy.intercept(({ query }, forward) => {
    if (!query.has('page')) query.set('page', '1');
    return forward();
  });
  expect(await costOf(world.as('bot').repository(id))).toBe(2);
});

test('a pull request is read and a comment edited without asking for the name, until another repository has it', async () => {
  await using world = await openGiteaWorld();
  const { id, forge, bot } = await openShop(world);
  await bot.branches.create('topic', 'main', commitOf('a.txt'));
  const { number } = await bot.pulls.create(PULL);
  const comment = await bot.issues.createComment(number, 'First');
  const use = async (text: string) => {
    expect(await forge.repository(id).issues.updateComment(comment, text)).toBe(true);
    const remote = forge.repository(id);
    expect(await remote.pulls.find(number)).toMatchObject({ title: PULL.title });
    expect(await remote.issues.listComments(number)).toMatchObject([{ body: text }]);
  };
  const asked = world.proxy.count('GET /repositories/*');
  await use('Second');
  expect(world.proxy.count('GET /repositories/*')).toBe(asked);

  const takeName = async (name: string, next: string) => {
    await world.editRepository(id, { fullName: next });
    const other = await world.createRepository(name);
    await world.setRole(other, 'bot', 'write');
    const { branches, pulls } = world.as('dev').repository(other);
    await branches.create('topic', 'main', commitOf('b.txt'));
    await pulls.create({ ...PULL, title: 'Of another repository' });
  };
  await takeName(SHOP, 'dev/store');
  await use('Third');
  await takeName('dev/store', 'dev/market');
  expect(await forge.repository(id).pulls.find(number)).toMatchObject({ title: PULL.title });
});

test('a blocked issue names its open blockers and stays open, until dependencies are off', async () => {
  await using world = await openGiteaWorld();
  const { id, dev, bot } = await openShop(world);
  const { admin } = world.gitea;
  for (const title of ['Blocked', 'Open', 'Closed']) await dev.issues.create(issueOf(title));
  for (const index of [2, 3])
    await admin.send('POST', `/repos/${SHOP}/issues/1/dependencies`, { owner: 'dev', repo: 'shop', index });
  expect([await bot.issues.close(3), await bot.issues.close(1)]).toEqual([true, false]);
  expect((await bot.issues.getTimeline(1)).hasDependencies).toBe(true);
  expect(await bot.issues.listBlockers(1)).toEqual([{ repositoryId: id, number: 2 }]);
  await admin.editRepository(SHOP, {
    has_issues: true,
    internal_tracker: { enable_issue_dependencies: false },
  });
  expect(await bot.issues.listBlockers(1)).toEqual([]);
});

test('one check of 60 decides, also when it is the oldest', async () => {
  await using world = await openGiteaWorld();
  const { id, bot } = await openShop(world);
  const { commit } = await world.gitea.admin.send<{ commit: { id: string } }>(
    'GET',
    `/repos/${SHOP}/branches/main`,
  );
  for (const state of ['failure', 'pending', 'success']) {
    for (let count = 0; count < 60; count += 1)
      await world.setCheck(id, commit.id, `ci/${count}`, count === 0 ? state : 'success');
    const checks = await bot.branches.getChecks(commit.id);
    expect(checks.state).toBe(state);
    expect(checks.failed.map(({ name }) => name)).toEqual(state === 'failure' ? ['ci/0'] : []);
    expect(checks.reported).toHaveLength(60);
  }
  const body = JSON.stringify({ statuses: [null, { context: 'ci', status: 'success' }] });
  world.proxy.setFaults({ path: '*/status', body });
  expect(await bot.branches.getChecks(commit.id)).toMatchObject({ state: 'pending', reported: ['ci'] });
});

test('a short list of checks takes one request, but not from another repository with the name or a server with small pages', async () => {
  await using world = await openGiteaWorld();
  const { id, forge, bot } = await openShop(world);
  const commit = (await bot.branches.findCommit('main')) ?? '';
  await world.setCheck(id, commit, 'whoosh/checks', 'success');
  const namesBy = async (adapter: Forge) =>
    (await adapter.repository(id).branches.getChecks(commit)).reported.toSorted();
  await namesBy(forge);
  const before = world.proxy.requests.length;
  expect(await namesBy(forge)).toEqual([]);
  expect(world.proxy.requests.slice(before)).toHaveLength(1);

  for (const name of ['a', 'b', 'c']) await world.setCheck(id, commit, name, 'success');
  await world.editRepository(id, { fullName: 'dev/store' });
  await world.setRole(await world.createRepository(SHOP), 'bot', 'write');
  expect(await namesBy(forge)).toEqual(['a', 'b', 'c']);

  world.proxy.intercept(async ({ path, query }, forward) => {
    if (query.has('limit')) query.set('limit', '2');
    const response = await forward();
    // Such a server counts only the checks of the page.
    response.headers.set('x-total-count', '0');
    return path === '/settings/api' ? { ...response, body: { max_response_items: 2 } } : response;
  });
  expect(await namesBy(world.as('bot'))).toEqual(['a', 'b', 'c']);
});

test('learns its own user from its first comment without the scope read:user, and forgets it with the connection', async () => {
  await using world = await openGiteaWorld();
  const { id, dev } = await openShop(world);
  const { gitea } = world;
  const { number } = await dev.issues.create(issueOf('One'));
  const connection = {
    current: connectionTo(gitea.url, await gitea.createToken('bot', ['write:issue', 'read:repository'])),
  };
  const forge = openAdapter(connection);
  expect(await forge.getOwnUser()).toBeUndefined();
  await forge.repository(id).issues.createComment(number, 'Hello');
  expect(await forge.getOwnUser()).toMatchObject({ login: 'bot' });
  const { login, checks } = await forge.checkToken();
  const lacking = checks.map(({ problem }) => /scope (\S+)\./.exec(problem ?? '')?.[1]);
  expect([login, lacking]).toEqual([null, ['read:user', undefined, 'write:repository', 'read:organization']]);

  connection.current = connectionTo(gitea.url, await gitea.createToken('reader'));
  expect(await forge.getOwnUser()).toMatchObject({ login: 'reader' });
  connection.current = connectionTo(gitea.url, 'revoked');
  await expectKind(forge.checkToken(), 'unauthenticated');
});

test('finds the writers of a repository with the scopes write:issue and write:repository', async () => {
  await using world = await openGiteaWorld();
  const { id } = await openShop(world);
  const { gitea } = world;
  await gitea.createUser('writer');
  await world.setRole(id, 'writer', 'write');
  await world.setRole(id, 'bot', 'admin');
  const forge = openAdapter({
    current: connectionTo(gitea.url, await gitea.createToken('bot', ['write:issue', 'write:repository'])),
  });
  const writers = await forge.repository(id).getWriters();
  // The administrator of the server is not in the list of assignees.
  for (const login of ['dev', 'Writer', 'operator']) expect(await writers.check(login)).toBe('granted');
  for (const login of ['reader', 'nobody-with-this-name']) expect(await writers.check(login)).toBe('denied');
  expect(['gitea-actions', 'Forgejo-Actions', 'dev'].map((login) => forge.isSystemUser(login))).toEqual([
    true,
    true,
    false,
  ]);
});

test('in an organization with a team that only reads, only its owners and the members of other teams are certain', async () => {
  await using world = await openGiteaWorld();
  const { gitea } = world;
  for (const login of ['writer', 'other']) await gitea.createUser(login);
  const owner = gitea.as('dev');
  await owner.send('POST', '/orgs', { username: 'acme' });
  const id = await world.createRepository('acme/api');
  const createTeam = async (name: string, permission: string, members: readonly string[]) => {
    const units_map = { 'repo.code': permission, 'repo.issues': permission, 'repo.pulls': permission };
    const team = { name, permission, units_map, includes_all_repositories: true };
    const created = await owner.send<{ id: number }>('POST', '/orgs/acme/teams', team);
    for (const login of members) await owner.send('PUT', `/teams/${created.id}/members/${login}`);
  };
  const check = async (scopes: readonly string[], ...logins: string[]) => {
    const forge = openAdapter({ current: connectionTo(gitea.url, await gitea.createToken('bot', scopes)) });
    const writers = await forge.repository(id).getWriters();
    return Promise.all(logins.map((login) => writers.check(login)));
  };
  await createTeam('developers', 'write', ['bot', 'writer']);
  // Without such a team, Gitea's list is exact.
  expect(await check(['write:repository'], 'writer')).toEqual(['granted']);
  await createTeam('readers', 'read', ['reader']);
  const answers = await check(
    ['write:repository', 'read:organization', 'read:user'],
    'writer',
    'dev',
    'reader',
    'other',
  );
  expect(answers).toEqual(['granted', 'granted', 'unknown', 'denied']);
  expect(await check(['write:repository'], 'writer')).toEqual(['unknown']);
});

test('a null or unreadable entry fails no list', async () => {
  await using world = await openGiteaWorld();
  const { id, dev, bot } = await openShop(world);
  const { admin } = world.gitea;
  await admin.createLabel(SHOP, 'task');
  await bot.branches.create('topic', 'main', commitOf('a.txt'));
  const { number } = await bot.pulls.create(PULL);
  await dev.issues.addLabel(number, 'task');
  await dev.issues.createComment(number, 'Hello');
  const review = await admin.review(SHOP, number, {
    event: 'COMMENT',
    comments: [{ path: 'a.txt', new_position: 1, body: 'Here' }],
  });
  await world.protect(id, 'locked', { canPush: false, requiredChecks: [] });
  const read = async () => {
    const forge = world.as('dev');
    const { issues, labels, pulls, branches, webhooks, getWriters } = forge.repository(id);
    return [
      (await forge.listRepositories(10)).map(({ fullName }) => fullName),
      await labels.list(),
      await issues.listComments(number),
      (await issues.getTimeline(number)).events,
      (await pulls.listOpen()).map(({ title }) => title),
      await pulls.listFiles(number),
      await pulls.listReviews(number),
      await pulls.listLineComments(number, review.id),
      [await branches.findBlockingRule('locked')],
      [await (await getWriters()).check('bot')],
      [await webhooks.list()],
    ];
  };
  const before = await read();
  expect(before.map(({ length }) => length)).toEqual(before.map(() => 1));
  expect(before[7]).toMatchObject([{ path: 'a.txt', line: 1, body: 'Here', author: { login: 'operator' } }]);
  world.proxy.intercept(async ({ query }, forward) => {
    const response = await forward();
    if (!Array.isArray(response.body) || (query.get('page') ?? '1') !== '1') return response;
    return { ...response, body: [null, { number: 9 }, ...(response.body as unknown[])] };
  });
  expect(await read()).toEqual(before);
  expect(await Array.fromAsync(bot.issues.list({ withPulls: true }))).toMatchObject([
    { pulls: [{ number }], invalid: [{ number: undefined }, { number: 9 }] },
  ]);
});

test('reports a renamed file and a dismissed review, and tells its own pull request from an older one', async () => {
  await using world = await openGiteaWorld();
  const { dev, bot, reader } = await openShop(world);
  const { admin } = world.gitea;
  const { sha, content } = await admin.send<{ sha: string; content: string }>(
    'GET',
    `/repos/${SHOP}/contents/README.md`,
  );
  const files = [{ operation: 'update', from_path: 'README.md', path: 'docs/old.md', sha, content }];
  await admin.send('POST', `/repos/${SHOP}/contents`, { new_branch: 'topic', files });
  await dev.pulls.close((await dev.pulls.create(PULL)).number);
  const { number } = await bot.pulls.create(PULL);
  expect(await bot.pulls.findOwn('main', 'topic')).toMatchObject({ number });
  expect(await bot.pulls.listFiles(number)).toEqual([{ path: 'docs/old.md', previousPath: 'README.md' }]);

  const review = await world.gitea.as('dev').review(SHOP, number, { event: 'REQUEST_CHANGES', body: 'No' });
  await admin.send('POST', `/repos/${SHOP}/pulls/${number}/reviews/${review.id}/dismissals`, {
    message: 'Outdated',
  });
  await world.gitea
    .as('dev')
    .send('POST', `/repos/${SHOP}/pulls/${number}/requested_reviewers`, { reviewers: ['reader'] });
  expect(await bot.pulls.listReviews(number)).toMatchObject([
    { verdict: 'changes_requested', isDismissed: true },
  ]);
  await dev.pulls.createReview(number, { verdict: 'changes_requested', body: 'Second' });
  await dev.pulls.createReview(number, { verdict: 'changes_requested', body: 'Third' });
  expect((await bot.pulls.listReviews(number)).map(({ isDismissed }) => isDismissed)).toEqual([
    true,
    false,
    false,
  ]);

  await world.gitea.as('reader').send('POST', `/repos/${SHOP}/forks`, {});
  const forked = await reader.pulls.create({ ...PULL, head: 'reader:topic' });
  expect(forked).toMatchObject({ headBranch: null });
});

test('an address that ends in /api/v1 works for the API, git and attachments', async () => {
  await using world = await openGiteaWorld();
  const { id, dev } = await openShop(world);
  const { gitea } = world;
  await gitea.admin.editRepository(SHOP, { private: true });
  const { number } = await dev.issues.create(issueOf('One'));
  await gitea.admin.attach(SHOP, { issue: number }, { name: 'log.txt', content: 'A line' });
  const connection = connectionTo(`${gitea.url}/api/v1/`, await gitea.createToken('bot'));
  const { attachments = [] } =
    (await openAdapter({ current: connection }).repository(id).issues.find(number)) ?? {};
  expect(attachments).toMatchObject([{ name: 'log.txt', bytes: 6 }]);
  const file = await giteaContent.readAttachment(connection, attachments[0]!, new AbortController().signal);
  expect(Buffer.from(file).toString()).toBe('A line');
  const { url, authorization } = giteaContent.gitRemote(connection, SHOP);
  const refs = await fetch(`${url}/info/refs?service=git-upload-pack`, { headers: { authorization } });
  expect(await refs.text()).toContain('refs/heads/main');
});

test("Gitea's deliveries pass the check of their signature and become events", async () => {
  await using world = await openGiteaWorld();
  const { id: repositoryId, dev, bot } = await openShop(world);
  const events: (ForgeEvent | string | undefined)[] = [];
  await using receiver = createServer((request, response) => {
    void buffer(request).then((body) => {
      const header = (name: string) => request.headers[name.toLowerCase()] as string | undefined;
      const delivery = giteaWebhooks.verify({ header, body }, ['secret']);
      events.push('code' in delivery ? delivery.code : giteaWebhooks.parse(delivery).event);
      response.writeHead(202, { connection: 'close' }).end();
    });
  }).listen(0, '127.0.0.1');
  await once(receiver, 'listening');
  await dev.webhooks.create(`http://127.0.0.1:${(receiver.address() as AddressInfo).port}/`, 'secret');
  await dev.issues.create(issueOf('One'));
  const commentId = await dev.issues.createComment(1, 'Hello');
  await bot.branches.create('topic', 'main', commitOf('a.txt'));
  const { number, headCommit } = await bot.pulls.create(PULL);
  await dev.issues.createComment(number, 'Why?');
  await dev.pulls.createReview(number, { verdict: 'approved', body: 'Good' });
  await world.setCheck(repositoryId, headCommit, 'ci', 'success');
  const expected = [
    { type: 'issue', number: 1 },
    {
      type: 'comment',
      number: 1,
      action: 'created',
      commentId,
      author: 'dev',
      body: 'Hello',
      isOnPullRequest: false,
    },
    { type: 'push', ref: 'refs/heads/topic', after: headCommit, commits: 1, pusher: 'bot' },
    { type: 'pull_request', number, action: 'opened', title: 'Retry', isMerged: false, sender: 'bot' },
    { type: 'comment', number, isOnPullRequest: true },
    { type: 'review', number },
    { type: 'checks', commit: headCommit },
  ];
  const hasArrived = ({ type }: { type: string }) =>
    events.some((event) => typeof event === 'object' && event.type === type);
  await until(() => events.length >= expected.length && expected.every(hasArrived), {
    describe: 'all deliveries',
  });
  for (const event of expected)
    expect(events).toContainEqual(expect.objectContaining({ ...event, repositoryId }));
  await expect(bot.webhooks.list()).rejects.toThrow('The bot may not manage webhooks.');
});
