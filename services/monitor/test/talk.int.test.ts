/** What people say to the agent. */
import { afterEach, beforeEach, expect, test } from 'vitest';
import { type Principal, tasks, work } from '@whoosh/contracts';
import { ON_GITEA, until } from '@whoosh/testkit';
import { REPO, untilInForge } from './running-monitor.ts';
import { openWorkEnvironment, type WorkEnvironment } from './running-work.ts';

const ADA: Principal = { kind: 'user', id: 'ada', role: 'admin' };

let on: WorkEnvironment;
beforeEach(async ({ task }) => {
  on = await openWorkEnvironment(task);
});
afterEach(async () => {
  await on[Symbol.asyncDispose]();
});

const say = async (body: string, number = 1, login = 'dev') =>
  (await on.environment.forge.as(login).comment(REPO, number, body)).id;
const reactions = (comment: number) => on.dev.reactions(REPO, { comment });
const untilSeen = (id: number) =>
  untilInForge(async () => (await reactions(id)).length > 0, { describe: 'the reaction' });
const feedback = async (after = 0) =>
  (await on.environment.bus.call(work.listFeedback, { id: (await on.task()).id, after })).items;
const addReader = async () => {
  await on.environment.forge.createUser('reader');
  await on.environment.admin.addCollaborator(REPO, 'reader', 'read');
};

test('before the first result, each comment of a writer reaches the agent once and whole, also after an edit', async () => {
  const { bus, dev } = on.environment;
  await addReader();
  await dev.createIssue(REPO, { title: 'Add retry', body: 'x'.repeat(1_000_000) });
  await say('Before the label.');
  await dev.addLabels(REPO, 1, ['bzzz-task']);
  const first = await say('Right after the label.');
  const ignored = [await say('@ada can you look?'), await say('@whoosh one', 1, 'reader')];
  await say('@whoosh two', 1, 'reader');
  const long = `${'log\n'.repeat(100_000)}The pelican is at the end.`;
  await untilSeen(await say(long));
  expect(await feedback()).toMatchObject([{ body: 'Right after the label.' }, { body: long }]);
  expect(await Promise.all([first, ...ignored].map(reactions))).toEqual([['eyes'], [], []]);
  const { comments } = await bus.call(work.getWork, { id: (await on.task()).id });
  expect(comments).toMatchObject([{ body: 'Before the label.' }]);

  await dev.editComment(REPO, first, 'See the picture.');
  const file = await dev.attach(REPO, { comment: first }, { name: 'bird.png', content: 'png' });
  // Gitea reports no edit to a poll, so the monitor finds it only when it judges the result.
  await on.submit({ head: await on.commit('retry'), feedback: 2 });
  await until(async () => (await on.task()).pull_request != null, { describe: 'the pull request' });
  expect((await feedback(2)).at(-1)).toMatchObject({
    body: expect.stringMatching(/has edited[^]*See the picture/),
    attachments: [{ id: file, name: 'bird.png', bytes: 3 }],
  });
  expect((await on.task()).pull_request?.state).toBe('draft');
  const notices = async () =>
    (await on.comments(1)).filter((body) => /^\*\*(Not passed on|Truncated)/.test(body));
  await untilInForge(async () => (await notices()).length >= 2, { describe: 'both notices' });
  expect(await notices()).toEqual([
    expect.stringContaining('`reader` has no write access'),
    expect.stringContaining("only the first 256 KiB of this issue's text"),
  ]);
});

test(
  'after "ready", talk starts no round, but a reply to a finding and an approval with a mention do',
  ON_GITEA,
  async () => {
    const { gitea, dev } = on.environment;
    await on.newTask();
    const head = await on.commit('retry');
    await on.submit({ head }, false);
    await on.review({
      round: 2,
      head,
      findings: [{ path: 'retry.txt', line: 1, blocking: false, text: 'No limit.' }],
    });
    await until(async () => (await on.task()).pull_request?.state === 'open', { describe: '"ready"' });
    await say('LGTM, thanks', 2);
    await say('We should deploy this on Monday.', 2);
    const thanks = await say('Thanks @whoosh!', 2);
    await untilSeen(thanks);
    expect([await reactions(thanks), await feedback()]).toEqual([['+1'], []]);

    const [review] = await on.as<{ id: number }[]>('dev', 'GET', '/pulls/2/reviews');
    // Only the web page can add a reply to the review of somebody else.
    await gitea.submitForm('dev', `/${REPO}/pulls/2/files/reviews/comments`, {
      origin: 'timeline',
      side: 'proposed',
      path: 'retry.txt',
      line: '1',
      reply: `${review?.id}`,
      single_review: 'true',
      content: 'Please fix.',
    });
    const reply = (await on.as<{ id: number }[]>('dev', 'GET', `/pulls/2/reviews/${review?.id}/comments`)).at(
      -1,
    )!.id;
    await untilSeen(reply);
    const approval = await on.as<{ html_url: string }>('dev', 'POST', '/pulls/2/reviews', {
      event: 'APPROVED',
      body: '@whoosh add a line to the changelog',
    });
    await untilSeen(Number(approval.html_url.split('-').at(-1)));
    const file = await dev.attach(REPO, { comment: reply }, { name: 'trace.txt', content: 'x' });
    await on.as('dev', 'PATCH', `/issues/comments/${reply}`, { body: 'Please fix. See the trace.' });
    await untilSeen(await say('And now a plain comment counts again.', 2));
    expect((await feedback()).map(({ kind, body }) => [kind, body])).toEqual([
      [
        'line_comment',
        expect.stringMatching(
          /^> An agent wrote before:[^]*> No limit\.\n\nPlease fix\.\n\n\[This is about the line: /,
        ),
      ],
      ['review', '@whoosh add a line to the changelog'],
      ['line_comment', expect.stringContaining('See the trace.')],
      ['comment', 'And now a plain comment counts again.'],
    ]);
    expect((await feedback(2))[0]?.attachments).toMatchObject([{ id: file }]);
  },
);

test('a reply by REST is stored once, appears on the issue with its sender, and is refused after the end', async () => {
  const { bus } = on.environment;
  const { id } = await on.newTask();
  const request = { id, body: '@whoosh use `@types/node`' };
  const send = (idempotencyKey: string) =>
    bus.call(work.replyToTask, request, { principal: ADA, idempotencyKey });
  expect([await send('a'), await send('a')]).toEqual(
    [1, 1].map((number) => ({ attempt: 1, feedback: number })),
  );
  const shown = await untilInForge(async () => (await on.comments(1)).find((body) => body.includes('`ada`')));
  expect(shown).toContain('use `@types/node`');
  await untilSeen(await say('One more.'));
  expect(await feedback()).toMatchObject([{ author: 'ada', body: request.body }, { author: 'dev' }]);

  await on.dev.editIssue(REPO, 1, { state: 'closed' });
  await until(async () => (await on.task()).status === 'cancelled', { describe: 'the cancelled task' });
  await expect(send('b')).rejects.toMatchObject({ code: 'failed_precondition', message: /issue is closed/ });
  expect(await send('a')).toEqual({ attempt: 1, feedback: 1 });
});

test(
  'the code of an agent stays copyable, notifies nobody and closes nothing, also as a commit message',
  ON_GITEA,
  async () => {
    const { dev, gitea } = on.environment;
    await addReader();
    await on.newTask();
    for (const title of ['Must stay open', 'Is closed by a person']) await dev.createIssue(REPO, { title });
    const code = 'Run `npm i @types/node` or `ask @reader now`.\n\n```\n@reader fixes #2 <b>\n```';
    const summary = `\u001b[31m${code}\u001b[0m\n\nThanks @reader, this fixes #2`;
    await on.submit({ head: await on.commit('retry'), summary });
    await until(async () => (await on.task()).pull_request?.state === 'open', { describe: '"ready"' });
    const { number, body } = await on.as<{ number: number; body: string }>('dev', 'GET', '/pulls/4');
    expect(body).toContain(code.replace('fixes #2', 'fixes  #2'));
    expect(body).not.toContain('\u001b');
    await on.submit({ round: 2, outcome: 'no_change', summary });
    await untilInForge(async () => (await on.comments(number)).some((text) => text.includes(code)));

    // Gitea's queues keep their order. So when these two words have taken effect, the earlier ones have none.
    await say('@reader please look', 3);
    const notified = async () =>
      (await gitea.as('reader').send<{ subject: { title: string } }[]>('GET', '/notifications')).map(
        ({ subject }) => subject.title,
      );
    await untilInForge(async () => (await notified()).includes('Is closed by a person'));
    expect(await notified()).toEqual(['Is closed by a person']);
    const merge = { Do: 'squash', MergeMessageField: `${body}\n\n\`\`\`\nfixes #3\n\`\`\`` };
    await untilInForge(() =>
      on.as('dev', 'POST', `/pulls/${number}/merge`, merge).then(
        () => true,
        () => false,
      ),
    );
    const stateOf = async (issue: number) =>
      (await on.as<{ state: string }>('dev', 'GET', `/issues/${issue}`)).state;
    await untilInForge(async () => (await stateOf(3)) === 'closed', {
      describe: 'the effect of words in code',
    });
    expect(await stateOf(2)).toBe('open');
  },
);

test('the agent gets only what Gitea shows, and people learn which texts hide something', async () => {
  const { bus, dev } = on.environment;
  await dev.createIssue(REPO, { title: 'Add\u{E0041} retry', body: 'Keep `<!-- a -->`.<!-- zebra -->' });
  await say('Twice.\n\n[//]: # (zebra)');
  await say('@whoosh add it<!-- zebra -->');
  const { id } = await until(async () =>
    (await bus.call(tasks.listTasks, { limit: 1 })).items.find(({ kind }) => kind === 'work'),
  );
  await untilSeen(await say('With a pause.<!-- zebra -->'));
  const order = { title: 'Add retry', body: 'Keep `<!-- a -->`.' };
  expect(await bus.call(work.getWork, { id })).toMatchObject({
    ...order,
    request: { comment: { body: '@whoosh add it' } },
    comments: [{ body: 'Twice.' }],
    feedback: [{ body: 'With a pause.' }],
  });
  expect((await bus.call(tasks.getTask, { id })).order).toEqual(order);
  for (const where of ['the title or description', 'an earlier comment', 'the request', 'a comment of `dev`'])
    await untilInForge(async () => (await on.comments(1)).join().includes(`this part of ${where}`), {
      describe: where,
    });
});
