import { afterEach, beforeEach, expect, test } from 'vitest';
import { sha256Hex } from '@whoosh/stdx';
import { ON_GITEA, until } from '@whoosh/testkit';
import { REPO, untilInForge } from './running-monitor.ts';
import { BRANCH, openWorkEnvironment, type WorkEnvironment } from './running-work.ts';
import {
  asked,
  GOOD,
  merge,
  PROVEN,
  reconcile,
  RED,
  startedBy,
  statuses,
  untilSaid,
} from './watch-pull-request.ts';

let on: WorkEnvironment;
beforeEach(async ({ task }) => {
  on = await openWorkEnvironment(task);
  await on.newTask();
});
afterEach(async () => {
  await on[Symbol.asyncDispose]();
});

test('a comment that only the last look finds keeps the draft, and a failed reviewer needs a person', async () => {
  const { dev, calls } = on.environment;
  const head = await on.commit('a');
  await on.submit({ ...GOOD, head }, { status: 'working', role: 'reviewer', round: 2 });
  await untilSaid(on, 'is a draft while it waits for the reviewer');
  const polls = calls.count('searchIssues');
  // No poll tells the monitor of the comment.
  calls.setFaults({ call: 'searchIssues', kind: 'rate_limited' });
  await until(() => calls.count('searchIssues') > polls + 1);
  await on.review({ round: 2, head }, false);
  await untilSaid(on, 'is a draft while a review or another round may follow');
  await reconcile(on);
  await dev.comment(REPO, 1, '@whoosh also log it');
  await on.team({ round: 2, role: 'reviewer' });
  await untilSaid(on, 'is a draft while new feedback waits');
  await on.submit({ ...GOOD, round: 3, head: await on.commit('b'), feedback: 1 }, false);
  await on.review({ round: 4, outcome: 'failed', feedback: 1 });
  expect(await untilSaid(on, 'is a draft, because the reviewer has failed.')).toMatchObject({ draft: true });
  expect(await asked(on)).toEqual([]);
});

test(
  'a protection that requires the three statuses allows the merge exactly when they pass',
  ON_GITEA,
  async () => {
    const required = ['whoosh/checks', 'whoosh/proof', 'whoosh/review'];
    await on.environment.admin.protect(REPO, 'main', {
      enable_status_check: true,
      status_check_contexts: required,
    });
    const REFUSED = 'Not all required status checks successful';
    const unproven = await on.commit('a');
    await on.submit({ ...GOOD, head: unproven, proof: { ...PROVEN, verdict: 'passes_without' } });
    expect((await untilSaid(on, 'is ready for review, but the bug fix has no proof.')).body).toContain(
      'the tests also pass without the change',
    );
    expect(await merge(on)).toContain(REFUSED);

    // A person's choice stays, and the statuses stay true.
    await on.submit({ ...RED, round: 2, head: await on.commit('b') });
    await untilSaid(on, 'is a draft, because `test` failed.');
    await on.dev.editIssue(REPO, 2, { title: 'Add retry' });
    expect(await untilSaid(on, 'is marked as ready, although `test` failed')).toMatchObject({
      draft: false,
    });
    expect(await merge(on)).toContain(REFUSED);

    const reviewing = { status: 'working', role: 'reviewer', round: 4 } as const;
    await on.submit({ ...GOOD, round: 3, head: await on.commit('c') }, reviewing);
    await untilSaid(on, 'is a draft while it waits for the reviewer');
    await on.dev.editIssue(REPO, 2, { title: 'Add retry' });
    await untilSaid(on, 'is marked as ready, although it waits for the reviewer');
    expect(await merge(on)).toContain(REFUSED);

    const review = { state: 'none', reason: 'the repository has `review: never`' } as const;
    await on.submit({ ...GOOD, round: 5, head: await on.commit('d') }, { review });
    expect((await untilSaid(on, 'is ready for review.')).body).toContain(
      '**No review:** the repository has `review: never`',
    );
    expect(await merge(on)).toBe('merged');
  },
);

test(
  'an edited title stays while the table changes, and with an edited text the table is one comment',
  ON_GITEA,
  async () => {
    await on.submit({ ...GOOD, head: await on.commit('a') });
    await untilSaid(on, 'is ready');
    await on.dev.editIssue(REPO, 2, { title: 'My title' });
    const name = 'a | b \\| `c` <b>d</b> @dev';
    const odd = { ...PROVEN, tests: [name], weakened: [`${name} http://127.0.0.1/`], note: '$x$ </td>' };
    await on.submit({ ...RED, round: 2, title: 'Theirs', head: await on.commit('b'), proof: odd });
    expect(await untilSaid(on, 'is a draft, because')).toMatchObject({ title: 'WIP: My title' });
    const page = await (await fetch(`${on.environment.gitea.url}/${REPO}/pulls/2`)).text();
    const table = /<table>\s*<thead>[^]*?<\/table>/.exec(page)?.[0] ?? '';
    expect([table.match(/<tr/g)?.length, table.match(/<td/g)?.length]).toEqual([6, 10]);
    expect(table).toContain('a | b \\| `c` &lt;b&gt;d&lt;/b&gt; @dev</code>');
    expect(table).toContain('$x$ &lt;');
    expect(table).not.toMatch(/<b>|class="mention"/);

    await on.dev.editIssue(REPO, 2, { body: 'As discussed.' });
    const tables = async () => (await on.comments(2)).filter((body) => body.includes('| Commit'));
    await untilInForge(async () => (await tables())[0]?.includes('**Failed:** `test`'));
    await on.submit({ ...GOOD, round: 3, head: await on.commit('c') });
    expect(await untilSaid(on, 'is ready')).toMatchObject({ title: 'My title', body: 'As discussed.' });
    await untilInForge(async () => (await tables())[0]?.includes('Ready for review'));
    expect(await tables()).toHaveLength(1);

    await on.dev.editIssue(REPO, 2, { title: 'WIP: My title' });
    expect(await untilSaid(on, 'is a draft, because a person has marked it')).toMatchObject({ draft: true });
  },
);

test('the person who started it is asked once, and else the author of the issue', async () => {
  const { admin, forge, calls } = on.environment;
  const maria = await forge.createUser('maria');
  await admin.addCollaborator(REPO, 'maria', 'write');
  await forge.createUser('former');
  await on.restart({});
  await startedBy(on, 'maria');
  // The monitor does not learn that its request has arrived, as after a crash.
  calls.setFaults({ call: 'pulls.requestReview', takesEffect: true, times: 1 });
  const head = await on.commit('a');
  await on.submit({ ...GOOD, head });
  await untilSaid(on, 'is ready for review.\n');
  expect([await asked(on), calls.count('pulls.requestReview')]).toEqual([['maria'], 2]);

  // A further request would take the approval back.
  await maria.review(REPO, 2, { event: 'APPROVED', body: 'Good.' });
  await on.submit({ round: 2, outcome: 'no_change' });
  await reconcile(on);
  expect(await asked(on)).toEqual(['maria']);

  await startedBy(on, 'former');
  await on.submit({ ...GOOD, round: 3, head: await on.commit('b') });
  await untilInForge(async () => (await asked(on)).includes('dev'), { describe: 'the author is asked' });

  await admin.addCollaborator(REPO, 'dev', 'read');
  await on.restart({});
  await on.submit({ ...GOOD, round: 4, head: await on.commit('c') });
  await untilSaid(
    on,
    'is ready for review. Nobody was asked for the review, because WHOOSH finds no write access for `former`.',
  );
  await startedBy(on, 'whoosh');
  await on.submit({ ...GOOD, round: 5, head: await on.commit('d') });
  await untilSaid(
    on,
    'is ready for review. Nobody was asked for the review, because WHOOSH has opened it with the token of `whoosh`.',
  );
  expect(await asked(on)).toEqual(['maria', 'dev']);
});

test.each([
  { title: 'Add retry', isDraft: true, reviewers: ['dev'] },
  { title: 'My title', isDraft: false, reviewers: [] },
])('a pull request of the last release goes on: %j', async ({ title, isDraft, reviewers }) => {
  const { forge, sql } = on.environment;
  const head = await on.commit('a');
  const body = 'Retries twice.\n\ncloses #1';
  const opened = {
    base: 'main',
    head: BRANCH,
    title: `${isDraft ? 'WIP: ' : ''}${title}`,
    body,
  };
  // The new pull request can start a reconciliation at any moment.
  await sql.query('update task_attempts set pull_request_sha256 = $1', [
    sha256Hex(JSON.stringify(['Add retry', body])),
  ]);
  await forge.as('whoosh').createPull(REPO, opened);
  await sql.query(
    `insert into task_results (id, task_id, attempt, round, outcome, head, agent, summary, notices, checks, has_checks, findings, answers, submitted_at, published_at)
     select gen_random_uuid(), id, 1, 1, 'done', $1, 'claude', 'Retries twice.', '[]', '[]', false, '[]', '[]', now(), now() from tasks where number = 1`,
    [head],
  );
  await sql.query("update tasks set status = 'in_review' where number = 1");
  await sql.query('update task_attempts set due_at = $1', [new Date()]);
  const ready = await untilSaid(on, 'is ready for review.');
  expect(ready).toMatchObject({
    title,
    draft: false,
    body: expect.stringMatching(/^Retries twice\.\n\n.*Ready for review/) as string,
  });
  expect(await asked(on)).toEqual(reviewers);
});

test('the task names its pull request while statuses are refused, and an old event of the team changes nothing', async () => {
  const { calls, sql } = on.environment;
  calls.setFaults({ call: 'statuses.create', kind: 'forbidden' });
  const head = await on.commit('a');
  await on.submit({ ...GOOD, head });
  await until(async () => (await on.task()).pull_request?.state === 'draft', { describe: 'the draft' });
  calls.setFaults();
  await on.team({ round: 1, reason: 'the work is done' });
  await untilSaid(on, 'is ready for review.');
  // A reconciliation that has read the team before its event can still say that a review may follow.
  expect(await statuses(on, head)).toEqual([
    'success',
    'success',
    expect.stringMatching(/^(pending )?success$/),
  ]);

  // The task has not changed with revision 2, so only the stored state knows that revision 1 is old.
  await sql.query('update teams set revision = 0');
  const read = async () =>
    (await sql.query('select 1 from monitor_inbox where done_at is not null')).rowCount ?? 0;
  const before = await read();
  await on.team({ round: 2 });
  await until(async () => (await read()) > before, { describe: 'the event is read' });
  await reconcile(on);
  expect(await on.pulls()).toMatchObject([{ draft: false }]);
});
