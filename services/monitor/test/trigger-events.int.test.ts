/** Each trigger event, found by the poll. */
import { afterEach, beforeEach, expect, test } from 'vitest';
import { teams } from '@whoosh/contracts';
import { ON_GITEA, type Person } from '@whoosh/testkit';
import { TriggerEvents } from './running-trigger-events.ts';
import { type IntakeEnvironment, openIntakeEnvironment, REPO } from './running-monitor.ts';

const LABEL = ['bzzz-task'];

let environment: IntakeEnvironment;
let monitor: AsyncDisposable;
let on: TriggerEvents;
let dev: Person;
let reader: Person;
let renovate: Person;
/** The commit of the branch `mine`. */
let head: string;

beforeEach(async ({ task }) => {
  environment = await openIntakeEnvironment(task);
  const { forge, admin } = environment;
  ({ dev } = environment);
  on = new TriggerEvents(environment);
  reader = await forge.createUser('reader');
  renovate = await forge.createUser('renovate');
  await forge.createUser('second');
  for (const login of ['renovate', 'second']) await admin.addCollaborator(REPO, login, 'write');
  head = await dev.commit(REPO, { branch: 'mine', files: { 'a.txt': 'a\n' } });
  monitor = await environment.startMonitor({ reviewer: 'second' });
  await environment.addRepository();
});
afterEach(async () => {
  await monitor[Symbol.asyncDispose]();
  await environment[Symbol.asyncDispose]();
});

test('on an issue, an assignment, a request, a question and the label each start work and get a reaction', async () => {
  const created = await on.issue({ assignees: ['whoosh'] });
  const inText = await on.issue({ body: '@whoosh can you add a retry?' });
  const [assigned, asked, labelled] = [await on.issue(), await on.issue(), await on.issue()];
  await on.assign(assigned);
  const body = '@whoosh where are orders retried?';
  const comment = await on.say(asked, body);
  await dev.addLabels(REPO, labelled, LABEL);

  const requests = [];
  for (const number of [created, assigned, inText, asked, labelled])
    requests.push((await on.started(number)).request);
  expect(requests).toEqual([
    { goal: 'change', gesture: 'assignment', by: 'dev' },
    { goal: 'change', gesture: 'assignment', by: 'dev' },
    { goal: 'change', gesture: 'mention', by: 'dev' },
    { goal: 'answer', gesture: 'mention', by: 'dev', comment: { id: comment, body } },
    { goal: 'change', gesture: 'label', by: 'dev' },
  ]);
  for (const target of [created, assigned, inText, { comment }, labelled]) await on.untilReaction(target);

  // Work without a label survives a reading of its issue, and further trigger events join it.
  await dev.editIssue(REPO, created, { title: 'Retry twice' });
  await dev.addLabels(REPO, inText, LABEL);
  await on.assign(inText);
  await on.untilReaction({ comment: await on.say(inText, '@whoosh and add a test') });
  await on.assign(assigned, []);
  await on.untilSaid(assigned, '**Work stopped**: WHOOSH was unassigned');
  expect(await on.task(assigned)).toMatchObject({ kind: 'other', status: 'cancelled' });
  expect(await on.task(created)).toMatchObject({
    kind: 'work',
    status: 'open',
    title: 'Retry twice',
    attempt: 1,
  });
  expect(await on.task(inText)).toMatchObject({ kind: 'work', attempt: 1, labels: LABEL });

  await on.assign(assigned);
  await on.started(assigned, 2);
  await dev.removeLabel(REPO, inText, 'bzzz-task');
  await dev.addLabels(REPO, inText, LABEL);
  expect((await on.started(inText, 2)).request.gesture).toBe('label');
  await on.end(asked);
  await on.untilReaction({ comment: await on.say(asked, 'Thanks, @whoosh!') });
  expect(await on.task(asked)).toMatchObject({ status: 'completed', attempt: 1 });
  await on.say(asked, '@whoosh please fix that');
  expect((await on.started(asked, 2)).goal).toBe('change');
  const team = await on.end(created, 'failed');
  environment.bus.serve(teams.getTeam, async () => team);
  await on.say(created, '@whoosh try again');
  await on.started(created, 2);
});

test("on a person's pull request, each trigger event starts its goal for the head commit", async () => {
  await environment.admin.protect(REPO, 'release', { enable_push: true });
  const line = { path: 'a.txt', new_position: 1, body: '@whoosh rename this' };
  const cases: [string, (number: number) => Promise<unknown>, string, string][] = [
    ['requested', (number) => on.requestReview(number), 'review', 'review_request'],
    ['second', (number) => on.requestReview(number, 'second'), 'review', 'review_request'],
    ['labelled', (number) => dev.addLabels(REPO, number, LABEL), 'review', 'label'],
    ['assigned', (number) => on.assign(number), 'review', 'assignment'],
    [
      'asked',
      (number) => dev.review(REPO, number, { event: 'COMMENT', body: '@whoosh is this safe?' }),
      'answer',
      'mention',
    ],
    ['line', (number) => dev.review(REPO, number, { event: 'COMMENT', comments: [line] }), 'fix', 'mention'],
    ['release', (number) => on.say(number, '@whoosh fix the typo'), 'suggestion', 'mention'],
  ];
  const numbers = new Map<string, number>();
  for (const [branch, triggerEvent] of cases) {
    numbers.set(branch, await on.pullLike('mine', branch));
    await triggerEvent(numbers.get(branch)!);
  }
  for (const [branch, , goal, triggerEvent] of cases) {
    const task = await on.started(numbers.get(branch)!);
    expect(task.request).toMatchObject({
      goal,
      gesture: triggerEvent,
      by: 'dev',
      pull: { head_commit: head, is_trusted: true },
    });
    expect(task.branch === branch).toBe(goal === 'fix');
    await on.untilReaction(task.request.comment ? { comment: task.request.comment.id } : task.number!);
  }
  expect((await on.started(numbers.get('line')!)).request.comment?.body).toBe('a.txt:1: @whoosh rename this');

  // A second requested change waits for the end of the first, and closing the pull request stops it.
  const number = numbers.get('requested')!;
  await on.untilReaction({ comment: await on.say(number, '@whoosh please add a test') });
  expect(await on.task(number)).toMatchObject({ goal: 'review', attempt: 1 });
  await on.end(number);
  expect((await on.started(number, 2)).goal).toBe('fix');
  await dev.editIssue(REPO, number, { state: 'closed' });
  await on.until(number, (task) => task.status === 'cancelled' && task.issue_state === 'closed');
});

test('each trigger event by a reader, by a bot, in a quote or in code starts nothing', ON_GITEA, async () => {
  const { gitea, forge, admin } = environment;
  const silent = [
    await on.issue({ body: '> @whoosh add a retry' }),
    await on.pullLike('mine', 'silent'),
  ] as const;
  for (const number of silent) {
    for (const body of [
      '> @whoosh fix it',
      'Write `@whoosh fix it`.',
      '```\n@whoosh fix it\n```',
      '@whooshing',
    ])
      await on.say(number, body);
    for (const bot of [renovate, forge.as('whoosh'), forge.as('second')])
      await on.say(number, '@whoosh fix it', bot);
    await on.assign(number, ['whoosh'], renovate);
  }
  await renovate.addLabels(REPO, silent[1], LABEL);
  await on.requestReview(silent[1], 'whoosh', renovate);
  await dev.review(REPO, silent[1], { event: 'COMMENT', body: '> @whoosh fix it' });
  // Nobody else sees a pending review.
  await gitea.as('dev').send('POST', `/repos/${REPO}/pulls/${silent[1]}/reviews`, {
    event: 'PENDING',
    body: '@whoosh fix it',
  });

  const inText = await on.issue({ body: '@whoosh add a retry' }, reader);
  for (const body of ['@whoosh please', '@whoosh why not?']) await on.say(inText, body, reader);
  // The form of the web page accepts an assignee from everybody.
  const { id } = await gitea.admin.send<{ id: number }>('GET', '/users/whoosh');
  await gitea.submitForm('reader', `/${REPO}/issues/new`, { title: 'Mine', assignee_ids: String(id) });
  const assigned = (await admin.issues(REPO)).at(-1)!.number;
  const reviewed = await on.pullLike('mine', 'reviewed');
  await reader.review(REPO, reviewed, {
    event: 'COMMENT',
    comments: [{ path: 'a.txt', new_position: 1, body: '@whoosh fix it' }],
  });
  await gitea.as('reader').send('POST', `/repos/${REPO}/forks`, {});
  const { number: fork } = await reader.createPull(REPO, { head: 'reader:mine', title: 'Theirs' });
  await on.requestReview(fork, 'whoosh', reader);
  const refused = [inText, assigned, reviewed, fork];
  for (const number of refused) await on.untilSaid(number, '`reader` has no write access');
  await on.say(inText, '@whoosh hello?', reader);

  await on.settled();
  for (const number of [...silent, ...refused]) {
    expect([number, await on.task(number), await on.reactions(number)]).toEqual([number, undefined, []]);
    expect(await on.said(number)).toHaveLength(refused.includes(number) ? 1 : 0);
  }

  await on.say(fork, '@whoosh fix the typo');
  expect((await on.started(fork)).request).toMatchObject({
    goal: 'suggestion',
    pull: { head_commit: head, is_trusted: false },
  });
});

test('a closed issue, a brief and a pull request of WHOOSH get one sentence, but a question on a closed issue is answered', async () => {
  const closed = await on.issue();
  await dev.editIssue(REPO, closed, { state: 'closed' });
  await on.say(closed, '@whoosh add a retry');
  const brief = (await dev.createIssue(REPO, { title: 'Design Brief: Shop', labels: ['chorus-entrypoint'] }))
    .number;
  await on.assign(brief);
  const own = await on.pullLike('mine', 'own', environment.forge.as('whoosh'));
  await dev.addLabels(REPO, own, LABEL);
  await on.untilSaid(closed, 'this issue is closed');
  await on.untilSaid(brief, 'is a Design Brief');
  await on.untilSaid(own, 'no new tasks');
  expect([await on.task(closed), (await on.task(brief))?.kind, await on.task(own)]).toEqual([
    undefined,
    'brief',
    undefined,
  ]);

  await on.say(closed, '@whoosh why was this closed?');
  expect(await on.started(closed)).toMatchObject({ goal: 'answer', issue_state: 'closed', status: 'open' });
  expect(await on.said(closed)).toHaveLength(1);
});

test(
  'a blocked issue waits, says so, and starts when nothing blocks it; a question does not wait',
  ON_GITEA,
  async () => {
    await environment.forge.createRepository('acme/other');
    const other = (await environment.admin.createIssue('acme/other', { title: 'First' })).number;
    const blocker = await on.issue();
    const [labelled, assigned, removed] = [await on.issue(), await on.issue(), await on.issue()];
    for (const number of [labelled, removed]) await on.depend(number, blocker);
    await on.depend(assigned, other, { repo: 'other' });
    await dev.addLabels(REPO, labelled, LABEL);
    await on.assign(assigned);
    await on.say(removed, '@whoosh add a retry');
    await on.untilSaid(labelled, `**Waiting**: this issue is blocked by #${blocker}.`);
    await on.untilSaid(assigned, 'blocked by an issue of another repository');
    await on.untilSaid(removed, '**Waiting**');
    expect(await on.task(labelled)).toMatchObject({ kind: 'other', status: 'open', is_blocked: true });

    await on.depend(removed, blocker, { method: 'DELETE' });
    expect(await on.started(removed)).toMatchObject({ goal: 'change', not_started: null });
    await on.untilSaid(removed, 'no longer waits');
    await on.say(labelled, '@whoosh what does this need?');
    expect((await on.started(labelled)).goal).toBe('answer');
    await on.end(labelled);
    await on.until(labelled, (task) => task.is_blocked === true);

    // Closing a blocker does not change the issue that it blocks.
    await on.settled();
    await environment.admin.editIssue('acme/other', other, { state: 'closed' });
    expect((await on.started(assigned)).request.gesture).toBe('assignment');
    await dev.editIssue(REPO, blocker, { state: 'closed' });
    expect((await on.started(labelled, 2)).request).toEqual({ goal: 'change', gesture: 'label', by: 'dev' });
  },
);
