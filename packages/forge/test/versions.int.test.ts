import { until } from '@whoosh/testkit';
import { describe, expect, test } from 'vitest';
import { issueOf, openShop, testConformance, commitOf } from './conformance.ts';
import { openGiteaWorld } from './gitea-world.ts';
import { PROFILES, reports } from './version-profiles.ts';

/** Nothing happens in the repository after a webhook is created, so nothing is delivered. */
const HOOK_URL = 'http://127.0.0.1:9/hook';
/** Another profile has each difference of these. */
const COVERED = new Set(['Gitea 1.23', 'Gitea 1.24', 'Gitea 1.26', 'Forgejo 13']);

describe.each(PROFILES)('$name', ({ name, checkEvents, differences }) => {
  if (!COVERED.has(name)) testConformance(() => openGiteaWorld(differences));

  test('the server is recognized, and the label of an organization can be added', async () => {
    await using world = await openGiteaWorld(differences);
    const { admin } = world.gitea;
    await world.gitea.createOrganization('acme');
    await admin.send('POST', '/orgs/acme/labels', { name: 'task', color: '#cccccc' });
    const id = await world.createRepository('acme/shop', { isEmpty: true });
    await world.setRole(id, 'bot', 'write');
    const forge = world.as('bot');
    expect(await forge.getServer()).toMatchObject({
      product: name.split(' ')[0],
      capabilities: { checkEvents },
    });
    const { issues, labels } = forge.repository(id);
    await issues.create(issueOf('One'));
    expect(await labels.listInherited()).toMatchObject([{ name: 'task' }]);
    expect(await issues.addLabel(1, 'task')).toEqual(['task']);
  });
});

test('a proxy that refuses other routes leaves Gitea working, and an outage decides nothing', async () => {
  await using world = await openGiteaWorld([reports('29.0.0')]);
  const id = await world.createRepository('dev/shop', { isEmpty: true });
  for (const status of [200, 302, 401, 403, 502]) {
    world.proxy.setFaults({ path: '/api/forgejo/*', status }, { path: '/licenses/*', status });
    const forge = world.as('dev');
    const results = await Promise.allSettled([forge.getServer(), forge.getRepository(id)]);
    expect(results).toMatchObject(
      status === 502
        ? [{ status: 'rejected' }, { status: 'rejected' }]
        : [{ value: { product: 'Gitea', capabilities: { checkEvents: true } } }, { value: { id } }],
    );
    expect(forge.state).toBe('ok');
  }
});

test('after an upgrade, a webhook without the event for checks is incomplete, and a new one has it', async () => {
  await using world = await openGiteaWorld();
  const { webhooks } = (await openShop(world)).dev;
  const old = PROFILES[0].differences.map((difference) => world.proxy.intercept(difference));
  const before = await webhooks.create(HOOK_URL, 'secret');
  expect(await webhooks.list()).toMatchObject([{ isComplete: true }]);
  for (const difference of old) difference[Symbol.dispose]();
  const after = await webhooks.create(HOOK_URL, 'secret');
  const hooks = new Map((await webhooks.list()).map(({ id, isComplete }) => [id, isComplete]));
  expect([hooks.get(before), hooks.get(after)]).toEqual([false, true]);
});

test('other servers have no field `draft`, show two jobs of one name, sign with SSH, and refuse after a merge', async () => {
  await using world = await openGiteaWorld();
  const { id, bot } = await openShop(world);
  await bot.branches.create('topic', 'main', commitOf('a.txt'));
  world.proxy.intercept(async ({ method, path }, forward) => {
    const response = await forward();
    const body = response.body as { draft?: boolean; statuses?: object[] | null };
    if (/\/pulls(\/\d+)?$/.test(path)) delete body.draft;
    const [green] = path.endsWith('/status') ? (body.statuses ?? []) : [];
    if (green)
      body.statuses = [green, { ...green, id: 0, status: 'failure', target_url: 'https://ci.invalid/2' }];
    if (path === '/signing-key.ssh') return { ...response, status: 200, body: 'ssh-ed25519 AAAA' };
    const isMerged = method === 'POST' && path.endsWith('/merge') && response.status === 200;
    return isMerged
      ? { ...response, status: 403, body: { message: 'insufficient permission to delete head branch' } }
      : response;
  });
  const { number, headCommit, isDraft } = await bot.pulls.create({
    base: 'main',
    head: 'topic',
    title: 'A',
    body: '',
    isDraft: true,
  });
  expect([isDraft, (await world.gitea.admin.pull('dev/shop', number)).title]).toEqual([true, 'WIP: A']);
  await world.setCheck(id, headCommit, 'test', 'success');
  expect([(await bot.branches.getChecks(headCommit)).state, await bot.merging.canSign()]).toEqual([
    'failure',
    true,
  ]);
  await bot.pulls.update(number, { title: 'A', isDraft: false });
  const merge = async () => {
    const outcome = await bot.merging.merge(number, headCommit);
    return outcome.state !== 'busy' && outcome;
  };
  expect(await until(merge, { everyMs: 200 })).toEqual({ state: 'done' });
});
