/** A brief whose steps conflict. A script takes the place of the model. */
import { expect, test } from 'vitest';
import { shareWhoosh } from '../main-workflow/shared-whoosh.ts';
import { FOR_PROJECTS, ScriptedProject } from '../projects/scripted-project.ts';
import { A, B } from '../projects/two-steps.ts';

test('a project resolves a conflict of parallel steps and closes a gap, and its result takes a request for changes and a conflict', async () => {
  await using whoosh = await shareWhoosh(FOR_PROJECTS);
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
    report: { start: ['cat all.txt'], demo: ['cat c.txt'], remarks: ['It has no colours.'] },
    otherwise: 'grep -q theirs usage.txt; echo both > usage.txt',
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
  await correctResult(project, result!.number);
  expect(await councilTurns()).toHaveLength(8);
  await project.merge(result!.number);
  await project.inStage('done');
  expect(await project.fileOnMain('all.txt')).toBe('a\nb');
  expect(await project.fileOnMain('c.txt')).toBe('newer');
  expect(await project.fileOnMain('usage.txt')).toBe('both');
  expect((await project.said(project.issue, /brief_done/)).length).toBeLessThanOrEqual(6);
  // Gitea's list does not say who has merged.
  const pulls = await Promise.all((await project.pulls()).map(({ number }) => project.pull(number)));
  const mergers = pulls.map(({ base, merged_by: by }) => `${base.ref === 'main'} ${by?.login}`);
  expect(mergers.toSorted()).toEqual([
    'false dev',
    ...Array(6).fill('false operator'),
    'true dev',
    'true dev',
  ]);
}, 900_000);

async function correctResult(project: ScriptedProject, number: number): Promise<void> {
  const { repository } = project;
  expect((await project.pull(number)).body).toMatch(
    /^\*\*What was built[^]*\$ cat c.txt\nnew\n[^]*cat all.txt[^]*\| Checks[^]*no colours/,
  );
  expect((await project.pull(number)).body).toMatch(/Amendments of the plan[^]*Changed step\*\* Build c/);
  const before = (await project.turns()).length;
  // The first turn breaks an acceptance test.
  const sh =
    'if grep -q newer c.txt; then printf "a\\nb\\n" > all.txt; else echo newer > c.txt; echo a > all.txt; fi';
  await repository.api('POST', `/pulls/${number}/reviews`, {
    event: 'REQUEST_CHANGES',
    body: `Write "newer"\n\n\`\`\`sh\n${sh}\n\`\`\``,
  });
  await project.when('a draft', ({ result }) => result?.state === 'draft');
  // A squash would drop the merge that resolves the conflict.
  await repository.api('PATCH', '', { has_pull_requests: true, default_merge_style: 'squash' });
  await repository.sh('git pull -q origin main');
  await repository.push({ 'usage.txt': 'theirs\n', 'docs/kickoff/9-other/notes.md': 'Another plan.\n' });

  await project.said(number, /\*\*Changed\*\* in #\d+, for the feedback of `dev`/);
  await project.said(number, /\*\*Changed\*\* in #\d+, for the conflict with `main`/);
  await project.when('the corrected result', ({ result }) => result?.state === 'open');
  const turns = (await project.turns()).slice(before);
  expect(turns.map(({ kind }) => kind).join(' ')).toBe(
    'executor executor reviewer trial executor reviewer trial',
  );
  expect(turns[1]?.prompt).toContain('C2 passed before your change');
  expect(turns.at(-1)?.prompt).toMatch(
    /# Requested changes[^]*Write "newer"[^]*# Earlier remarks[^]*no colours/,
  );
  const { body, head } = await project.pull(number);
  expect(body).toContain('$ cat c.txt\nnewer\n');
  const { statuses } = await repository.api<{ statuses: { context: string; status: string }[] }>(
    'GET',
    `/commits/${head.sha}/status`,
  );
  expect(Object.fromEntries(statuses.map(({ context, status }) => [context, status]))).toEqual({
    'whoosh/checks': 'success',
    'whoosh/criteria': 'success',
    'whoosh/proof': expect.any(String),
    'whoosh/review': 'success',
  });
  const reviews = await repository.api<{ state: string }[]>('GET', `/pulls/${number}/reviews`);
  expect(reviews.at(-1)?.state).toBe('REQUEST_REVIEW');
}
