/** One act of a person gets one answer, and work that nobody waits for is silent. */
import { afterEach, beforeEach, expect, test } from 'vitest';
import { agents } from '@whoosh/contracts';
import { agentView } from '@whoosh/contracts/testing';
import { ON_GITEA, until } from '@whoosh/testkit';
import { STEP_INTERVAL_MS } from '../src/conversation/show-steps.ts';
import { REPO, untilInForge } from './running-monitor.ts';
import { openWorkEnvironment, type WorkEnvironment } from './running-work.ts';
import { GOOD, reconcile, RED, untilSaid } from './watch-pull-request.ts';

const REVIEWING = { status: 'working', role: 'reviewer' } as const;
const FIXED = [{ feedback: 1, answer: 'fixed' as const, text: 'Renamed.' }];

let on: WorkEnvironment;
beforeEach(async ({ task }) => {
  on = await openWorkEnvironment(task);
  await on.newTask();
});
afterEach(() => on[Symbol.asyncDispose]());

async function reviews() {
  const { ownForge, giteaId } = on.environment;
  return (await ownForge.repository(giteaId).pulls.listReviews(2)).filter(
    ({ author }) => author?.login === 'whoosh',
  );
}

const beginRound = () => on.team({ round: 3, status: 'working', hasReviewer: true, feedback: 1 });

/** Up to the beginning of the round that a comment on a line has started. */
async function commentOnReadyPull(begin = beginRound): Promise<void> {
  const head = await on.commit('one\n');
  await on.submit({ ...GOOD, head }, { ...REVIEWING, round: 2 });
  await on.review({ round: 2, head, summary: 'It stops after two retries.' });
  expect((await untilSaid(on, 'is ready')).body).toContain('It stops after two retries.');
  expect([await reviews(), await on.comments(2)]).toEqual([[], []]);
  const comments = [{ path: 'retry.txt', new_position: 1, body: 'Rename this.' }];
  await on.dev.review(REPO, 2, { event: 'COMMENT', comments });
  await untilSaid(on, 'is not ready while new feedback waits');
  await begin();
}

/** What WHOOSH has put into the timeline of the pull request after the person's review. */
async function eventsSinceComment(): Promise<string[]> {
  await reconcile(on);
  const all = await on.as<{ type: string; user: { login: string } }[]>('dev', 'GET', '/issues/2/timeline');
  const start = all.findIndex(({ type, user }) => type === 'review' && user.login === 'dev');
  expect(start).toBeGreaterThan(0);
  const counted = ['comment', 'review', 'change_title', 'review_request'];
  return all.slice(start + 1).flatMap(({ type }) => (counted.includes(type) ? type : []));
}

test.for([
  ['no finding', []],
  ['a remark', [{ path: 'retry.txt', line: 1, blocking: false, text: 'Shorter?' }]],
] as const)(
  'a comment on a line gets one review, when the reviewer has %s',
  ON_GITEA,
  async ([, findings]) => {
    await commentOnReadyPull();
    const head = await on.commit('two\n');
    const result = { ...GOOD, round: 3, head, feedback: 1, answers: FIXED, summary: 'Has a new name.' };
    await on.submit(result, { ...REVIEWING, round: 4 });
    expect((await untilSaid(on, 'is not ready while it waits for the reviewer')).body).toContain('Not ready');
    await until(async () => (await on.task()).pull_request?.state === 'draft');
    expect(await eventsSinceComment()).toEqual([]);
    await on.review({ round: 4, head, feedback: 1, findings: [...findings] });
    await untilSaid(on, 'is ready');
    expect(await eventsSinceComment()).toEqual(['review']);
    expect(await reviews()).toMatchObject([
      {
        body: expect.stringMatching(/^Has a new name.*Ready for review/s),
        lineComments: 1 + findings.length,
      },
    ]);
    expect(await on.comments(1)).toHaveLength(1);
  },
);

test('a question on a line gets one review', ON_GITEA, async () => {
  await commentOnReadyPull();
  const answers = [{ feedback: 1, answer: 'declined' as const, text: 'The API has this name.' }];
  await on.submit(
    { round: 3, outcome: 'no_change', is_answer: true, feedback: 1, answers },
    { hasReviewer: true },
  );
  await untilSaid(on, 'is ready');
  expect(await eventsSinceComment()).toEqual(['review']);
});

test('a round that breaks a check makes a draft, and its one answer says so', async () => {
  await commentOnReadyPull();
  await on.submit({ ...RED, round: 3, head: await on.commit('two\n'), feedback: 1, answers: FIXED });
  await untilSaid(on, 'is a draft, because');
  await reconcile(on);
  expect(await reviews()).toMatchObject([
    { body: expect.stringContaining('**Not ready**, because `test` failed.') },
  ]);
  expect([(await on.comments(1)).length, await on.comments(2)]).toEqual([1, []]);
});

test('an answer that waits for the reviewer still arrives after a merge', async () => {
  await commentOnReadyPull();
  const head = await on.commit('two\n');
  await on.submit({ ...GOOD, round: 3, head, feedback: 1, answers: FIXED }, { ...REVIEWING, round: 4 });
  await untilSaid(on, 'is not ready while it waits for the reviewer');
  await on.dev.merge(REPO, 2);
  await untilInForge(async () => (await reviews()).length === 1, { describe: 'the answer' });
});

test("a commit of a round that begins while Gitea is slow does not count as a person's push", async () => {
  const { calls, sql, clock } = on.environment;
  let head = '';
  await commentOnReadyPull(async () => {
    await reconcile(on);
    using _held = calls.hold('pulls.find');
    const before = calls.count('pulls.find');
    await sql.query('update task_attempts set due_at = $1', [new Date(clock.now())]);
    await until(() => calls.count('pulls.find') > before, { describe: 'a reconciliation that waits' });
    await beginRound();
    head = await on.commit('two\n');
  });
  await reconcile(on);
  expect((await sql.query('select commit from later_heads')).rows).toEqual([]);
  await on.submit({ ...GOOD, round: 3, head, feedback: 1, answers: FIXED }, { ...REVIEWING, round: 4 });
  expect((await untilSaid(on, 'is not ready while it waits for the reviewer')).draft).toBe(false);
});

test('the status comment names the present step, and no longer after a stop', async () => {
  const { bus, clock } = on.environment;
  const { id } = await on.task();
  const claim = {
    beat_index: 1,
    state: 'planning',
    task_id: id,
    beats_left: null,
    due_beat: null,
    progress: null,
  } as const;
  let step: agents.LastClaim['step'] = 'installing';
  const readAt: number[] = [];
  bus.serve(agents.listAgents, async () => {
    readAt.push(clock.now());
    const items = [agentView({ last_claim: { ...claim, step, at: new Date().toISOString() } })];
    return { items, next_cursor: null, discovered_count: 1 };
  });
  const untilComment = async (text: RegExp) => {
    clock.advance(STEP_INTERVAL_MS);
    await untilInForge(async () => text.test((await on.comments(1))[0] ?? ''), { describe: String(text) });
  };
  await on.team({ round: 1, status: 'working' });
  await untilComment(/works on this issue\.\*\*\n\nPresent step: installing\.\n\n<!--/);
  step = 'checks';
  await untilComment(/works on this issue\.\*\*\n\nPresent step: running the checks\.\n\n<!--/);
  expect(readAt[1]! - readAt[0]!).toBeGreaterThanOrEqual(STEP_INTERVAL_MS);
  expect(await on.comments(1)).toHaveLength(1);
  await on.dev.editIssue(REPO, 1, { state: 'closed' });
  await until(async () => (await on.task()).status === 'cancelled');
  await on.team({ round: 1, status: 'cancelled' });
  await untilComment(/has worked on this issue\.\*\*\n\n<!--/);
});
