import { afterEach, beforeEach, expect, test } from 'vitest';
import { type proof, usage } from '@whoosh/contracts';
import { sha256Hex } from '@whoosh/stdx';
import { until } from '@whoosh/testkit';
import { REPO, untilInGitea } from './running-monitor.ts';
import { openWorkEnvironment, type WorkEnvironment } from './running-work.ts';

const PROVEN: proof.Proof = {
  verdict: 'proven',
  kind: 'fix',
  is_kind_claimed: true,
  tests: ['retries'],
  weakened: [],
};
const CHECK = { name: 'test', exit_code: 0, output: '' };
const GOOD = { has_checks: true, checks: [{ ...CHECK, status: 'passed' as const }], proof: PROVEN };
const RED = { ...GOOD, checks: [{ ...CHECK, status: 'failed' as const }] };
const REQUEST = `/repos/${REPO}/pulls/2/requested_reviewers`;

let on: WorkEnvironment;
beforeEach(async () => {
  on = await openWorkEnvironment();
  await on.newTask();
});
afterEach(async () => {
  await on[Symbol.asyncDispose]();
});

const pull = async () => (await on.pulls())[0]!;
/** Waits until the comment on the issue has this state. It is written last. */
async function untilSaid(state: string) {
  const has = (body: string) => body.startsWith(`**Pull request #2** ${state}`);
  await untilInGitea(async () => (await on.comments(1)).some(has), { describe: state });
  return pull();
}
async function statuses(commit: string) {
  const all = await on.as<{ id: number; context: string; status: string }[]>(
    'dev',
    'GET',
    `/statuses/${commit}?limit=50`,
  );
  const history = Object.groupBy(
    all.toSorted((a, b) => a.id - b.id),
    ({ context }) => context,
  );
  return ['checks', 'proof', 'review'].map((name) =>
    history[`whoosh/${name}`]?.map(({ status }) => status).join(' '),
  );
}
async function asked() {
  const entries = await on.as<{ type: string; assignee: { login: string } }[]>(
    'dev',
    'GET',
    '/issues/2/timeline',
  );
  return entries.filter(({ type }) => type === 'review_request').map(({ assignee }) => assignee.login);
}
/** Lets the monitor reconcile once more, from its beginning to its end. */
async function reconcile() {
  const { sql } = on.environment;
  const isPlanned = "select 1 from task_attempts where due_at > now() + interval '1 s'";
  await sql.query('update task_attempts set due_at = $1', [new Date()]);
  await until(async () => (await sql.query(isPlanned)).rowCount === 1, { describe: 'a reconciliation' });
}
const startedBy = (by: string) =>
  on.environment.sql.query('update task_attempts set request = $1', [
    { goal: 'change', gesture: 'label', by },
  ]);
/** Gitea answers "try again later" while it looks for conflicts. */
const merge = () =>
  untilInGitea(async () => {
    await on.as('dev', 'GET', '/pulls/2');
    const answer = await on.as('dev', 'POST', '/pulls/2/merge', { Do: 'merge' }).then(() => 'merged', String);
    return !answer.includes('try again later') && answer;
  });

test('stays a draft until the reviewer and all comments are done, and asks for a review after each round', async () => {
  const { bus, dev, proxy } = on.environment;
  const spent = { calls: 1, tokens: { input: 1, cache_read: 0, cache_write: 0, output: 1 }, cost_usd: 1 };
  bus.serve(usage.usageSummary, async () => ({ ...spent, items: [], budgets: [] }));
  const reviewing = { status: 'working', role: 'reviewer' } as const;
  const first = await on.commit('a');
  await on.submit({ ...GOOD, head: first }, { ...reviewing, round: 2 });
  expect(await untilSaid('is a draft while the reviewer reads it')).toMatchObject({ draft: true });

  const findings = [{ path: 'retry.txt', line: 1, blocking: true, text: 'It never stops.' }];
  const working = { status: 'working', role: 'executor', hasReviewer: true } as const;
  await on.review(
    { round: 2, head: first, outcome: 'changes_requested', findings },
    { ...working, round: 3 },
  );
  expect((await untilSaid('is a draft while the agent works')).body).toContain('**Changes needed**');
  expect(await statuses(first)).toEqual(['success', 'success', 'pending failure']);

  const head = await on.commit('b');
  const described = { title: 'Retry twice at most', description: 'Stops after two retries.' };
  await on.submit({ ...GOOD, ...described, round: 3, head }, { ...reviewing, round: 4 });
  await untilSaid('is a draft while the reviewer reads it');
  expect(await asked()).toEqual([]);
  spent.cost_usd = 1.5;
  await on.review({ round: 4, head });
  const ready = await untilSaid('is ready for review.');
  expect(ready).toMatchObject({ draft: false, title: described.title });
  expect(ready.body).toMatch(
    /^\| Commit \w+ \| Ready for review \|[^]*\| Cost \| \$1\.50 \|\n\nStops after two retries\./,
  );
  expect(await asked()).toEqual(['dev']);

  const writes = () =>
    ['PATCH /repos/*/pulls/*', 'POST /repos/*/statuses/*'].map((each) => proxy.count(each));
  const before = [writes(), await statuses(head)];
  await reconcile();
  expect([writes(), await statuses(head)]).toEqual(before);
  expect(writes()).not.toContain(0);

  await dev.review(REPO, 2, { event: 'COMMENT', body: '@whoosh why twice?' });
  expect(await untilSaid('is a draft while new feedback waits')).toMatchObject({ draft: true });
  // The status of the task is still that of the round before.
  await on.submit({ round: 5, outcome: 'no_change', is_answer: true, feedback: 1 }, false);
  await untilSaid('is a draft while the team decides');
  await on.team({ round: 5, hasReviewer: true, feedback: 1 });
  expect(await untilSaid('is ready for review.')).toMatchObject({ draft: false });
  expect(await asked()).toEqual(['dev', 'dev']);
});

test('a comment that only the last look finds keeps the draft, and a failed reviewer needs a person', async () => {
  const { dev, proxy } = on.environment;
  const head = await on.commit('a');
  await on.submit({ ...GOOD, head }, { status: 'working', role: 'reviewer', round: 2 });
  await untilSaid('is a draft while the reviewer reads it');
  // No poll tells the monitor of the comment.
  proxy.setFaults({ path: '/repos/issues/search', body: '[]' });
  await on.environment.untilPolled(2);
  await on.review({ round: 2, head }, false);
  await untilSaid('is a draft while the team decides');
  await reconcile();
  await dev.comment(REPO, 1, '@whoosh also log it');
  await on.team({ round: 2, role: 'reviewer' });
  await untilSaid('is a draft while new feedback waits');
  await on.submit({ ...GOOD, round: 3, head: await on.commit('b'), feedback: 1 }, false);
  await on.review({ round: 4, outcome: 'failed', feedback: 1 });
  expect(await untilSaid('is a draft, because the reviewer has failed.')).toMatchObject({ draft: true });
  expect(await asked()).toEqual([]);
});

test('a protection that requires the three statuses allows the merge exactly when they pass', async () => {
  const required = ['whoosh/checks', 'whoosh/proof', 'whoosh/review'];
  await on.environment.admin.protect(REPO, 'main', {
    enable_status_check: true,
    status_check_contexts: required,
  });
  const REFUSED = 'Not all required status checks successful';
  const unproven = await on.commit('a');
  await on.submit({ ...GOOD, head: unproven, proof: { ...PROVEN, verdict: 'passes_without' } });
  expect((await untilSaid('is ready for review.')).body).toContain('the tests also pass without the change');
  expect(await merge()).toContain(REFUSED);

  // A person's choice stays, and the statuses stay true.
  await on.submit({ ...RED, round: 2, head: await on.commit('b') });
  await untilSaid('is a draft, because `test` failed.');
  await on.as('dev', 'PATCH', '/pulls/2', { title: 'Add retry' });
  expect(await untilSaid('was marked as ready by a person, although `test` failed')).toMatchObject({
    draft: false,
  });
  expect(await merge()).toContain(REFUSED);

  const reviewing = { status: 'working', role: 'reviewer', round: 4 } as const;
  await on.submit({ ...GOOD, round: 3, head: await on.commit('c') }, reviewing);
  await untilSaid('is a draft while the reviewer reads it');
  await on.as('dev', 'PATCH', '/pulls/2', { title: 'Add retry' });
  await untilSaid('was marked as ready by a person, although the reviewer reads it');
  expect(await merge()).toContain(REFUSED);

  const review = { state: 'none', reason: 'the repository has `review: never`' } as const;
  await on.submit({ ...GOOD, round: 5, head: await on.commit('d') }, { review });
  expect((await untilSaid('is ready for review.')).body).toContain(
    '**No review:** the repository has `review: never`',
  );
  expect(await merge()).toBe('merged');
});

test('an edited title stays while the table changes, and with an edited text the table is one comment', async () => {
  await on.submit({ ...GOOD, head: await on.commit('a') });
  await untilSaid('is ready');
  await on.as('dev', 'PATCH', '/pulls/2', { title: 'My title' });
  const name = 'a | b \\| `c` <b>d</b> @dev';
  const odd = { ...PROVEN, tests: [name], weakened: [`${name} http://127.0.0.1/`], note: '$x$ </td>' };
  await on.submit({ ...RED, round: 2, title: 'Theirs', head: await on.commit('b'), proof: odd });
  expect(await untilSaid('is a draft, because')).toMatchObject({ title: 'WIP: My title' });
  const page = await (await fetch(`${on.environment.gitea.url}/${REPO}/pulls/2`)).text();
  const table = /<table>\s*<thead>[^]*?<\/table>/.exec(page)?.[0] ?? '';
  expect([table.match(/<tr/g)?.length, table.match(/<td/g)?.length]).toEqual([6, 10]);
  expect(table).toContain('a | b \\| `c` &lt;b&gt;d&lt;/b&gt; @dev</code>');
  expect(table).toContain('$x$ &lt;');
  expect(table).not.toMatch(/<b>|class="mention"/);

  await on.as('dev', 'PATCH', '/pulls/2', { body: 'As discussed.' });
  const tables = async () => (await on.comments(2)).filter((body) => body.startsWith('| Commit'));
  await untilInGitea(async () => (await tables())[0]?.includes('**Failed:** `test`'));
  await on.submit({ ...GOOD, round: 3, head: await on.commit('c') });
  expect(await untilSaid('is ready')).toMatchObject({ title: 'My title', body: 'As discussed.' });
  await untilInGitea(async () => (await tables())[0]?.includes('Ready for review'));
  expect(await tables()).toHaveLength(1);

  await on.as('dev', 'PATCH', '/pulls/2', { title: 'WIP: My title' });
  expect(await untilSaid('is a draft, because a person has marked it')).toMatchObject({ draft: true });
});

test('the person who started it is asked once, and else the author of the issue', async () => {
  const { admin, gitea, proxy } = on.environment;
  const maria = await gitea.createUser('maria');
  await admin.addCollaborator(REPO, 'maria', 'write');
  await gitea.createUser('former');
  await on.restart({});
  await startedBy('maria');
  // The monitor does not learn that its request has arrived, as after a crash.
  proxy.setFaults({ path: REQUEST, status: 500, takesEffect: true, times: 1 });
  const head = await on.commit('a');
  await on.submit({ ...GOOD, head });
  await untilSaid('is ready for review.\n');
  expect([await asked(), proxy.count('POST /repos/*/pulls/*/requested_reviewers')]).toEqual([['maria'], 2]);

  // A further request would take the approval back.
  await maria.review(REPO, 2, { event: 'APPROVED', body: 'Good.' });
  await on.submit({ round: 2, outcome: 'no_change' });
  await reconcile();
  expect(await asked()).toEqual(['maria']);

  await startedBy('former');
  await on.submit({ ...GOOD, round: 3, head: await on.commit('b') });
  await untilInGitea(async () => (await asked()).includes('dev'), { describe: 'the author is asked' });

  await admin.addCollaborator(REPO, 'dev', 'read');
  await on.restart({});
  await on.submit({ ...GOOD, round: 4, head: await on.commit('c') });
  await untilSaid(
    'is ready for review. Nobody was asked for the review, because WHOOSH finds no write access for `former`.',
  );
  await startedBy('whoosh');
  await on.submit({ ...GOOD, round: 5, head: await on.commit('d') });
  await untilSaid(
    'is ready for review. Nobody was asked for the review, because WHOOSH has opened it with the token of `whoosh`.',
  );
  expect(await asked()).toEqual(['maria', 'dev']);
});

test.each([
  { title: 'Add retry', isDraft: true, reviewers: ['dev'] },
  { title: 'My title', isDraft: false, reviewers: [] },
])('a pull request of the last release goes on: %j', async ({ title, isDraft, reviewers }) => {
  const { gitea, sql } = on.environment;
  const head = await on.commit('a');
  const body = 'Retries twice.\n\ncloses #1';
  const opened = {
    base: 'main',
    head: 'whoosh/1-add-retry',
    title: `${isDraft ? 'WIP: ' : ''}${title}`,
    body,
  };
  await gitea.as('whoosh').createPull(REPO, opened);
  await sql.query(
    `insert into task_results (id, task_id, attempt, round, outcome, head, agent, summary, notices, checks, has_checks, findings, answers, submitted_at, published_at)
     select gen_random_uuid(), id, 1, 1, 'done', $1, 'claude', 'Retries twice.', '[]', '[]', false, '[]', '[]', now(), now() from tasks where number = 1`,
    [head],
  );
  await sql.query("update tasks set status = 'in_review' where number = 1");
  await sql.query('update task_attempts set pull_request_sha256 = $1, due_at = $2', [
    sha256Hex(JSON.stringify(['Add retry', body])),
    new Date(),
  ]);
  const ready = await untilSaid('is ready for review.');
  expect(ready).toMatchObject({ title, draft: false, body: expect.stringMatching(/^\| Commit/) as string });
  expect(await asked()).toEqual(reviewers);
});
