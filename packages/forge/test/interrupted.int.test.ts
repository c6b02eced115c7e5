/** When a client disconnects, Gitea kills its own push. Git can then have a branch that Gitea's database lacks. */
import { DatabaseSync } from 'node:sqlite';
import { until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { commitOf } from './conformance.ts';
import { openGiteaWorld } from './gitea-world.ts';

async function openRepository(options: { isEmpty?: boolean } = {}) {
  const world = await openGiteaWorld();
  const id = await world.createRepository('dev/shop', options);
  return {
    open: () => world.as('dev').repository(id),
    /** Gitea handles a push in a queue, which also marks the repository as not empty. */
    pushHandled: () =>
      until(async () => {
        const feed = await world.gitea.admin.send<{ op_type: string }[]>(
          'GET',
          '/repos/dev/shop/activities/feeds',
        );
        return feed.some(({ op_type: type }) => type === 'commit_repo');
      }),
    forget(branch: string, { isEmpty = false } = {}) {
      using database = new DatabaseSync(world.gitea.databaseFile, { timeout: 20_000 });
      database.prepare('delete from branch where repo_id = ? and name = ?').run(id, branch);
      database.prepare('update repository set is_empty = ? where id = ?').run(Number(isEmpty), id);
    },
    [Symbol.asyncDispose]: () => world[Symbol.asyncDispose](),
  };
}

test('the next attempt finds a branch whose first commit was interrupted', async () => {
  await using repository = await openRepository();
  const { branches } = repository.open();
  await branches.create('plan/1', 'main', commitOf('a.txt'));
  await branches.create('plan/10', 'main', commitOf('other.txt'));
  const tip = await branches.findCommit('plan/1');
  repository.forget('plan/1');
  expect(await branches.exists('plan/1')).toBe(false);

  await expect(branches.create('plan/1', 'main', commitOf('b.txt'))).rejects.toMatchObject({
    kind: 'conflict',
  });
  expect(await branches.findCommit('plan/1')).toBe(tip);
  await branches.commit('plan/1', commitOf('b.txt'));
});

test('an interrupted branch at a commit is completed, and one at another commit keeps its tip', async () => {
  await using repository = await openRepository();
  const { branches } = repository.open();
  const start = (await branches.findCommit('main')) ?? '';
  await branches.createAt('project', start);
  repository.forget('project');
  await branches.createAt('project', start);
  expect(await branches.findCommit('project')).toBe(start);
  await expect(branches.createAt('project', start)).rejects.toMatchObject({ kind: 'conflict' });

  await branches.commit('project', commitOf('a.txt'));
  const tip = await branches.findCommit('project');
  repository.forget('project');
  await expect(branches.createAt('project', start)).rejects.toMatchObject({ kind: 'conflict' });
  expect(await branches.findCommit('project')).toBe(tip);
});

test('an interrupted first commit is completed, and does not replace another file', async () => {
  await using repository = await openRepository({ isEmpty: true });
  const first = (content: string) => ({ message: 'Initial commit', files: [{ path: 'README.md', content }] });
  await repository.open().branches.ensureDefault(first('# shop\n'));
  await repository.pushHandled();
  repository.forget('main', { isEmpty: true });

  await expect(repository.open().branches.ensureDefault(first('# other\n'))).rejects.toMatchObject({
    kind: 'rejected',
  });
  const remote = repository.open();
  expect(await remote.branches.ensureDefault(first('# shop\n'))).toBe(true);
  expect(await remote.get()).toMatchObject({ isEmpty: false });
  expect(await remote.branches.exists('main')).toBe(true);
});
