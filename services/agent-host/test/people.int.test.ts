/** What people do to the branch and its base before and during a round, with real git. */
import { existsSync, writeFileSync } from 'node:fs';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type work } from '@whoosh/contracts';
import { until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { record } from './earlier-work.ts';
import { DONE, playRound, TASK } from './play-round.ts';
import { BOT, TestGateway } from './test-gateway.ts';

const BRANCH = 'whoosh/7-hello';

/** `main` is ahead of `release`, and the branch has two commits of the agent on `main`. */
async function withTwoCommits(change: Partial<work.TaskWork> = {}) {
  const gateway = await TestGateway.start(TASK, { list: 'start\n' });
  gateway.commit('release', { fix: '1\n' });
  const fork = gateway.commit('main', { unreleased: '1\n' });
  gateway.commit(BRANCH, { list: 'start\nagent\n' }, BOT.email);
  const head = gateway.commit(BRANCH, { second: '1\n' }, BOT.email);
  gateway.task = {
    ...gateway.task,
    rounds: [record(1, { head })],
    base_update: 'merge',
    former_bases: [fork],
    ...change,
  };
  return gateway;
}

/** The person acts while the agent, which adds the file `new`, is in its turn. */
async function playDuring(gateway: TestGateway, act: () => unknown) {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'whoosh-turn-'));
  const [begun, acted] = [join(folder.path, 'begun'), join(folder.path, 'acted')];
  const round = playRound(
    gateway,
    [`echo 1 > new; touch ${begun}; until [ -e ${acted} ]; do sleep 0.05; done`],
    { round: 2 },
  );
  await until(() => existsSync(begun), { timeoutMs: 60_000 });
  act();
  writeFileSync(acted, '');
  return await round;
}

const added = (gateway: TestGateway, base: string) =>
  gateway.git('diff', '--name-only', base, BRANCH).split('\n');
const history = (gateway: TestGateway, base: string) =>
  gateway.git('log', '--format=%ae', `${base}..${BRANCH}`).split('\n');

test.each(['merge', 'rebase'] as const)(
  'a commit that a person drops during a round stays away, also after a %s of the base',
  async (update) => {
    await using gateway = await withTwoCommits({ base_update: update });
    gateway.commit('main', { later: '1\n' });
    const round = await playDuring(gateway, () =>
      gateway.git('update-ref', `refs/heads/${BRANCH}`, `${BRANCH}~1`),
    );
    expect([round.outcome, added(gateway, 'main')]).toEqual(['done', ['list', 'new']]);
    expect(round.notices).toContainEqual(expect.stringContaining('forced push'));
  },
);

test('a branch that a person deletes during a round is not created again', async () => {
  await using gateway = await withTwoCommits();
  const round = await playDuring(gateway, () => gateway.git('update-ref', '-d', `refs/heads/${BRANCH}`));
  expect(round).toMatchObject({
    outcome: 'failed',
    head: null,
    summary: expect.stringContaining('the work of this round is dropped'),
  });
  expect(gateway.git('for-each-ref', `refs/heads/${BRANCH}`)).toBe('');
});

test.each(['merge', undefined] as const)(
  'only the own commits reach a base that a person chooses during a round (base_update: %s)',
  async (update) => {
    await using gateway = await withTwoCommits({ base_update: update });
    gateway.commit('main', { later: '1\n' });
    const round = await playDuring(
      gateway,
      () => (gateway.task = { ...gateway.task, base_branch: 'release' }),
    );
    expect([added(gateway, 'release'), history(gateway, 'release')]).toEqual([
      ['list', 'new', 'second'],
      [BOT.email, BOT.email, BOT.email],
    ]);
    expect(round.notices).toEqual([expect.stringContaining('rebased the branch onto `release`')]);
  },
);

test('a commit that a person drops from the base leaves the branch too', async () => {
  await using gateway = await withTwoCommits({ former_bases: [] });
  await playDuring(gateway, () => gateway.git('update-ref', 'refs/heads/main', 'main~1'));
  expect(added(gateway, 'main')).toEqual(['list', 'new', 'second']);
});

test('a branch that allows no forced push gets nothing for another base, and the agent says so', async () => {
  await using gateway = await withTwoCommits({ base_branch: 'release' });
  gateway.git('config', 'receive.denyNonFastForwards', 'true');
  const before = gateway.git('rev-parse', BRANCH);
  const round = await playRound(gateway, ['true'], { round: 2 });
  expect([round.summary, gateway.git('rev-parse', BRANCH)]).toEqual([
    expect.stringContaining('allows no forced push'),
    before,
  ]);
});

test("for a linear history, a conflict is resolved without a merge commit, and a person's change keeps its credit", async () => {
  await using gateway = await withTwoCommits({ base_update: 'rebase' });
  gateway.commit(BRANCH, { mine: '1\n' });
  gateway.commit('main', { list: 'start\nmain\n' });
  const round = await playRound(gateway, [`sed -i '/^[<=>|]\\{7\\}/d' list`], { round: 2 });
  expect([round.log('%P'), added(gateway, 'main')]).toEqual([
    [gateway.git('rev-parse', 'main')],
    ['list', 'mine', 'second'],
  ]);
  expect(round.log('%B')).toContain('Co-authored-by: dev <dev@example.com>');
  expect(round.notices).toContainEqual(expect.stringContaining('Conflict in `list`'));
});

test('a round without a change leaves an approved commit as it is, although the base has moved', async () => {
  await using gateway = await withTwoCommits({ is_approved: true });
  gateway.commit('main', { later: '1\n' });
  const approved = gateway.git('rev-parse', BRANCH);
  expect((await playRound(gateway, [{ says: DONE }], { round: 2 })).head).toBe(approved);
});
