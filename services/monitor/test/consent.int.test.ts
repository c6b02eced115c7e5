import { work } from '@whoosh/contracts';
import { ON_GITEA, until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { REPO } from './running-monitor.ts';
import { openWorkEnvironment } from './running-work.ts';
import { GOOD, PROVEN, reconcile, statuses, untilSaid } from './watch-pull-request.ts';

const LINE = '@whoosh allow test/a.snap';

test(
  'the offered line passes the proof without a round, until its comment is deleted',
  ON_GITEA,
  async () => {
    await using on = await openWorkEnvironment();
    await on.newTask();
    const [head, paths] = [await on.commit('retry'), ['test/a.snap']];
    // Only the monitor knows consents, so that of the host does not count.
    const proof = {
      ...PROVEN,
      weakened: ['It was changed.'],
      weakened_files: paths,
      consents: [{ by: 'dev', paths }],
    };
    await on.submit({ ...GOOD, head, proof });
    expect((await untilSaid(on, 'is ready for review, but tests')).body).toContain(`\n${LINE}\n`);

    await on.dev.comment(REPO, 2, LINE);
    const { body } = await untilSaid(on, 'is ready for review.');
    expect(body).toContain('**Allowed** by `dev`: `test/a.snap`');
    expect(body).not.toContain(LINE);

    const comment = (await on.dev.comments(REPO, 2)).find((each) => each.body === LINE);
    await on.as('dev', 'DELETE', `/issues/comments/${comment!.id}`);
    await reconcile(on);
    expect((await untilSaid(on, 'is ready for review, but tests')).body).not.toContain('**Allowed**');
    expect([(await statuses(on, head))[1], (await on.task()).feedback]).toEqual([
      'failure success failure',
      0,
    ]);
  },
);

test('a plain yes and a message through the API get the line, and only the line in Gitea is a consent', async () => {
  await using on = await openWorkEnvironment();
  const { id } = await on.newTask();
  const { bus } = on.environment;
  const consents = async () => (await bus.call(work.getWork, { id })).consents;
  const offers = async () =>
    (await on.comments(1)).filter((body) => body.includes('Not allowed yet') && body.includes(LINE));
  await on.submit({ outcome: 'question', allow: ['test/a.snap'] });
  await on.dev.comment(REPO, 1, 'Yes, renew it.');
  await bus.call(work.replyToTask, { id, body: LINE });
  await until(async () => (await offers()).length === 2);
  expect(await consents()).toBeUndefined();
  await on.dev.comment(REPO, 1, LINE);
  await until(async () => (await on.task()).feedback === 3);
  expect(await consents()).toEqual([{ by: 'dev', paths: ['test/a.snap'] }]);
});

test('a test that is weakened after a consent is named, and needs a new one', async () => {
  await using on = await openWorkEnvironment();
  const { id } = await on.newTask();
  const files = ['test/a.snap'];
  const proof = { ...PROVEN, weakened: ['One is gone.'], weakened_files: files };
  await on.submit({ ...GOOD, head: await on.commit('one'), proof });
  await untilSaid(on, 'is ready for review, but tests');
  await on.dev.comment(REPO, 2, LINE);
  await untilSaid(on, 'is ready for review.');

  const head = await on.commit('two');
  await on.submit({
    ...GOOD,
    round: 2,
    head,
    proof: { ...proof, weakened_again: { files, tests: ['Two is gone.'] } },
  });
  const { body } = await untilSaid(on, 'is ready for review, but tests');
  expect(body).toContain('**New, so no earlier consent covers it:** Two is gone');
  expect(body).toContain(`\n${LINE}\n`);
  expect((await on.environment.bus.call(work.getWork, { id })).consents).toBeUndefined();
  await on.dev.comment(REPO, 2, LINE);
  await untilSaid(on, 'is ready for review.');
  expect((await statuses(on, head))[1]).toMatch(/^(pending )?failure success$/);
});

test('a changed expectation needs consent only when no reviewer has read it', async () => {
  await using on = await openWorkEnvironment();
  await on.newTask();
  const head = await on.commit('retro');
  const items = [{ path: 'test/a.snap', line: 3, was: 'identicon', now: 'retro', count: 1 }];
  const result = { ...GOOD, proof: { ...PROVEN, expectations: { count: 1, items } } };
  await on.submit({ ...result, head }, { round: 2, role: 'reviewer', status: 'working' });
  await on.review({ round: 2, head });
  const { body } = await untilSaid(on, 'is ready for review, with 1 changed expectation.');
  expect(body).toContain(`/src/commit/${head}/test/a.snap#L3) expects \`retro\`, was \`identicon\``);
  expect((await statuses(on, head))[1]).toBe('success');

  const unread = await on.commit('unread');
  await on.submit({ ...result, round: 3, head: unread }, { round: 4, role: 'reviewer' });
  expect((await untilSaid(on, 'is a draft, because the last round of the reviewer')).body).toContain(
    `\n${LINE}\n`,
  );
  expect((await statuses(on, unread))[1]).toMatch(/failure$/);
  await on.dev.comment(REPO, 2, LINE);
  await until(async () => (await statuses(on, unread))[1]?.endsWith('failure success'));
});
