import { expect, test } from 'vitest';
import { openIntakeEnvironment, REPO, untilInForge } from './running-monitor.ts';
import { RunningProject } from './running-project.ts';

test('a gap becomes a step, a trial without a report proves nothing, and its reopening leads to done', async () => {
  await using on = await openIntakeEnvironment();
  const project = new RunningProject(on);
  await using _monitor = await on.startMonitor();
  await project.openBrief();
  await project.mergePlan({ steps: { a: [] } });
  const buildAndMerge = async (id: string, file: string) => {
    const { number } = await project.build(id, { [file]: 'text' });
    await project.untilNeed(`#${number}`);
    await on.dev.merge(REPO, number);
  };
  const untilClosed = (number: number | null) =>
    untilInForge(async () => (await on.dev.issue(REPO, number!)).state === 'closed');
  await buildAndMerge('a', 'a.txt');

  const first = await project.tryProduct('trial:1', [
    { title: 'Add export', description: 'Ask @dev.', criteria: [] },
  ]);

  expect(first.goal).toBe('answer');
  expect(await project.untilComment(first.number!, '**Trial** by')).toMatch(
    /`A`: met\. Ran a\.[^]*Gap: Add export/,
  );
  await untilClosed(first.number);
  await buildAndMerge('gap:1:1', 'export.txt');
  const second = await project.tryProduct('trial:2', null);
  expect(await project.untilNeed(`reopen #${second.number}`)).toMatchObject({ stage: 'needs_you' });
  await untilClosed(second.number);

  await on.dev.editIssue(REPO, second.number!, { state: 'open' });
  await project.tryProduct('trial:2');

  const { steps } = await project.untilBrief((brief) => brief.stage === 'done' && brief);
  expect(steps.map(({ id }) => id)).toEqual(['a', 'trial:1', 'gap:1:1', 'trial:2']);
  expect(await project.untilComment(1, '**The project is done.**')).toMatch(/test -f a\.txt[^]*Ran a\./);
});

test('a skipped step is not built again, and the project is done only after a person has built it', async () => {
  await using on = await openIntakeEnvironment();
  const project = new RunningProject(on);
  await using _monitor = await on.startMonitor();
  await project.openBrief();
  await project.mergePlan({ steps: { a: [] } });
  const { number } = await project.untilStarted('a');

  await on.dev.editIssue(REPO, number!, { state: 'closed' });
  await project.tryProduct('trial:1', [{ title: 'Add a', description: 'It is missing.', criteria: [] }]);

  expect(await project.untilNeed(`reopen its issue: #${number}`)).toMatchObject({
    stage: 'needs_you',
    steps: [{ status: 'skipped' }, { kind: 'trial' }],
    criteria: [{ status: 'failed' }],
  });

  await project.pushToBase({ 'a.txt': 'by hand' });
  await project.tryProduct('trial:2');

  await project.untilBrief(({ stage }) => stage === 'done');
});
