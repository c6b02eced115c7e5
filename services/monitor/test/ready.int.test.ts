import { afterEach, beforeEach, expect, test } from 'vitest';
import { usage } from '@whoosh/contracts';
import { until } from '@whoosh/testkit';
import { REPO, untilInForge } from './running-monitor.ts';
import { BRANCH, openWorkEnvironment, type WorkEnvironment } from './running-work.ts';
import { asked, GOOD, reconcile, statuses, untilSaid } from './watch-pull-request.ts';

let on: WorkEnvironment;
beforeEach(async ({ task }) => {
  on = await openWorkEnvironment(task);
  await on.newTask();
});
afterEach(async () => {
  await on[Symbol.asyncDispose]();
});

test('stays a draft until the reviewer and all comments are done, and asks for a review once', async () => {
  const { bus, dev, calls } = on.environment;
  const spent = { calls: 1, tokens: { input: 1, cache_read: 0, cache_write: 0, output: 1 }, cost_usd: 1 };
  bus.serve(usage.usageSummary, async () => ({ ...spent, items: [], budgets: [] }));
  const reviewing = { status: 'working', role: 'reviewer' } as const;
  const first = await on.commit('a');
  await on.submit({ ...GOOD, head: first }, { ...reviewing, round: 2 });
  expect(await untilSaid(on, 'is a draft while it waits for the reviewer')).toMatchObject({ draft: true });

  const findings = [{ path: 'retry.txt', line: 1, blocking: true, text: 'It never stops.' }];
  const working = { status: 'working', role: 'executor', hasReviewer: true } as const;
  await on.review(
    { round: 2, head: first, outcome: 'changes_requested', findings },
    { ...working, round: 3 },
  );
  expect((await untilSaid(on, 'is a draft while it waits for the agent')).body).toContain(
    '**Changes needed**',
  );
  expect(await statuses(on, first)).toEqual(['success', 'success', 'pending failure']);

  const head = await on.commit('b');
  const described = { title: 'Retry twice at most', description: 'Stops after two retries.' };
  await on.submit({ ...GOOD, ...described, round: 3, head }, { ...reviewing, round: 4 });
  await untilSaid(on, 'is a draft while it waits for the reviewer');
  expect(await asked(on)).toEqual([]);
  spent.cost_usd = 1.5;
  await on.review({ round: 4, head });
  const ready = await untilSaid(on, 'is ready for review.');
  expect(ready).toMatchObject({ draft: false, title: described.title });
  expect(ready.body).toMatch(
    /^Stops after two retries\.\n\n✅ \*\*Ready for review\.[^]*\| Cost \| \$1\.50 \|/,
  );
  expect(await asked(on)).toEqual(['dev']);

  const writes = () => [calls.count('pulls.update'), calls.count('statuses.create')];
  const before = [writes(), await statuses(on, head)];
  await reconcile(on);
  expect([writes(), await statuses(on, head)]).toEqual(before);
  expect(writes()).not.toContain(0);

  await dev.review(REPO, 2, { event: 'COMMENT', body: '@whoosh why twice?' });
  expect(await untilSaid(on, 'is not ready while new feedback waits')).toMatchObject({ draft: false });
  // The status of the task is still that of the round before.
  await on.submit({ round: 5, outcome: 'no_change', is_answer: true, feedback: 1 }, false);
  await untilSaid(on, 'is not ready while a review or another round may follow');
  await on.team({ round: 5, hasReviewer: true, feedback: 1 });
  expect(await untilSaid(on, 'is ready for review.')).toMatchObject({ draft: false });
  expect(await asked(on)).toEqual(['dev']);
});

test('a change of a template offers screenshots, until the base has a preview', async () => {
  const dev = on.environment.forge.as('dev');
  await on.commit('a');
  const files = { 'templates/cart.html': '<p>Cart</p>' };
  await on.submit({ ...GOOD, head: await dev.commit(REPO, { branch: BRANCH, message: 'Show it', files }) });
  expect((await untilSaid(on, 'is ready')).body).toContain('`@whoosh setup screenshots`');
  await dev.commit(REPO, {
    branch: 'main',
    message: 'Set up',
    files: { '.whoosh.yaml': 'preview: {start: make serve}' },
  });
  await reconcile(on);
  await untilInForge(async () => !(await on.pulls())[0]!.body.includes('setup screenshots'));
});

test('says that a ready bug fix has no proof, and shows the answers to requested changes of the first round', async () => {
  await on.dev.comment(REPO, 1, '@whoosh also log each retry');
  await until(async () => (await on.task()).feedback === 1);
  const answers = [{ feedback: 1, answer: 'declined' as const, text: 'The log would be too long.' }];
  const proof = { ...GOOD.proof, verdict: 'no_test' as const, kind: 'fix' as const, tests: [] };
  await on.submit({ ...GOOD, head: await on.commit('a'), proof, answers, feedback: 1 });
  const ready = await untilSaid(on, 'is ready for review, but the bug fix has no proof.');
  expect(ready.body).toMatch(/Ready for review, but the bug fix has no proof\..*\n\n- ❌ Proof/);
  await untilInForge(async () => (await on.comments(2)).length > 0);
  expect(await on.comments(2)).toEqual([
    expect.stringMatching(/^- \*\*Not changed\*\* .*log each retry.*too long/),
  ]);
});
