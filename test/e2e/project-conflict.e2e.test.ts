/** A brief whose steps conflict. A script takes the place of the model. */
import { expect, test } from 'vitest';
import { startWhoosh } from '../main-workflow/running-whoosh.ts';
import { SCRIPTED_AGENT, ScriptedProject } from '../projects/scripted-project.ts';
import { A, B } from '../projects/two-steps.ts';
import { WITHOUT_REVIEWER } from '../main-workflow/user-repository.ts';

test('a project resolves a conflict of parallel steps and closes a gap, with one amendment and five comments on its brief', async () => {
  await using whoosh = await startWhoosh({
    inOneProcess: true,
    env: { ...SCRIPTED_AGENT, ...WITHOUT_REVIEWER },
  });
  const project = await ScriptedProject.create(whoosh, 'parallel');
  // In the turn for the conflict, the same command removes the markers and keeps both lines.
  const add = (id: string) =>
    `${project.hold('both')}; { grep -x '[ab]' all.txt || true; echo ${id}; } | sort -u > new; mv new all.txt`;
  const script = {
    criteria: { C1: 'grep -qx a all.txt', C2: 'grep -qx b all.txt' },
    steps: [
      ...[A, B].map((step) => ({ ...step, sh: add(step.id) })),
      { id: 'c', depends_on: ['a'], criteria: [], sh: 'echo old > c.txt' },
    ],
    gap: { unless: 'test -e usage.txt', sh: 'echo usage > usage.txt' },
  };
  const councilTurns = async () =>
    (await project.turns()).map(({ kind }) => kind).filter((kind) => kind.includes('/'));
  await project.open(script, { hasProjectBranch: true });
  await project.mergePlan();
  expect(await councilTurns()).toHaveLength(6);
  await project.when(
    'both are in work',
    ({ steps }) => steps.filter(({ status }) => status === 'in_work').length === 2,
  );
  await project.setScript({
    ...script,
    steps: script.steps.with(2, { ...script.steps[2]!, sh: 'echo new > c.txt' }),
  });
  await project.say(project.issue, '@whoosh let the third step write "new"');
  const { amendment, proposed } = await project.when(
    'an amendment',
    (brief) => brief.amendment?.state === 'open',
  );
  expect((await councilTurns()).slice(6)).toEqual(['eng-lead/propose', 'qa-lead/critique']);
  expect(proposed?.changes).toEqual(['**Changed step** Build c (its description)']);
  await project.merge(amendment!.number);
  await project.when('the amendment is merged', (brief) => brief.amendment === null);
  await project.release('both');

  const { result, steps, stage } = await project.when('a result', (brief) => brief.result?.state === 'open');
  expect(stage).toBe('needs_you');
  expect(steps.map(({ kind }) => kind)).toEqual(['planned', 'planned', 'planned', 'trial', 'gap', 'trial']);
  expect((await project.turns()).some(({ prompt }) => /conflict[^]*all\.txt/i.test(prompt))).toBe(true);
  await expect(project.fileOnMain('all.txt')).rejects.toThrow('all.txt');
  await project.merge(result!.number);
  await project.inStage('done');
  expect(await project.fileOnMain('all.txt')).toBe('a\nb');
  expect(await project.fileOnMain('c.txt')).toBe('new');
  expect((await project.said(project.issue, /brief_done/)).length).toBeLessThanOrEqual(5);
  // Gitea's list does not say who has merged.
  const pulls = await Promise.all((await project.pulls()).map(({ number }) => project.pull(number)));
  const mergers = pulls.map(({ base, merged_by: by }) => `${base.ref === 'main'} ${by?.login}`);
  expect(mergers.toSorted()).toEqual([
    'false dev',
    ...Array(4).fill('false operator'),
    'true dev',
    'true dev',
  ]);
}, 900_000);
