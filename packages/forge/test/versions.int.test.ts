import { describe, expect, test } from 'vitest';
import { issueOf, openShop, testConformance } from './conformance.ts';
import { openGiteaWorld } from './gitea-world.ts';
import { PROFILES } from './version-profiles.ts';

/** Nothing happens in the repository after a webhook is created, so nothing is delivered. */
const HOOK_URL = 'http://127.0.0.1:9/hook';

describe.each(PROFILES)('$name', ({ name, checkEvents, differences }) => {
  testConformance(() => openGiteaWorld(differences));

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
