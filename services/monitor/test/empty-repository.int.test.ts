import { repositories, work } from '@whoosh/contracts';
import { ON_GITEA, until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { completeCouncil, playCouncil } from './running-council.ts';
import { REPO, untilInForge } from './running-monitor.ts';
import { openWorkEnvironment, type WorkEnvironment } from './running-work.ts';

/** The bot has only write access, as the manual advises. */
async function openEmpty(): Promise<WorkEnvironment> {
  const on = await openWorkEnvironment({ ...ON_GITEA, empty: true });
  await on.environment.admin.addCollaborator(REPO, 'whoosh', 'write');
  playCouncil(on);
  return on;
}

async function mergePlan(on: WorkEnvironment): Promise<void> {
  const isOpen = async () =>
    (await on.task()).pull_request?.state === 'open' && (await on.task()).stuck === null;
  await until(isOpen, { describe: 'the pull request with the plan' });
  expect(await on.task()).toMatchObject({ status: 'completed' });
  expect(await on.pulls()).toMatchObject([{ base: { ref: 'main' }, head: { ref: 'whoosh/1-kickoff' } }]);
  expect(await on.as('dev', 'GET', '')).toMatchObject({ default_branch: 'main' });
  await on.environment.dev.merge(REPO, 2);
  await untilInForge(async () => (await on.environment.dev.issues(REPO)).length === 3, {
    describe: 'the steps',
  });
}

test('the plan of a brief in an empty repository can be merged into the default branch', async () => {
  await using on = await openEmpty();
  await completeCouncil(on);
  await mergePlan(on);
});

test('a kickoff branch that has become the default branch is reported, and renaming it lets the plan go on', async () => {
  await using on = await openEmpty();
  const { gitea, bus, dev } = on.environment;
  const files = ['gate-tests', 'kickoff-manifest', 'scaffold-plan'].map((name) => ({
    operation: 'create',
    path: `docs/kickoff/1-links/${name}.md`,
    content: btoa('Written by an earlier release.'),
  }));
  await gitea
    .as('whoosh')
    .send('POST', `/repos/${REPO}/contents`, { branch: 'main', new_branch: 'whoosh/1-kickoff', files });
  await completeCouncil(on);
  await until(async () => (await on.task()).stuck, { describe: 'the reason' });
  expect(await on.task()).toMatchObject({
    status: 'waiting',
    stuck: expect.stringContaining('Rename that branch to `main`') as string,
  });
  await untilInForge(async () =>
    (await dev.comments(REPO, 1)).some(({ body }) => body.includes('Rename that branch')),
  );

  await on.as('operator', 'PATCH', '/branches/whoosh/1-kickoff', { name: 'main' });
  await bus.call(repositories.syncRepository, { id: (await on.task()).repository_id!, full: true });
  await mergePlan(on);
});

test('tasks in an empty repository get a default branch, and a result becomes a pull request', async () => {
  await using on = await openEmpty();
  const { bus, dev } = on.environment;
  const { id, kind } = await on.newTask();
  expect(kind).toBe('work');
  expect(await bus.call(work.getPreferredProfile, { id })).toEqual({ profile_agent_id: null });
  expect(await on.as('dev', 'GET', '/branches')).toMatchObject([{ name: 'main' }]);
  await on.submit({ head: await on.commit('retry') });
  await until(async () => (await on.task()).pull_request?.state === 'open', { describe: 'the pull request' });
  expect(await on.pulls()).toMatchObject([{ base: { ref: 'main' } }]);
  expect((await dev.comments(REPO, 1)).filter(({ body }) => body.includes('Not started'))).toEqual([]);
});
