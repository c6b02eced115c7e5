/** A brief ends as a verified project. A script takes the place of the model. */
import { expect, test } from 'vitest';
import { startWhoosh } from '../main-workflow/running-whoosh.ts';
import { criteriaOf, SCRIPTED_AGENT, ScriptedProject } from '../projects/scripted-project.ts';
import { A, B, CRITERIA } from '../projects/two-steps.ts';

test('a project gets the change that a review of its plan requests, and is done after its steps and its trial', async () => {
  await using whoosh = await startWhoosh({ inOneProcess: true, env: SCRIPTED_AGENT });
  const project = await ScriptedProject.create(whoosh, 'revised');
  await project.open({ criteria: { C1: CRITERIA.C1 }, steps: [A] });
  const plan = (await project.inStage('plan_in_review')).plan!.number;
  expect(await project.turns()).toHaveLength(6);
  const first = await project.pull(plan);
  expect(first.body).toContain('A shell is installed.');

  await project.setScript({ criteria: CRITERIA, steps: [A, { ...B, depends_on: ['a'] }] });
  const review = { event: 'REQUEST_CHANGES', body: 'Please also write the file b.txt.' };
  await project.repository.api('POST', `/pulls/${plan}/reviews`, review);
  await project.said(plan, /The plan follows it now/);
  expect((await project.turns())[6]?.prompt).toContain(review.body);
  expect((await project.pull(plan)).head.sha).not.toBe(first.head.sha);

  await project.mergePlan();
  const done = await project.mergeStepsUntil('done', ({ stage }) => stage === 'done');
  expect(criteriaOf(done)).toEqual({ C1: 'passed', C2: 'passed' });
  expect(await project.fileOnMain('.whoosh.yaml')).toContain('test ! -e broken');
  const ofSecond = (await project.turns()).filter(({ title }) => title === 'Build b');
  expect(ofSecond.map(({ kind }) => kind)).toEqual(['executor', 'reviewer']);
  for (const { prompt } of ofSecond)
    for (const text of ['Each step writes its own file.', 'The product does C2.', 'Build a'])
      expect(prompt).toContain(text);
  expect((await project.said(project.issue, /brief_done/)).at(-1)).toContain('C2.sh');
}, 900_000);
