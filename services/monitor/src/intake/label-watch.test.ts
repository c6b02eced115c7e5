import { ForgeError, type Issue } from '@whoosh/forge';
import { expect, test } from 'vitest';
import { LabelWatch } from './label-watch.ts';

const POLL_MS = 3_000;
const OLD = { giteaId: 1, webhook: 'refused', createdAt: 0 } as const;
const issue = (number: number, labels: string[]) =>
  ({ repository: { id: 1 }, number, state: 'open', labels }) as unknown as Issue;

function start() {
  const world = { now: 1_000_000, issues: [] as Issue[], requests: 0, fails: false };
  async function* searchIssues() {
    world.requests += 1;
    if (world.fails) throw new ForgeError('unreachable', 'Gitea is down');
    yield { issues: await Promise.resolve(world.issues), pulls: [], invalid: [], total: 0, serverTime: 0 };
  }
  return { world, watch: new LabelWatch({ searchIssues }, { now: () => world.now }, POLL_MS) };
}

test('after a change, it reports each new label once, and none that the poll has seen', async () => {
  const { world, watch } = start();
  world.issues = [issue(1, ['bzzz-task']), issue(2, [])];
  watch.polled([OLD], 0, world.issues);
  expect(await watch.hasNewLabel()).toBe(false);
  world.issues = [issue(1, ['bzzz-task']), issue(2, ['bzzz-task'])];
  expect([await watch.hasNewLabel(), await watch.hasNewLabel()]).toEqual([true, false]);
});

test.each([
  ['without a change', OLD, [], 0, 0],
  ['with a webhook', { ...OLD, webhook: 'installed' }, [issue(1, [])], 0, 0],
  ['ten polls after a change', OLD, [issue(1, [])], 10 * POLL_MS, 0],
  ['nine polls after a change', OLD, [issue(1, [])], 9 * POLL_MS, 1],
  ['in a new repository', { ...OLD, createdAt: 999_000 }, [], 0, 1],
] as const)('its requests %s', async (_, repository, changes, laterMs, requests) => {
  const { world, watch } = start();
  watch.polled([repository], 0, changes);
  world.now += laterMs;
  await watch.hasNewLabel();
  expect(world.requests).toBe(requests);
});

test('it leaves a Gitea that fails to the poll', async () => {
  const { world, watch } = start();
  watch.polled([OLD], 0, [issue(1, [])]);
  world.fails = true;
  expect([await watch.hasNewLabel(), await watch.hasNewLabel(), world.requests]).toEqual([false, false, 1]);
});
