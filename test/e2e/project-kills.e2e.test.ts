import { expect, test } from 'vitest';
import { crashPoints, until } from '@whoosh/testkit';
import { type RunningWhoosh, startWhoosh } from '../main-workflow/running-whoosh.ts';
import { criteriaOf, SCRIPTED_AGENT, ScriptedProject, stepOf } from '../projects/scripted-project.ts';

const SERVICES = /^(gateway|monitor|composer|council|orchestrator|pulse.*|reverb)$/;
const STAGES = crashPoints(['council', 'question', 'plan', 'step', 'trial', 'done'] as const, 2);

/** In the stages of this run, kills each service with SIGKILL. `meanwhile` happens while they are down. */
async function killServices(
  whoosh: RunningWhoosh,
  stage: (typeof STAGES)[number],
  meanwhile: () => Promise<unknown>,
): Promise<void> {
  if (!STAGES.includes(stage)) return void (await meanwhile());
  const services = () => whoosh.run.supervisor.processes.filter(({ spec }) => SERVICES.test(spec.name));
  const pids = await until(
    () =>
      services().every(({ state }) => state === 'running') && services().map(({ identity }) => identity?.pid),
    { timeoutMs: 120_000, describe: 'all services are ready' },
  );
  expect(pids).toHaveLength(7);
  for (const { spec } of services()) whoosh.kill(spec.name);
  await meanwhile();
  await until(
    () => services().every(({ identity, state }) => state === 'running' && !pids.includes(identity?.pid)),
    {
      timeoutMs: 120_000,
      describe: 'all services run again',
    },
  );
}

test(`each service is killed in these stages of a project, a step that breaks an earlier criterion is held back, and nothing is lost or done twice: ${STAGES.join(', ')}`, async () => {
  await using whoosh = await startWhoosh({ env: SCRIPTED_AGENT });
  const project = await ScriptedProject.create(whoosh, 'killed');
  const writeA = `if ${project.isReleased('repair')}; then echo a; else echo x; fi > a.txt`;
  await project.open(
    {
      criteria: { C1: 'grep -qx a a.txt', C2: 'grep -qx b b.txt' },
      steps: [
        { id: 'a', criteria: ['C1'], sh: 'echo a > a.txt' },
        {
          id: 'b',
          depends_on: ['a'],
          criteria: ['C2'],
          sh: `${project.hold('b')}; echo b > b.txt; ${writeA}`,
        },
      ],
      question: { text: 'Text or JSON?', proposal: 'Text.' },
      before: { council: project.hold('council'), trial: project.hold('trial') },
    },
    { hasProjectBranch: true },
  );

  await project.when('a council works', ({ stage, council_id: id }) => stage === 'planning' && id);
  await killServices(whoosh, 'council', () => project.release('council'));
  await project.when('the question', ({ stage, question }) => stage === 'needs_you' && question);
  await killServices(whoosh, 'question', () => project.say(project.issue, 'Text, with one line per file.'));
  const { plan } = await project.inStage('plan_in_review');
  await killServices(whoosh, 'plan', () => project.merge(plan!.number));
  await project.when(
    'b is in work',
    (brief) => brief.stage === 'building' && stepOf(brief, 'b')?.status === 'in_work',
  );
  await killServices(whoosh, 'step', () => project.release('b'));
  const held = await project.when(
    'b stays a draft',
    (brief) => stepOf(brief, 'b')?.pull_request?.draft_reason,
  );
  const pull = stepOf(held, 'b')!.pull_request!;
  expect(pull).toMatchObject({ state: 'draft', draft_reason: expect.stringContaining('C1') });
  expect(criteriaOf(held)['C1']).toBe('passed');
  await project.release('repair');
  await project.say(pull.number, 'Please keep the content of a.txt.');
  await project.inStage('verifying');
  await killServices(whoosh, 'trial', () => project.release('trial'));
  const { result } = await project.when('a result', (brief) => brief.result?.state === 'open');
  await project.merge(result!.number);
  await project.inStage('done');
  await killServices(whoosh, 'done', async () => undefined);

  const done = await project.inStage('done');
  expect(criteriaOf(done)).toEqual({ C1: 'passed', C2: 'passed' });
  expect(done.question).toMatchObject({ state: 'answered', answer: 'Text, with one line per file.' });
  expect((await project.pulls()).map(({ merged }) => merged)).toEqual([true, true, true, true]);
  const issues = await project.repository.api<{ title: string }[]>('GET', '/issues?state=all&type=issues');
  expect(issues.map(({ title }) => title).toSorted()).toEqual([
    'Build a',
    'Build b',
    'Design Brief: files',
    'Try the product',
  ]);
  expect(await project.repository.api('GET', '/milestones?state=all')).toHaveLength(1);
  const comments = await project.said(project.issue, /brief_done/);
  const topics = comments.map((body) => /<!-- whoosh:[^:]+:\d+:(\w+)/.exec(body)?.[1]);
  expect(topics).toEqual([...new Set(topics)]);
  const work = (await project.turns()).filter(({ kind }) => !kind.includes('/'));
  const round = ['executor', 'reviewer'];
  // In its first round, the agent of b gets one more turn for the failed criterion, and changes nothing in it.
  const broken = ['executor', ...round];
  expect(work.map(({ kind }) => kind)).toEqual([...round, ...broken, ...round, 'trial']);
}, 900_000);
