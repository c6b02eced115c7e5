/** Briefs whose amendments, tests or trials do not take the usual way. */
import { briefs, tasks, work } from '@whoosh/contracts';
import { until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { type IntakeEnvironment, openIntakeEnvironment, REPO } from './running-monitor.ts';
import { openPlanning, planOf } from './running-planning.ts';
import { RunningProject } from './running-project.ts';
import { MAKE_DUE, mergePlan } from './running-steps.ts';
import { openWorkEnvironment } from './running-work.ts';

const BRANCH = 'whoosh/brief_1/project';

const untilRow = ({ sql }: IntakeEnvironment, query: string) =>
  until(async () => (await sql.query(query)).rowCount === 1, { describe: query, everyMs: 50 });

test('a failed amendment is a need, an open one follows the target, and one in the wrong branch is written again', async () => {
  await using on = await openPlanning();
  const { dev, sql } = on.environment;
  await on.openPlan(planOf('shorten'));
  await dev.merge(REPO, 2);
  await until(async () => (await on.brief()).stage === 'building', { describe: 'the steps' });
  await dev.editIssue(REPO, 1, { body: '- It counts clicks.' });
  await on.council.form();
  await on.council.fail('no result');
  expect(await on.said(1, 'The plan lacks a requested change')).toContain('The council failed: no result.');
  expect((await on.brief()).needs).toEqual([expect.stringContaining('lacks a requested change')]);

  await dev.comment(REPO, 1, '@whoosh try again');
  await on.council.complete({ documents: planOf('shorten', 'count') });
  const number = await until(async () => (await on.brief()).amendment?.number, { describe: 'the amendment' });
  expect((await on.brief()).needs).toEqual([expect.stringContaining('an amendment of the plan')]);
  const untilBase = (base: string) =>
    untilRow(on.environment, `select from briefs where planning #>> '{pulls,1,baseBranch}' = '${base}'`);
  const setState = (state: string) =>
    sql.query(`update briefs set project_branch = project_branch || '{"state": "${state}"}'`);
  await dev.addLabels(REPO, 1, [briefs.PROJECT_BRANCH_LABEL]);
  await untilBase(BRANCH);
  await setState('merged');
  await sql.query(MAKE_DUE);
  await untilBase('main');
  expect((await on.pull(number)).base.ref).toBe('main');

  // The brief is not reconciled until the merge is over.
  await sql.query('update briefs set ended_at = now(), due_at = null');
  await dev.merge(REPO, number);
  await setState('open');
  await sql.query(`${MAKE_DUE}, ended_at = null, unread = '{"${number}": "hint"}'`);
  await on.said(number, 'has not reached the steps');
  await on.council.form();
  const { branch, points } = await on.input();
  expect([branch, points.at(-1)?.body]).toEqual([BRANCH, expect.stringContaining('Build count')]);
});

test('the stored steps of an earlier release go on without the file of their plan', async () => {
  await using on = await openWorkEnvironment();
  const { sql } = on.environment;
  const project = await mergePlan(on, {}, async (councilId) => {
    await sql.query(
      "insert into kickoff_steps (council_id, step, title, body) values ($1, 1, 'A', 'Write a.'), ($1, 2, 'B', 'Write b.')",
      [councilId],
    );
    await sql.query('update briefs set plan_commit = null');
  });
  await project.untilSteps({ 1: 'in_work', 2: 'waiting' });
  await project.close('1');
  await project.untilSteps({ 1: 'skipped', 2: 'in_work' });
  expect(await project.brief()).toMatchObject({ stage: 'building', needs: [] });
});

test('a plan that lacks a change is not done, and an unread mention gets an answer', async () => {
  await using on = await openIntakeEnvironment();
  const project = new RunningProject(on);
  await using _monitor = await on.startMonitor();
  await project.openBrief();
  await project.mergePlan({ steps: { a: [] } });
  const { number } = await project.build('a');
  await project.untilNeed(`#${number}`);
  await on.sql.query(
    `update briefs set planning = planning || '{"unplanned": {"point": 1, "reason": "It failed."}}'`,
  );
  // The brief overlooks all comments, as if they had come after its last reading.
  await on.sql.query("update briefs set points_since = now() + interval '1 hour'");
  await on.dev.merge(REPO, number);
  await project.tryProduct('trial:1');
  expect(await project.untilNeed('To accept the product as it is')).toMatchObject({ stage: 'needs_you' });

  await on.dev.comment(REPO, 1, '@whoosh add a logo');
  await untilRow(on, "select from gestures where number = 1 and state = 'waiting'");
  await on.sql.query("update briefs set planning = planning - 'unplanned'");
  await project.makeDue();

  await project.untilComment(1, '**The project is done.**');
  await project.untilComment(1, '**Not started**: this project is done');
});

test('a brief that is closed right after the merge of its result is tested, and is done', async () => {
  await using on = await openIntakeEnvironment();
  const project = new RunningProject(on);
  await using _monitor = await on.startMonitor();
  await project.openBrief([briefs.PROJECT_BRANCH_LABEL]);
  await project.mergePlan({ steps: { a: [] } });
  await project.build('a');
  await project.tryProduct('trial:1');
  const { result } = await project.untilNeed('Please review and merge');

  // The brief is not reconciled until both have happened.
  await on.sql.query('update briefs set ended_at = now(), due_at = null');
  await project.pushToBase();
  await on.dev.merge(REPO, result!.number);
  await on.dev.editIssue(REPO, 1, { state: 'closed' });
  await untilRow(on, "select from tasks where number = 1 and issue_state = 'closed'");
  await on.sql.query(`${MAKE_DUE}, ended_at = null`);

  const done = await project.untilBrief((brief) => brief.stage === 'done' && brief);
  expect(done.tested_commit).toBe(await project.tipOf('main'));

  const guardsOfNewTask = async () => {
    const { number } = await on.dev.createIssue(REPO, { title: 'Later', labels: ['bzzz-task'] });
    const find = async () =>
      (await on.bus.call(tasks.listTasks, { limit: 1, number })).items.find(({ branch }) => branch);
    return (await on.bus.call(work.getWork, { id: (await until(find)).id })).finished_projects;
  };
  expect(await guardsOfNewTask()).toMatchObject([{ brief: 1, has_tests: true }]);
  // The migration leaves a project of an earlier release in this state.
  await on.sql.query('update briefs set is_guard = default');
  expect(await guardsOfNewTask()).toBeUndefined();
});

test('a cancelled brief is no longer watched when its test runs keep failing', async () => {
  await using on = await openIntakeEnvironment();
  const project = new RunningProject(on);
  project.playRun = () => null;
  await using _monitor = await on.startMonitor();
  await project.openBrief();
  // Its first council has completed, so closing does not cancel the task.
  await on.sql.query("update tasks set status = 'completed'");
  await project.mergePlan({ steps: { a: [] } });
  const { number } = await project.untilStarted('a');
  await on.dev.editIssue(REPO, number!, { state: 'closed' });
  await project.untilNeed('The disk is full.');

  await on.dev.editIssue(REPO, 1, { state: 'closed' });

  await untilRow(on, 'select from briefs where ended_at is not null');
  expect(project.checked).toHaveLength(3);
  await project.untilBrief(({ stage }) => stage === 'cancelled');
});
