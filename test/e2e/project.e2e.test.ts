/** A brief ends as a verified project. A script takes the place of the model. */
import { expect, test } from 'vitest';
import { shareWhoosh } from '../main-workflow/shared-whoosh.ts';
import { criteriaOf, FOR_PROJECTS, ScriptedProject } from '../projects/scripted-project.ts';
import { A, B, CRITERIA } from '../projects/two-steps.ts';

test.concurrent('a project gets the change that a review of its plan requests, and is done after its steps and its trial', async () => {
  await using whoosh = await shareWhoosh(FOR_PROJECTS);
  const project = await ScriptedProject.create(whoosh, 'revised');
  await project.open({ criteria: { C1: CRITERIA.C1 }, steps: [A], objects: true });
  const plan = (await project.inStage('plan_in_review')).plan!.number;
  let counted = 0;
  const newTurns = async () => {
    const kinds = (await project.turns()).slice(counted).map(({ kind }) => kind);
    counted += kinds.length;
    return kinds;
  };
  const withObjection = await newTurns();
  expect(withObjection).toHaveLength(9);
  expect(withObjection).toContain('eng-lead/revise');
  const first = await project.pull(plan);
  expect(first.body).toContain('A shell is installed.');

  await project.say(plan, 'Why a shell?');
  await project.said(plan, /left the plan unchanged[^]*The script says so/);
  expect(await newTurns()).toEqual(['eng-lead/propose']);
  expect((await project.pull(plan)).head.sha).toBe(first.head.sha);

  const revised = { criteria: CRITERIA, steps: [A, { ...B, depends_on: ['a'] }] };
  await project.setScript(revised);
  const review = { event: 'REQUEST_CHANGES', body: 'Add a step that writes the file b.txt.' };
  await project.repository.api('POST', `/pulls/${plan}/reviews`, review);
  await project.said(plan, /The plan follows it now/);
  expect((await project.turns())[counted]?.prompt).toContain(review.body);
  // The eng-lead passes the point on, and the new criterion gives the other authors a turn.
  const revisers = ['product-manager', 'eng-lead', 'qa-lead'].map((role) => `${role}/revise`);
  expect(await newTurns()).toEqual(['eng-lead/propose', ...revisers, 'eng-lead/vote']);
  const reviews = await project.said(project.issue, /Read it again/);
  expect(reviews.filter((body) => body.includes('need_plan_review_'))).toHaveLength(1);
  expect(await project.said(plan, /plan_answers_3/)).toHaveLength(2);
  expect((await project.pull(plan)).head.sha).not.toBe(first.head.sha);

  // No word of this comment names the manifest, so the eng-lead gets it first.
  await project.setScript({ ...revised, assumption: 'It runs in dash.' });
  await project.say(plan, 'We have only dash.');
  await project.said(plan, /plan_answers_4/);
  await project.inStage('plan_in_review');
  expect(await newTurns()).toEqual(['eng-lead/propose', 'product-manager/revise']);
  expect((await project.pull(plan)).body).toContain('It runs in dash.');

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

test.concurrent('two steps and a request for changes need four acts of a person, and few comments', async () => {
  await using whoosh = await shareWhoosh(FOR_PROJECTS);
  const project = await ScriptedProject.create(whoosh, 'quiet');
  const migrates = { ...A, sh: `${A.sh}; mkdir -p migrations; echo 'create table a ();' > migrations/1.sql` };
  await project.open(
    { criteria: CRITERIA, steps: [migrates, { ...B, depends_on: ['a'] }] },
    { hasProjectBranch: true },
  );
  await project.mergePlan();
  const { number } = (await project.when('a result', ({ result }) => result?.state === 'open')).result!;
  const body = 'Add c.txt\n\n```sh\necho c > c.txt\n```';
  await project.repository.api('POST', `/pulls/${number}/reviews`, { event: 'REQUEST_CHANGES', body });
  await project.said(number, /\*\*Changed\*\* in #\d+/);
  await project.when(
    'the corrected result',
    ({ result, stage }) => result?.state === 'open' && stage === 'needs_you',
  );
  expect((await project.pull(number)).body).toMatch(/Warnings of the steps[^]*`migrations\/1.sql`/);
  await project.merge(number);
  await project.said(project.issue, /brief_done/);

  const comments = await project.allComments();
  // A failure lists them all.
  expect(comments.length > 9 ? comments : []).toEqual([]);
  const branches = await project.repository.api<{ name: string }[]>('GET', '/branches');
  expect(branches.map(({ name }) => name).filter((name) => !/kickoff|brief_/.test(name))).toEqual(['main']);
}, 900_000);
