/** What happens to steps when the plan, the budget or the version of WHOOSH changes, and when people act on them. */
import { git, work } from '@whoosh/contracts';
import { ON_GITEA, until } from '@whoosh/testkit';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { REPO, untilInForge } from './running-monitor.ts';
import { FOLDER, MAKE_DUE, mergePlan, PLAN_FILE, planText } from './running-steps.ts';
import { openWorkEnvironment, type WorkEnvironment } from './running-work.ts';

let on: WorkEnvironment;
beforeEach(async ({ task }) => {
  on = await openWorkEnvironment(task);
});
afterEach(() => on[Symbol.asyncDispose]());

const reconcile = () => on.environment.sql.query(MAKE_DUE);
const untilComment = (number: number, text: string) =>
  untilInForge(async () => (await on.comments(number)).some((body) => body.includes(text)), {
    describe: text,
  });
async function changePlan(text: string): Promise<void> {
  await on.dev.commit(REPO, { branch: 'main', files: { [PLAN_FILE]: text } });
  await reconcile();
}

test(
  'a failed step becomes a point, and each kind of step follows a change of the plan',
  ON_GITEA,
  async () => {
    const { bus, sql, admin, forge } = on.environment;
    const project = await mergePlan(on, { [PLAN_FILE]: planText(['a', 'b', 'c:a', 'd:a', 'e']) });
    await project.untilSteps({ a: 'in_work', b: 'in_work', e: 'in_work' });
    await project.submit('a', { outcome: 'failed', summary: 'It took too long.' });
    await project.submit('e', { outcome: 'failed', summary: 'There is no credit.', cause: 'model' });
    await project.untilSteps({ a: 'failed', e: 'failed' });
    const { rows } = await sql.query('select kind, body from brief_points');
    expect(rows).toEqual([{ kind: 'failed_step', body: expect.stringContaining('It took too long.') }]);
    expect((await project.brief()).needs.join()).toContain('no credit');

    const texts = { a: 'Write less.', b: 'Write more.', c: 'Write better.' };
    await changePlan(planText(['a', 'b', 'c:f', 'e', 'f:b'], texts));
    await project.untilSteps({ a: 'in_work', c: 'waiting', d: 'dropped', e: 'failed', f: 'waiting' });
    const { id, repository_id: repositoryId } = await project.task('a');
    expect(await bus.call(work.getWork, { id })).toMatchObject({
      attempt: 2,
      body: expect.stringMatching(/^Write less/),
    });
    expect(await bus.call(work.getWork, { id: (await project.task('b')).id })).toMatchObject({
      attempt: 1,
      feedback: [{ body: expect.stringContaining('Write more.') }],
    });
    expect((await project.issue('c')).body).toMatch(/^Write better/);
    expect(await on.as('dev', 'GET', '/issues/5/dependencies')).toMatchObject([{ title: 'Step f' }]);
    expect((await project.issue('d')).state).toBe('closed');
    await untilComment(6, 'no longer has this step');

    // The refusal of a private submodule names who has started a task. For a step, that is who has merged the plan.
    await forge.createRepository('whoosh/lib', { private: true });
    const files = {
      '.gitmodules': '[submodule "a"]\npath = a\nurl = ../../whoosh/lib',
      [PLAN_FILE]: planText(['a', 'd'], texts),
    };
    await admin.commit(REPO, { branch: 'main', files });
    const request = {
      name: 'whoosh/lib',
      repository_id: repositoryId!,
      task_id: id,
      branch: 'base',
    } as const;
    await expect(bus.call(git.getSubmodule, request)).rejects.toThrow('dev, who started this task');
    await reconcile();
    await project.untilSteps({ a: 'in_work', b: 'dropped', c: 'dropped', d: 'in_work', f: 'dropped' });
    expect(await project.task('a')).toMatchObject({ attempt: 2 });
    expect(await project.task('b')).toMatchObject({ status: 'cancelled' });
  },
);

test('a budget that is used up starts nothing, and the work goes on after it is raised', async () => {
  const project = await mergePlan(on, { [PLAN_FILE]: planText(['a', 'b', 'c:b']) });
  await project.untilSteps({ a: 'in_work', b: 'in_work' });
  project.budget = { ...project.budget, is_used_up: true };
  await project.submit('a', { outcome: 'failed', summary: 'An operator can raise WHOOSH_BUDGET_PROJECT.' });
  await project.close('b');
  await project.untilSteps({ a: 'waiting', b: 'skipped', c: 'waiting' });
  expect(await project.brief()).toMatchObject({
    stage: 'needs_you',
    needs: [expect.stringContaining('can raise')],
  });

  // A task also ends while its repository cannot be read.
  await on.environment.sql.query(
    "update tasks set removed_at = now(), issue_state = 'closed' where number = 5",
  );
  project.budget = { ...project.budget, is_used_up: false };
  await reconcile();
  await project.untilSteps({ a: 'in_work', c: 'in_work' });
  expect(await project.task('a')).toMatchObject({ attempt: 1, feedback: 1 });
});

test('an early label waits for the dependencies, a question does not block a step, and a closed brief starts none', async () => {
  const { dev } = on.environment;
  const project = await mergePlan(on, { [PLAN_FILE]: planText(['a', 'b:a', 'c:a', 'd:b']) });
  await project.untilSteps({ a: 'in_work', d: 'waiting' });
  await dev.addLabels(REPO, 4, ['bzzz-task']);
  await untilComment(4, 'blocked by #3');
  await on.environment.forge.as('whoosh').addLabels(REPO, 6, ['bzzz-task']);
  await untilComment(6, 'Not started');
  await dev.comment(REPO, 5, '@whoosh Why is this needed?');
  await until(async () => (await project.task('c')).goal === 'answer');
  await project.submit('c', { outcome: 'no_change', summary: 'For the list.' });
  await until(async () => (await project.task('c')).status === 'completed');

  await dev.commit(REPO, { branch: 'mine', files: { 'a.txt': 'a' } });
  await dev.merge(REPO, (await dev.createPull(REPO, { head: 'mine', title: 'A', body: 'Closes #3' })).number);
  await project.untilSteps({ a: 'merged', b: 'in_work', c: 'in_work' });
  expect(await project.task('c')).toMatchObject({ attempt: 2, goal: 'change' });

  await on.dev.editIssue(REPO, 1, { state: 'closed' });
  await until(async () => (await project.brief()).stage === 'cancelled');
  await project.close('b');
  await project.untilSteps({ b: 'skipped' });
  expect((await project.brief()).steps[3]).toMatchObject({
    status: 'waiting',
    reason: expect.stringContaining('has ended'),
  });
});

test(
  'the steps of an earlier release go on in their order, also without dependencies in Gitea and without their brief',
  ON_GITEA,
  async () => {
    const { gitea, forge, sql } = on.environment;
    await gitea.admin.send('PATCH', `/repos/${REPO}`, {
      has_issues: true,
      internal_tracker: { enable_issue_dependencies: false },
    });
    const list = '## Steps\n\n1. Write `a`.\n2. Write `__main__.py`.\n3. Write `c`.\n';
    const project = await mergePlan(on, { [`${FOLDER}/scaffold-plan.md`]: list }, async (councilId) => {
      for (const title of ['Write a', 'Write main.py'])
        await forge.as('whoosh').createIssue(REPO, { title, body: 'Old' });
      await on.dev.editIssue(REPO, 3, { state: 'closed' });
      await sql.query(
        `insert into kickoff_steps (council_id, step, title, body, issue, closed_at) values
       ($1, 1, 'Write a', 'Write \`a\`.', 3, now()), ($1, 2, 'Write main.py', 'Write \`__main__.py\`.', 4, null),
       ($1, 3, 'Write c', 'Write \`c\`.', null, null)`,
        [councilId],
      );
    });
    await project.untilSteps({ 2: 'in_work', 3: 'waiting' });
    expect((await project.brief()).steps).toMatchObject([
      { status: 'skipped' },
      { title: 'Write __main__.py' },
      { issue: 5 },
    ]);
    expect(await project.issue('2')).toMatchObject({ body: 'Old' });
    await on.dev.editIssue(REPO, 1, { state: 'closed' });
    await project.close('2');
    await project.untilSteps({ 2: 'skipped', 3: 'in_work' });
  },
);
