import { join } from 'node:path';
import { until } from '@whoosh/testkit';
import { expect } from 'vitest';
import { type RunningWhoosh } from '../main-workflow/running-whoosh.ts';
import { startRegistry } from './npm-registry.ts';
import { Scene, WAIT } from './scene.ts';
import { addBot, BOT_BRANCH, type UpdateBot } from './update-bots.ts';

interface Pull {
  readonly state: string;
  readonly merged: boolean;
  readonly mergeable: boolean;
}

const FILES = {
  '.whoosh.yaml': 'checks: [node --test]\nupkeep: {failed_updates: [renovate]}\n',
  '.gitignore': 'node_modules\n',
  'package.json': `${JSON.stringify({ name: 'shop', private: true, dependencies: { greet: '1.0.0' } }, undefined, 2)}\n`,
  'index.mjs': `import greet from 'greet';\nexport const welcome = (name) => greet(name);\n`,
  'index.test.mjs': `import assert from 'node:assert';\nimport test from 'node:test';\ntest('welcomes', async () => {\n  assert.equal((await import('./index.mjs')).welcome('Ada'), 'Hello, Ada');\n});\n`,
};

export async function playFailedUpdate(whoosh: RunningWhoosh, runBot: UpdateBot): Promise<void> {
  await using registry = await startRegistry(join(whoosh.directory, 'registry'));
  const files = {
    ...FILES,
    '.npmrc': `registry=${registry.url}/\naudit=false\nfund=false\nupdate-notifier=false\n`,
  };
  const scene = await Scene.open(whoosh, 'updates', files, 'npm install --silent --package-lock-only');
  const { repository } = scene;
  const token = await addBot(scene);
  const pullOf = (number: number) => repository.api<Pull>('GET', `/pulls/${number}`);
  /** Tests the merge of a ref with the base, and reports on its commit. */
  const runCi = async (ref: string) => {
    const [commit, state] = (
      await repository.sh(`git fetch -q origin ${ref}; git rev-parse FETCH_HEAD; git checkout -q --detach FETCH_HEAD
        git merge -q --no-edit main > /dev/null; npm ci --silent
        if node --test > /dev/null; then echo success; else echo failure; fi; git checkout -q main`)
    ).split('\n');
    await repository.api('POST', `/statuses/${commit}`, { context: 'ci', state });
    return { commit, state };
  };

  await runBot(scene, token);
  const update = await runCi(BOT_BRANCH);
  expect(update.state).toBe('failure');
  const issue = (await scene.untilRun((run) => run.task_id)).issue!;
  const repair = await repository.pullOf(issue);
  expect([repair.draft, repair.body]).toEqual([
    false,
    expect.stringContaining('**Fails before and passes now:** `welcomes`'),
  ]);
  const changed = await repository.api<{ filename: string }[]>('GET', `/pulls/${repair.number}/files`);
  expect(changed.map(({ filename }) => filename)).toEqual(['index.mjs', 'package-lock.json', 'package.json']);
  expect(await pullOf(1)).toMatchObject({ head: { sha: update.commit }, comments: 0 });

  await repository.push({ 'README.md': 'The base moves.\n' });
  await runBot(scene, token);
  const rebased = await runCi(BOT_BRANCH);
  expect([rebased.state, rebased.commit === update.commit]).toEqual(['failure', false]);
  await scene.untilRow(`upkeep_pulls where facts ->> 'done' = '${rebased.commit}'`);
  expect(await runCi(`refs/pull/${repair.number}/head`)).toEqual({
    commit: repair.head.sha,
    state: 'success',
  });
  await until(async () => (await pullOf(repair.number)).mergeable, WAIT);
  expect([(await pullOf(repair.number)).merged, await scene.count('upkeep_runs where true')]).toEqual([
    false,
    1,
  ]);

  await scene.merge(repair.number);
  await scene.untilRun(({ result }) => result === 'merged');
  await runBot(scene, token);
  expect([await pullOf(1), (await scene.titles()).length]).toMatchObject([
    { state: 'closed', merged: false },
    3,
  ]);
}
