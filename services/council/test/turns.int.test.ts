import {
  briefs,
  CallError,
  CONSUMERS,
  councils,
  deployments,
  type RequestOf,
  tasks,
} from '@whoosh/contracts';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { agentPrincipal, CORE, deploymentOf, RunningCouncil } from './running-council.ts';

const PHASE_MS_MAX = 900_000;
const [PM, ENG, QA] = CORE;
const manifest = (...ids: string[]) =>
  JSON.stringify({ criteria: ids.map((id) => ({ id, text: 'It works.' })) });
const steps = (...criteria: string[]) =>
  JSON.stringify({ steps: [{ id: 'a', title: 'A', description: 'All.', criteria }] });
const tests = (...ids: string[]) =>
  JSON.stringify({ tests: ids.map((criterion) => ({ criterion, run: 'false' })) });

let running: RunningCouncil;
/** By the id of the task. For other tasks, the monitor is unavailable. */
const questions = new Map<string, briefs.Question>();
/** The briefs that `task.list` returns as unfinished. */
const listed: tasks.TaskView[] = [];

beforeAll(async () => {
  const settings = { phaseMsMax: PHASE_MS_MAX, planRequestCheckMs: 100 };
  running = await RunningCouncil.start({ instances: 2, pulse: true, settings });
  running.bus.serve(briefs.getPlanningInput, async ({ id }) => {
    const question = questions.get(id);
    if (question === undefined) throw new CallError('unavailable', 'the monitor is down');
    const brief = { title: 'Design Brief: shop', body: '' };
    const place = { folder: 'docs/kickoff/7-shop', branch: 'main' };
    return { attempt: 1, plan_number: 1, brief, ...place, points: [], question, may_ask: false, steps: [] };
  });
  running.bus.serve(tasks.listTasks, async ({ unfinished }) => ({
    items: unfinished ? listed : [],
    next_cursor: null,
  }));
  await running.bus.flush();
});
afterAll(() => running[Symbol.asyncDispose]());

const begin = async () => await running.activate(await running.formed(await running.brief()));

type Answer = RequestOf<typeof councils.answer>;
function answer(
  { id }: councils.CouncilView,
  role: string,
  phase: Answer['phase'],
  more: Partial<Answer> = {},
) {
  const request = { council_id: id, round: 1, phase, text: 'Done.', has_objection: false, ...more };
  return running.bus.call(councils.answer, request, { principal: agentPrincipal(role) });
}

async function voteOnOpen({ artifacts }: councils.CouncilView, role: string): Promise<void> {
  for (const artifact of artifacts)
    if (!artifact.voted?.includes(role)) await running.vote(artifact, role, 'yes');
}

test('a new manifest that breaks steps and tests gives their authors the turn, and the council completes without a beat', async () => {
  const council = await begin();
  const { id, task_id: taskId } = council;
  expect(council).toMatchObject({ plan_number: 1, turn: [PM] });
  await running.add(id, 'kickoff_manifest', PM, manifest('C1'));
  const points = [{ point: 1, answer: 'changed', text: 'Added.' } as const];
  expect((await answer(council, PM, 'propose', { points })).turn).toEqual([ENG]);
  await running.add(id, 'seminal_decision_record', ENG, '# Decision');
  expect((await running.add(id, 'scaffold_plan', ENG, steps())).problems).toEqual([
    'No step serves the criterion C1.',
  ]);
  expect((await running.add(id, 'scaffold_plan', ENG, steps('C1'))).problems).toEqual([]);
  await running.add(id, 'gate_tests', QA, tests('C1'));
  let view = await answer(council, QA, 'propose');
  expect(view).toMatchObject({ round: { phase: 'critique' }, turn: CORE });

  const against = await running.vote(view.artifacts[0]!, QA, 'no', 'C2 is missing');
  expect(against.objections).toEqual([{ role: QA, reason: 'C2 is missing' }]);
  view = await answer(council, QA, 'critique', { has_objection: true });
  for (const role of CORE) await voteOnOpen(view, role);
  for (const role of [PM, ENG]) await answer(council, role, 'critique');
  await running.add(id, 'kickoff_manifest', PM, manifest('C1', 'C2'));
  await answer(council, PM, 'revise');
  view = await running.until(taskId, () => true);
  expect(view.turn).toEqual([ENG]);
  expect(view.artifacts.flatMap(({ problems }) => problems)).toEqual([
    'No step serves the criterion C2.',
    'The criterion C2 has no test.',
  ]);
  await running.add(id, 'scaffold_plan', ENG, steps('C1', 'C2'));
  expect((await answer(council, ENG, 'revise')).turn).toEqual([QA]);
  await running.add(id, 'gate_tests', QA, tests('C1', 'C2'));
  view = await answer(council, QA, 'revise');
  for (const role of CORE) await voteOnOpen(view, role);
  expect(await running.until(taskId, () => true)).toMatchObject({ status: 'completed', turn: [] });

  const { items } = await running.bus.call(councils.listAnswers, { council_id: id });
  expect(items[0]).toMatchObject({ role: PM, has_objection: false, points });
  expect(items.filter((one) => one.has_objection)).toMatchObject([
    { role: QA, objects_to: ['kickoff_manifest'] },
  ]);
});

test.for<Partial<Answer>>([
  { objects_to: ['gate_tests'] },
  { points: [{ point: 1, answer: 'declined', text: '\0' }] },
])('an answer with %o is rejected', async (more) => {
  await expect(answer(await begin(), PM, 'propose', more)).rejects.toMatchObject({
    code: 'invalid_argument',
  });
});

async function asked(answerBy: number) {
  const council = await begin();
  const question = {
    text: 'CSV?',
    proposal: 'Yes',
    answer_by: new Date(answerBy).toISOString(),
    answer: null,
  };
  questions.set(council.task_id, { ...question, state: 'open' });
  await running.add(council.id, 'kickoff_manifest', PM, manifest('C1'));
  expect(await running.until(council.task_id, () => true)).toMatchObject({
    turn: [],
    waiting_for: 'a reply to its question',
  });
  await answer(council, PM, 'propose');
  return { council, question };
}

test('after a reply to the question, the first author answers again', async () => {
  const { council, question } = await asked(Date.now() + 60_000);
  questions.set(council.task_id, { ...question, state: 'answered', answer: 'No' });
  await running.bar();
  await running.until(council.task_id, ({ turn }) => turn?.[0] === PM);
  expect((await answer(council, PM, 'propose', { text: 'Now TSV.' })).turn).toEqual([ENG]);
  const { items } = await running.bus.call(councils.listAnswers, { council_id: council.id });
  expect(items).toMatchObject([{ text: 'Now TSV.' }]);
});

test('without the monitor, a council waits for the reply until long after the deadline', async () => {
  const recent = (await asked(Date.now())).council;
  const overdue = (await asked(Date.now() - PHASE_MS_MAX)).council;
  questions.clear();
  await running.bar();
  await running.until(overdue.task_id, ({ turn }) => turn?.[0] === ENG);
  expect((await running.until(recent.task_id, () => true)).turn).toEqual([]);
});

test('a council shows that its member waits for a slot', async () => {
  const council = await begin();
  const member = { ...deploymentOf(council, PM), agent_id: PM, status: 'healthy' };
  await running.publishEvent(deployments.deploymentHealthy, member.id, { ...member, turn: 'queued' });
  await running.until(council.task_id, (view) => view.waiting_for === `a free slot for ${PM}`);
  await running.publishEvent(deployments.deploymentHealthy, member.id, { ...member, turn: 'working' });
  const working = await running.until(council.task_id, (view) => !view.waiting_for?.includes('slot'));
  expect(working.turn).toEqual([PM]);
});

test('each request of a completed brief gets one council, also without its event, and a newer one ends the older', async () => {
  const task = await running.brief({
    body: 'It stores passwords.',
    labels: ['chorus-entrypoint', 'council:ux-lead'],
  });
  await running.formed(task);
  const request = (planNumber: number): tasks.TaskWithBody => {
    const plan = { plan_number: planNumber, kind: 'revision' } as const;
    running.tasks.set(task.id, { ...task, status: 'completed', plan_request: plan });
    return running.tasks.get(task.id)!;
  };
  const second = request(2);
  for (const repeated of [second, second, task]) await running.publishTaskEvent(tasks.taskChanged, repeated);
  await running.untilHandled(CONSUMERS['council-tasks']);
  listed.push(request(3));
  await running.until(task.id, (view) => view.plan_number === 3);
  const { items } = await running.bus.call(councils.listCouncils, { task_id: task.id, limit: 10 });
  expect(items.map((one) => [one.attempt, one.plan_number, one.status, one.optional_agents.length])).toEqual([
    [1, 3, 'forming', 1],
    [1, 2, 'cancelled', 1],
    [1, 1, 'cancelled', 2],
  ]);
});
