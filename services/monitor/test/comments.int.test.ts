import { randomUUID } from 'node:crypto';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { openTestDatabase } from '@whoosh/outbox/testing';
import { ON_GITEA, until } from '@whoosh/testkit';
import * as commentStore from '../src/tasks/comments/store.ts';
import { INSTALLATION } from './monitor-options.ts';
import { openIntakeEnvironment, type IntakeEnvironment, REPO, untilInForge } from './running-monitor.ts';

const ISSUES = `/repos/${REPO}/issues`;
const CREATE = 'POST /repos/*/issues/*/comments';
/** A brief without its title: the monitor writes one comment about it. */
const BRIEF = { title: 'Kickoff', labels: ['chorus-entrypoint'] };

let environment: IntakeEnvironment;
let monitor: AsyncDisposable;
beforeEach(async ({ task }) => {
  environment = await openIntakeEnvironment(task);
  monitor = await environment.startMonitor();
  await environment.addRepository();
});
afterEach(async () => {
  await monitor[Symbol.asyncDispose]();
  await environment[Symbol.asyncDispose]();
});

const comments = async (number: number, author = 'whoosh') =>
  (await environment.dev.comments(REPO, number)).filter(({ user }) => user.login === author);
const hasOneComment = async (number: number) => (await comments(number)).length === 1;
const rows = async () =>
  (
    await environment.sql.query<{ number: number; failures: number; last_error: string | null }>(
      'select number, failures, last_error from issue_comments join tasks on tasks.id = task_id order by number',
    )
  ).rows;
/** As after the delay: every comment may be tried again. */
const endDelays = () => environment.sql.query('update issue_comments set retry_at = now()');

test('comments that cannot be posted never block those of other issues, and are posted in the end', async () => {
  const call = 'issues.createComment';
  const failing = [1, 2, 3, 4].map((of) => ({ call, of, message: `No comment on #${of}.` }) as const);
  environment.calls.setFaults(...failing, { call, of: 5, kind: 'forbidden' });
  for (let number = 1; number <= 6; number += 1) await environment.dev.createIssue(REPO, BRIEF);
  await untilInForge(() => hasOneComment(6), {
    timeoutMs: 30_000,
    describe: 'the comment of the last issue',
  });
  await until(async () => (await rows()).filter(({ failures }) => failures > 0).length === 5, {
    timeoutMs: 30_000,
    describe: 'five failures with their reason',
  });
  expect((await rows())[0]?.last_error).toContain('No comment on #1.');
  environment.calls.setFaults();
  await endDelays();
  for (const number of [1, 2, 3, 4, 5])
    await untilInForge(() => hasOneComment(number), { describe: `the comment of #${number}` });
});

test('a rejected token makes comments wait, and counts against none of them', ON_GITEA, async () => {
  environment.proxy.setFaults({ path: '/user', status: 401 }, { path: `${ISSUES}/1/comments`, status: 401 });
  await environment.dev.createIssue(REPO, BRIEF);
  const refused = () => environment.proxy.count('GET /user');
  await until(async () => (await rows()).length === 1 && refused() > 1, { describe: 'several attempts' });
  expect(await rows()).toMatchObject([{ failures: 0, last_error: null }]);
  environment.proxy.setFaults();
  await untilInForge(() => hasOneComment(1), { describe: 'the comment' });
});

test('a database that is too slow makes comments wait, and counts against none of them', async () => {
  await environment.sql.query(`
    create function time_out() returns trigger language plpgsql as
      $$ begin raise exception 'canceling statement due to statement timeout' using errcode = '57014'; end $$;
    create trigger slow before update on issue_comments for each row
      when (new.posted_sha256 is distinct from old.posted_sha256) execute function time_out()`);
  await environment.dev.createIssue(REPO, BRIEF);
  const attempts = () => environment.calls.count('issues.listComments');
  await until(() => attempts() === 1, { describe: 'the first attempt' });
  // Its comment starts the next round.
  await environment.dev.createIssue(REPO, BRIEF);
  await until(() => attempts() > 1, { describe: 'the second attempt' });
  expect((await rows()).filter(({ failures }) => failures > 0)).toEqual([]);
  await environment.sql.query('drop trigger slow on issue_comments');
  await untilInForge(() => hasOneComment(2), { describe: 'the comment of the second issue' });
  expect(await comments(1)).toHaveLength(1);
});

test('a comment whose response was lost is found by its marker, and not posted twice', ON_GITEA, async () => {
  const fault = { path: `${ISSUES}/1/comments`, method: 'POST', status: 502, takesEffect: true, times: 1 };
  environment.proxy.setFaults(fault);
  await environment.dev.createIssue(REPO, BRIEF);
  await until(async () => (await rows())[0]?.failures === 1, { describe: 'the failure' });
  await endDelays();
  await until(async () => (await rows())[0]?.failures === 0, { describe: 'the comment is found' });
  expect([(await comments(1)).length, environment.proxy.count(CREATE)]).toEqual([1, 1]);
});

test('finds its comment after a restore of a database that is older than the task', async () => {
  const { number } = await environment.dev.createIssue(REPO, BRIEF);
  const isPosted = async () =>
    (await environment.sql.query('select from issue_comments where gitea_comment_id is not null'))
      .rowCount === 1;
  await until(isPosted, { describe: 'the comment is posted' });
  await monitor[Symbol.asyncDispose]();
  await environment.sql.query('truncate tasks cascade');
  monitor = await environment.startMonitor();
  await environment.admin.editIssue(REPO, number, { body: 'Read it again.' });
  await until(isPosted, { describe: 'the new task knows the comment' });
  expect([(await comments(number)).length, environment.calls.count('issues.createComment')]).toEqual([1, 1]);
});

test("leaves a comment of somebody else alone, even with the monitor's marker", async () => {
  environment.calls.setFaults({ call: 'issues.createComment' });
  await environment.dev.createIssue(REPO, BRIEF);
  await until(async () => (await rows())[0]?.failures === 1, { describe: 'the failure' });
  const body = `Mine. <!-- whoosh:${INSTALLATION}:1:title_missing -->`;
  await environment.dev.comment(REPO, 1, body);
  environment.calls.setFaults();
  await endDelays();
  await untilInForge(() => hasOneComment(1), { describe: "the monitor's own comment" });
  expect((await comments(1, 'dev')).map((comment) => comment.body)).toEqual([body]);
});

test('finds unposted comments by their index among 20,000 posted ones, and deletes old ones', async () => {
  const task = randomUUID();
  await environment.sql.query(
    `insert into tasks (id, source_type, external_id, number, repository, title, body_sha256, kind, issue_state, status, content_revision, created_at, updated_at)
     values ($1, 'gitea', 'x', 1, 'a/b', 't', '', 'other', 'open', 'open', '', now(), now())`,
    [task],
  );
  await environment.sql.query(
    `insert into issue_comments (task_id, attempt, milestone, body, body_sha256, posted_sha256, created_at, updated_at)
     select $1, n, 'm', '', 'same', 'same', now(), now() from generate_series(1, 20000) n`,
    [task],
  );
  await environment.sql.query('analyze issue_comments');
  const db = openTestDatabase(environment.databaseUrl, 'monitor');
  const plan = await commentStore.unpostedQuery(db, Date.now(), 20).explain('text');
  await environment.sql.query(
    "update issue_comments set updated_at = now() - interval '1 d' where attempt > 5",
  );
  await commentStore.deleteOlder(db, Date.now() - 3_600_000);
  await db.destroy();
  expect((await environment.sql.query('select 1 from issue_comments')).rowCount).toBe(5);
  expect(JSON.stringify(plan)).toContain('idx_issue_comments_unposted');
  expect(JSON.stringify(plan)).not.toContain('Seq Scan on issue_comments');
});
