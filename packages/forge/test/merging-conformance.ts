/** The contract of `Merging`. */
import { until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { commitOf, openShop, type World } from './conformance.ts';

export function testMerging(openWorld: () => Promise<World>): void {
  test('a branch starts at a commit, and a pull request changes its base to it', async () => {
    await using world = await openWorld();
    const { bot } = await openShop(world);
    const start = (await bot.branches.findCommit('main'))!;
    await bot.branches.create('step', 'main', commitOf('a.txt', 'a'));
    const { number } = await bot.pulls.create({ base: 'main', head: 'step', title: 'Step', body: 'Text' });

    await expect(bot.pulls.changeBase(number, 'brief/project')).rejects.toMatchObject({ kind: 'not_found' });
    await bot.branches.createAt('brief/project', start);

    await expect(bot.branches.createAt('brief/project', start)).rejects.toMatchObject({ kind: 'conflict' });
    expect(await bot.pulls.changeBase(number, 'brief/project')).toMatchObject({
      baseBranch: 'brief/project',
      baseCommit: start,
      body: 'Text',
    });
    expect(await bot.merging.findBaseChange(number)).toBeDefined();
  });

  test('a commit replaces and removes files of a branch, unless they have changed since its author read them', async () => {
    await using world = await openWorld();
    const { branches } = (await openShop(world)).bot;
    const files = ['plan/a.txt', 'plan/deep/ü.txt', 'planet.txt'].map((path) => ({ path, content: path }));
    await branches.create('plan', 'main', { message: 'Add', files });
    const basedOn = (await branches.findCommit('plan'))!;
    const edit = (content: string) => ({
      message: 'Edit',
      files: [{ path: 'plan/a.txt', content, replaces: true }],
      basedOn,
    });

    await branches.commit('plan', { ...edit('new'), removes: ['plan/deep/ü.txt'] });

    await expect(branches.commit('plan', edit('stale'))).rejects.toMatchObject({ kind: 'rejected' });
    const removal = { message: 'Remove', files: [], removes: ['plan/a.txt'], basedOn };
    await expect(branches.commit('plan', removal)).rejects.toMatchObject({ kind: 'rejected' });
    expect(await branches.findFile('plan/a.txt', 'plan')).toBe('new');
    expect(await branches.listFiles('plan', 'plan')).toEqual(['plan/a.txt']);
    expect(await branches.listFiles('plan', basedOn)).toEqual(['plan/a.txt', 'plan/deep/ü.txt']);
    expect([
      await branches.listFiles('plan', 'main'),
      await branches.listFiles('planet.txt', 'plan'),
    ]).toEqual([[], []]);
  });

  test('a pull request takes in its base unless they conflict, and only its present head is merged', async () => {
    await using world = await openWorld();
    const { bot, dev, reader } = await openShop(world);
    const open = async (head: string, path: string) => {
      await bot.branches.create(head, 'main', commitOf(path, head));
      return bot.pulls.create({ base: 'main', head, title: head, body: '' });
    };
    const merge = (number: number, head: string, { merging } = bot) => {
      const tryOnce = async () => {
        const outcome = await merging.merge(number, head);
        return !('reason' in outcome && outcome.reason.includes('later')) && outcome;
      };
      return until(tryOnce, { everyMs: 200 });
    };
    const [first, second, rival] = [
      await open('a', 'a.txt'),
      await open('b', 'b.txt'),
      await open('c', 'a.txt'),
    ];
    await dev.pulls.createReview(second.number, { verdict: 'approved', body: '' });

    expect(await bot.merging.updateBranch(first.number)).toMatchObject({ state: 'busy' });
    expect(await merge(first.number, first.headCommit, reader)).toEqual({
      state: 'refused',
      reason: 'User not allowed to merge PR',
      cause: 'merge_permission',
    });
    expect(await merge(first.number, second.headCommit)).toEqual({
      state: 'busy',
      reason: 'head out of date',
    });
    expect(await merge(first.number, first.headCommit)).toEqual({ state: 'done' });
    const base = (await bot.branches.findCommit('main'))!;
    expect(await bot.pulls.find(first.number)).toMatchObject({ isMerged: true, mergeCommit: base });

    const [merged, ...others] = await Promise.all(
      [base, first.headCommit, second.headCommit, '1'.repeat(40)].map((id) =>
        bot.merging.findFilesDigest(id),
      ),
    );
    expect(others.map((digest) => digest && digest === merged)).toEqual([true, false, undefined]);

    expect(await bot.merging.listCommits(base, second.headCommit, 1)).toMatchObject([{ id: base }]);
    expect(await bot.merging.updateBranch(rival.number)).toEqual({ state: 'conflict' });
    expect(await reader.merging.updateBranch(second.number)).toMatchObject({ state: 'refused' });
    expect(await bot.merging.updateBranch(second.number)).toEqual({ state: 'done' });
    const updated = (await bot.branches.findCommit('b'))!;
    expect(await bot.merging.listCommits(base, updated, 1)).toEqual([]);
    expect(await bot.merging.listCommits(updated, second.headCommit, 9)).toContainEqual({
      id: updated,
      parents: [second.headCommit, base],
    });
    expect(await bot.pulls.listReviews(second.number)).toMatchObject([
      { commit: second.headCommit, isStale: false },
    ]);
    expect([await bot.merging.findBaseChange(second.number), await bot.merging.canSign()]).toEqual([
      undefined,
      false,
    ]);
  });
}
