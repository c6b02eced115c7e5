/** The agent of a step says that an acceptance test is wrong, and its author disagrees. */
import { tasks, work } from '@whoosh/contracts';
import { writeGateTests } from '@whoosh/repository-rules/plans';
import { until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { REPO } from './running-monitor.ts';
import { FOLDER, openPlanning, type PlanningEnvironment, planOf } from './running-planning.ts';
import { playTeam } from './running-team.ts';

const STEP = 3;
const PLAN = planOf('add');
const TEST = `${FOLDER}/acceptance/add.sh`;
const CORRECTED = {
  ...PLAN,
  gate_tests: writeGateTests([{ criterion: 'add', run: `sh ${TEST}` }], { 'add.sh': 'true\n' }),
};

async function openDeclinedDispute(on: PlanningEnvironment) {
  const { bus, dev } = on.environment;
  await on.openPlan(PLAN);
  await dev.merge(REPO, 2);
  const id = await until(
    async () => (await on.brief()).steps.find(({ status }) => status === 'in_work')?.task_id,
  );
  const base = { branch: 'main', commit: (await dev.tipOf(REPO, 'main'))!, is_empty: true, notices: [] };
  const object = async (round: number) => {
    const task = await bus.call(tasks.getTask, { id });
    const feedback = round - 1;
    const claim = {
      outcome: 'question' as const,
      wrong_tests: ['add'],
      summary: 'It must be 201.',
      head: null,
    };
    const nothing = { notices: [], checks: [], has_checks: false, answers: [] };
    await bus.call(
      work.submitResult,
      { id, attempt: task.attempt, round, feedback, agent: 'claude', base, ...claim, ...nothing },
      { principal: on.agentFor(task, round) },
    );
    await playTeam(on.environment, task, { round, feedback, status: 'in_review' });
  };
  await object(1);
  await on.council.form();
  expect((await bus.call(tasks.getTask, { id })).state).toBe('waiting');
  expect((await on.brief()).needs).toEqual([]);
  await on.council.complete({
    documents: PLAN,
    points: [{ point: 1, answer: 'declined', text: 'The brief says 200.' }],
  });
  for (const issue of [1, STEP])
    expect(await on.said(issue, 'keeps it')).toMatch(/It must be 201[^]*The brief says 200/);
  const told = (text: string) =>
    until(async () =>
      (await bus.call(work.listFeedback, { id, after: 0 })).items.some(({ body }) => body.includes(text)),
    );
  return { object, told };
}

test.each([
  ['the brief', 1],
  ['the step', STEP],
])('"correct it" on %s reaches the council, and the merge resumes the step', async (_, issue) => {
  await using on = await openPlanning();
  const { object, told } = await openDeclinedDispute(on);
  await on.dev.comment(REPO, issue, 'Yes, correct it');
  if (issue === STEP) await told('correct it').then(() => object(2));
  await on.council.form();
  const [point] = (await on.input()).points;
  expect(point).toMatchObject({ kind: 'comment', path: `${FOLDER}/gate-tests.yaml` });
  for (const text of ['Yes, correct it', 'It must be 201']) expect(point?.body).toContain(text);
  await on.council.complete({
    documents: CORRECTED,
    points: [{ point: 2, answer: 'changed', text: 'Done.' }],
  });
  await on.dev.merge(REPO, (await until(async () => (await on.brief()).amendment)).number);
  await told('have changed since your last round');
});

test('"the test is right" on the brief reaches the agent', async () => {
  await using on = await openPlanning();
  const { told } = await openDeclinedDispute(on);
  await on.dev.comment(REPO, 1, 'The test is right');
  await on.council.complete({
    documents: PLAN,
    points: [{ point: 2, answer: 'answered', text: 'It stays.' }],
  });
  await told('dev has written:\n\nThe test is right\n\nThe council');
});

test("a person's own edit of the test resumes the step", async () => {
  await using on = await openPlanning();
  const { told } = await openDeclinedDispute(on);
  await on.dev.commit(REPO, { branch: 'main', files: { [TEST]: 'true\n' } });
  await told('have changed since your last round');
});
