/** The acceptance tests of a project on its steps and on their target. The tests share one project, and run in their order. */
import { type acceptance, work } from '@whoosh/contracts';
import { until } from '@whoosh/testkit';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { type IntakeEnvironment, openIntakeEnvironment, REPO, untilInForge } from './running-monitor.ts';
import { RunningProject } from './running-project.ts';
import { type QueuedPull } from './running-queue.ts';

const resources = new AsyncDisposableStack();
let on: IntakeEnvironment;
let project: RunningProject;
let testFiles: RunningProject['playRun'];
let behind: QueuedPull;

beforeAll(async () => {
  on = resources.use(await openIntakeEnvironment());
  project = new RunningProject(on);
  testFiles = project.playRun;
  resources.use(await on.startMonitor());
  await project.openBrief();
  await project.pushToBase({ '.whoosh.yaml': 'merge: approved\n' });
  await project.mergePlan({ steps: { a: [], b: [], c: [], d: [] } });
});
afterEach(() => void (project.playRun = testFiles));
afterAll(() => resources.disposeAsync());

const untilTested = (commit: string) =>
  project.untilBrief((brief) => brief.tested_commit === commit && brief);

async function required({ task }: Pick<QueuedPull, 'task'>) {
  return (await on.bus.call(work.getWork, { id: task.id })).project?.acceptance?.required;
}

function untilText(pull: QueuedPull, text: string) {
  let body = '';
  const read = async () => {
    const found = await project.pull(pull);
    body = found.body;
    return body.includes(text) && found;
  };
  return untilInForge(read, { describe: () => `"${text}" in ${body}` });
}

async function statusOf(commit: string) {
  return (await on.dev.statuses(REPO, commit, 'whoosh/criteria')).at(-1);
}

/** The criteria A to D, of which those in `passing` pass. */
function results(passing: string): acceptance.CriterionResult[] {
  return ['A', 'B', 'C', 'D'].map((criterion) =>
    passing.includes(criterion)
      ? { criterion, status: 'passed', output: '' }
      : { criterion, status: 'failed', output: `${criterion} is broken` },
  );
}

test('a step is ready with its own criterion, and its merge needs no further run', async () => {
  await untilTested(await project.tipOf('main'));
  const first = await project.build('a');
  behind = await project.build('b');
  const { body } = await untilText(first, 'Ready for review');
  expect(body).toContain('| Criteria | **1 of 4 criteria pass**<br>**Of this step, passed:** `A` |');
  expect([await statusOf(first.head), await required(behind)]).toEqual(['success', ['B']]);

  await project.approve(first);
  await project.until(first, 'merged');
  const tip = await project.tipOf('main');
  const { criteria } = await untilTested(tip);
  expect(criteria[0]).toMatchObject({
    status: 'passed',
    evidence: `Passes on commit ${tip.slice(0, 10)}:\n$ test -f a.txt`,
  });
  expect(project.checked).not.toContain(tip);
  expect(await required(behind)).toEqual(['A', 'B']);
});

test('a step that lacks a merged one enters the queue, and goes back to its agent when they fail together', async () => {
  project.playRun = () => ({ acceptance: results('B') });
  await project.approve(behind);
  await project.until(behind, 'removed');
  const { head, merged, body } = await untilText(behind, 'A is broken');
  expect([merged, await statusOf(head.sha), await project.parents(head.sha)]).toEqual([
    false,
    'failure',
    [behind.head, await project.tipOf('main')],
  ]);
  expect(body).toContain('**Passed before, and failed now:** `A`');
  expect(await project.feedback(behind)).toMatchObject([
    { kind: 'checks', body: expect.stringMatching(/criteria fail: A\.[^]*A is broken/) },
  ]);
});

test('a result without outcomes is unknown, and a renamed file of the plan keeps the queue from merging', async () => {
  const task = await project.untilStarted('c');
  const [branch, bot] = [task.branch!, on.forge.as('whoosh')];
  const head = await bot.commit(REPO, { branch, files: { 'c.txt': 'c' } });
  await project.submit(task, { outcome: 'done', head });
  const { pull_request: view } = await project.untilStep('c', 'in_review');
  const pull = { task, branch, head, number: view!.number };
  await untilText(pull, 'Not ready, because the criteria `A`, `C` are not tested');

  const path = 'docs/kickoff/1-notes/gate-tests.yaml';
  const files = [{ path: 'tests.yaml', content: (await on.dev.readFile(REPO, path, branch))! }];
  const { forge: asDev } = await on.forge.connect('dev');
  await asDev.repository(on.giteaId).branches.commit(branch, { message: 'Rename', files, removes: [path] });
  await untilText(pull, '**2 of 4 criteria pass**');
  await untilText(pull, `Not ready, because it changes a plan, which no step may do: \`${path}\``);
  await project.approve(pull);
  expect((await project.until(pull, 'admitted')).reason).toContain('it changes a plan');
  expect(await project.feedback(pull)).toEqual([]);
});

test('a step does not wait for the tests of the target, and their outcome counts for it afterwards', async () => {
  const released = Promise.withResolvers<void>();
  project.playRun = (commit) => released.promise.then(() => testFiles(commit));
  const tip = await project.pushToBase({ 'b.txt': 'by hand' });
  await until(() => project.checked.includes(tip));
  const task = await project.untilStarted('d');
  const branch = task.branch!;
  const head = await on.forge.as('whoosh').commit(REPO, { branch, files: { 'd.txt': 'd' } });
  await project.submit(task, { outcome: 'done', head, acceptance: results('AD') });
  const pull = {
    task,
    branch,
    head,
    number: (await project.untilStep('d', 'in_review')).pull_request!.number,
  };
  await untilText(pull, 'Ready for review');
  released.resolve();
  await untilText(pull, '**Passed before, and failed now:** `B`');
  expect(await project.feedback(pull)).toMatchObject([{ body: expect.stringContaining('B is broken') }]);
});

test('a criterion that a push breaks shows that it has passed before, and holds no other step back', async () => {
  const before = await project.tipOf('main');
  project.playRun = () => ({ acceptance: results('B') });
  const { criteria } = await untilTested(await project.pushToBase());
  expect(criteria[0]).toMatchObject({
    status: 'failed',
    evidence: expect.stringContaining(`passed before on ${before.slice(0, 10)}:\nA is broken`),
  });
  expect(await required(behind)).toEqual(['B']);
});

test('after three runs without a result a person is asked, and the next push is tested', async () => {
  project.playRun = () => null;
  const tip = await project.pushToBase();
  await project.untilNeed('The disk is full.');
  expect(project.checked.filter((commit) => commit === tip)).toHaveLength(3);
  project.playRun = testFiles;
  const { needs } = await untilTested(await project.pushToBase());
  expect(needs.join('\n')).not.toContain('cannot run');
});
