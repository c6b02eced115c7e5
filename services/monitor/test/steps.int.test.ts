import { work } from '@whoosh/contracts';
import { ON_GITEA, until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { REPO } from './running-monitor.ts';
import { MAKE_DUE, mergePlan, PLAN_FILE, planText } from './running-steps.ts';
import { openWorkEnvironment } from './running-work.ts';

test('steps run as a graph in a milestone, a skipped one never counts as done, and agents learn of the others', async () => {
  await using on = await openWorkEnvironment(ON_GITEA);
  const { bus, dev, proxy, sql } = on.environment;
  // The responses to the milestone and to the first issue are lost.
  const lost = { method: 'POST', status: 500, takesEffect: true, times: 1 };
  const project = await mergePlan(on, { [PLAN_FILE]: planText(['a', 'b', 'c:a', 'd:b,c']) }, () =>
    proxy.setFaults({ ...lost, path: `/repos/${REPO}/issues` }, { ...lost, path: '*/milestones' }),
  );
  await until(async () => (await sql.query(`${MAKE_DUE} where failures > 0`)).rowCount === 1);
  await project.untilSteps({ a: 'in_work', b: 'in_work', c: 'waiting', d: 'waiting' });
  expect((await dev.issues(REPO)).map(({ title }) => title).slice(1)).toEqual([
    'Step a',
    'Step b',
    'Step c',
    'Step d',
  ]);
  expect(await on.as('dev', 'GET', '/milestones')).toMatchObject([{ title: 'Links (#1)', open_issues: 4 }]);
  expect((await project.issue('a')).body).toMatch(/^Write a.txt.[^]*A link can be added[^]*plan for #1/);
  expect(await on.as('dev', 'GET', '/issues/6/dependencies')).toMatchObject([{}, {}]);
  const firstEvent = on.environment.events.find(({ data }) => (data as { number?: number }).number === 3);
  expect(firstEvent?.data).toMatchObject({ revision: 1, step: { brief_id: project.id, step: 1 } });

  await expect(project.close('c')).rejects.toThrow('412');
  await on.as('dev', 'DELETE', '/issues/5/dependencies', { owner: 'acme', repo: 'orders', index: 3 });
  await project.close('c');
  await project.submit('b', { outcome: 'no_change', summary: 'It exists.' });
  await project.untilSteps({ b: 'unchanged', c: 'skipped', d: 'waiting' });
  expect((await project.issue('b')).state).toBe('closed');
  const pull = await project.build('a');
  await until(async () => (await project.brief()).needs.some((need) => need.includes(`#${pull} for #3`)));
  expect((await project.brief()).steps[3]).toMatchObject({ reason: 'It waits for #3.', depends_on: [2, 3] });
  await dev.merge(REPO, pull);
  await project.untilSteps({ a: 'merged', d: 'in_work' });

  const given = await bus.call(work.getWork, { id: (await project.task('d')).id });
  expect(given).toMatchObject({ title: 'Step d', base_branch: 'main', request: { by: null } });
  expect(given.project).toMatchObject({
    brief: { number: 1, body: 'Shorten links.' },
    decisions: 'Use SQLite.',
    folder: 'docs/kickoff/1-links',
    steps: [
      { status: 'merged', summary: 'Adds a.txt.' },
      { status: 'unchanged', summary: 'It exists.' },
      { status: 'skipped' },
    ],
  });
  await on.as('dev', 'PATCH', '/issues/5', { state: 'open' });
  await project.untilSteps({ c: 'in_work' });
});
