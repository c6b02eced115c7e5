import { afterEach, beforeEach, expect, test } from 'vitest';
import { git, repositories, tasks } from '@whoosh/contracts';
import { until } from '@whoosh/testkit';
import { completeCouncil, playCouncil, type PlayedCouncil } from './running-council.ts';
import { REPO, untilInGitea } from './running-monitor.ts';
import { openWorkEnvironment, type WorkEnvironment } from './running-work.ts';

let on: WorkEnvironment;
let played: PlayedCouncil;
beforeEach(async () => {
  on = await openWorkEnvironment();
  played = playCouncil(on);
});
afterEach(async () => {
  await on[Symbol.asyncDispose]();
});

const taskOf = async (number: number) =>
  (await on.environment.bus.call(tasks.listTasks, { limit: 50 })).items.find(
    (task) => task.number === number,
  );
const brief = async () => (await taskOf(1))!;
const issues = () => on.environment.dev.issues(REPO);
const comments = () => on.comments(1);
const labelled = async () =>
  (await issues()).filter(({ labels }) => labels.some(({ name }) => name === 'bzzz-task'));

/** The refusal of a private submodule names the starter of a task. */
async function expectStarter(
  { id, repository_id: repositoryId }: tasks.TaskView,
  login: string,
): Promise<void> {
  const { gitea, admin, bus } = on.environment;
  await gitea.createRepository('whoosh/lib', { private: true });
  const files = { '.gitmodules': '[submodule "a"]\npath = a\nurl = ../../whoosh/lib' };
  await admin.commit(REPO, { branch: 'main', files });
  const request = { name: 'whoosh/lib', repository_id: repositoryId!, task_id: id, branch: 'base' } as const;
  await expect(bus.call(git.getSubmodule, request)).rejects.toThrow(`${login}, who started this task`);
}

test('a merged plan becomes issues, and each one starts when the one before it is closed', async () => {
  await completeCouncil(on);
  await untilInGitea(async () => (await comments()).some((body) => body.includes('has the plan')));
  const [pull] = await on.pulls();
  expect(pull).toMatchObject({ title: 'Plan for Links', state: 'open' });
  expect((await brief()).pull_request).toMatchObject({ number: pull!.number, state: 'open' });
  expect(pull!.body).toContain('1. Write a.md\n2. Write b.md');
  expect(pull!.body).toContain('Cost: $0.25');
  const files = await on.as<{ filename: string }[]>('dev', 'GET', `/pulls/${pull!.number}/files`);
  expect(files.map(({ filename }) => filename).toSorted()).toEqual([
    'docs/kickoff/1-links/gate-tests.md',
    'docs/kickoff/1-links/kickoff-manifest.md',
    'docs/kickoff/1-links/scaffold-plan.md',
  ]);
  // The response to the first issue is lost.
  const path = `/repos/${REPO}/issues`;
  on.environment.proxy.setFaults({ path, method: 'POST', status: 500, takesEffect: true, times: 1 });
  await on.environment.dev.merge(REPO, pull!.number);
  await until(async () => (await on.environment.sql.query('select 1 from kickoff_steps')).rowCount === 2);
  await untilInGitea(async () => {
    await on.environment.sql.query('update kickoffs set due_at = now()');
    return (await labelled()).length === 1;
  });
  expect((await brief()).pull_request).toMatchObject({ number: pull!.number, state: 'merged' });
  const [, first, second, ...more] = await issues();
  expect(more).toEqual([]);
  expect([first!.title, second!.title]).toEqual(['Write a.md', 'Write b.md']);
  expect(first!.body).toContain('```md\n# A for @dev\n```');
  await until(async () => (await taskOf(first!.number))?.kind === 'work', { describe: 'the first step' });
  await expectStarter((await taskOf(first!.number))!, 'dev');

  await on.as('dev', 'PATCH', `/issues/${first!.number}`, { state: 'closed' });
  await until(async () => (await taskOf(second!.number))?.kind === 'work', { describe: 'the second step' });
  await on.as('dev', 'PATCH', `/issues/${second!.number}`, { state: 'closed' });
  await untilInGitea(async () => (await comments()).some((body) => body.includes('2 of 2 steps are done')));
  expect((await comments()).filter((body) => body.includes('steps are done'))).toHaveLength(1);
  expect(await issues()).toHaveLength(3);
  expect(await on.pulls()).toHaveLength(1);
});

test("without a coding agent, the council's documents stay in WHOOSH, also when one is added later", async () => {
  const { sql, proxy, bus } = on.environment;
  const hasEnded = async () =>
    (await sql.query('select 1 from kickoffs where due_at is null and pull_request is null')).rowCount === 1;
  const later = played.profiles;
  played.profiles = [];
  await completeCouncil(on, () => proxy.setFaults({ path: '/*', status: 503 }));
  await until(hasEnded, { describe: 'the comparison' });
  played.profiles = later;
  proxy.setFaults();
  const [repository] = (await bus.call(repositories.listRepositories, { limit: 1 })).items;
  const { id } = repository!;
  await bus.call(repositories.syncRepository, { id, full: true });
  const isScanned = async () => (await bus.call(repositories.getRepository, { id })).scan === null;
  await until(isScanned, { describe: 'the scan' });
  expect(await hasEnded()).toBe(true);
  expect(await on.pulls()).toEqual([]);
  await expect(on.as('dev', 'GET', '/branches/whoosh/1-kickoff')).rejects.toThrow('404');
});

test('a comment says why Gitea refuses the pull request, which is opened later', async () => {
  const path = `/repos/${REPO}/contents`;
  on.environment.proxy.setFaults({ path, method: 'POST', status: 404 });
  await completeCouncil(on);
  await untilInGitea(async () => {
    await on.environment.sql.query('update kickoffs set due_at = now()');
    return (await comments()).some((body) => body.includes('No pull request for the plan yet'));
  });
  on.environment.proxy.setFaults();
  await on.environment.sql.query('update kickoffs set due_at = now()');
  await untilInGitea(async () => (await comments()).some((body) => body.includes('has the plan')));
  expect(await on.pulls()).toHaveLength(1);
});
