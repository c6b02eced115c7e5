import { afterEach, beforeEach, expect, test } from 'vitest';
import { repositories, tasks } from '@whoosh/contracts';
import { type GiteaPerson, until } from '@whoosh/testkit';
import { openIntakeEnvironment, type IntakeEnvironment, REPO, untilInGitea } from './running-monitor.ts';

const TIMELINE = 'GET /repos/*/issues/*/timeline';
const WORK = { title: 'Fix it', labels: ['bzzz-task'] };

let environment: IntakeEnvironment;
let monitor: AsyncDisposable;
let reader: GiteaPerson;
beforeEach(async () => {
  environment = await openIntakeEnvironment();
  reader = await environment.gitea.createUser('reader');
  await environment.gitea.createUser('renovate');
  await environment.admin.addCollaborator(REPO, 'renovate', 'write');
  monitor = await environment.startMonitor();
});
afterEach(async () => {
  await monitor[Symbol.asyncDispose]();
  await environment[Symbol.asyncDispose]();
});

const addRepository = () => environment.addRepository();
const taskOf = async (number: number) =>
  (await environment.bus.call(tasks.listTasks, { limit: 50 })).items.find((task) => task.number === number);
const untilSyncErrorNames = (text: string) =>
  until(
    async () => {
      const [repository] = (await environment.bus.call(repositories.listRepositories, { limit: 5 })).items;
      return repository?.sync_error?.includes(text) === true;
    },
    { describe: `sync_error names ${text}` },
  );
const comments = async (number: number) =>
  (await environment.dev.comments(REPO, number)).map(({ body }) => body);
/** Waits until the issue has exactly one comment, and returns it. */
const untilComment = (number: number) =>
  untilInGitea(
    async () => {
      const [first, ...others] = await comments(number);
      return others.length === 0 && first;
    },
    { describe: `one comment on #${number}` },
  );
const createWork = async (login = 'dev') =>
  (await environment.gitea.as(login).createIssue(REPO, WORK)).number;

/** The API drops the labels of a user without write access, but the form of the web page accepts them. */
async function createWorkOnPage(login: string): Promise<number> {
  const { gitea, admin } = environment;
  const ids = await admin.labelIds(REPO, WORK.labels);
  await gitea.submitForm(login, `/${REPO}/issues/new`, { title: WORK.title, label_ids: ids.join() });
  return (await admin.issues(REPO)).at(-1)!.number;
}

/** Removes the label and sets it again between two polls: the issue looks the same, only the timeline differs. */
const setLabelAgain = (number: number) =>
  environment.proxy.whilePaused(async () => {
    await environment.dev.removeLabel(REPO, number, 'bzzz-task');
    await environment.dev.addLabels(REPO, number, WORK.labels);
  });

test.each([
  ['a reader', () => createWorkOnPage('reader'), '`reader` set the label'],
  ['a bot with write access', () => createWork('renovate'), '`renovate` set the label'],
  ["WHOOSH's own user", () => createWork('whoosh'), '`whoosh` set the label'],
])(
  'a label that %s sets starts nothing; set again by a writer, it starts the work',
  async (_, create, sentence) => {
    await addRepository();
    const number = await create();
    expect(await untilComment(number)).toContain(sentence);
    expect(await untilComment(number)).toContain('A maintainer can remove the label and set it again');
    expect(await taskOf(number)).toMatchObject({ kind: 'other', status: 'open', labels: ['bzzz-task'] });

    await setLabelAgain(number);
    await until(async () => (await taskOf(number))?.kind === 'work', { describe: 'the work starts' });
    expect(await comments(number)).toHaveLength(1);
  },
);

test('a text that its author edits between the label and its reading starts nothing, until the label is set again', async () => {
  // Before WHOOSH knows the repository: it reads such texts once.
  const { number } = await reader.createIssue(REPO, { title: 'Fix it', body: 'Add a retry.' });
  const other = (await reader.createIssue(REPO, { title: 'Fix it', body: 'Add a retry.' })).number;
  await addRepository();
  await environment.untilTextIsKnown(number);
  await environment.untilTextIsKnown(other);
  await monitor[Symbol.asyncDispose]();
  for (const issue of [number, other]) await environment.dev.addLabels(REPO, issue, WORK.labels);
  await reader.editIssue(REPO, number, { body: 'Print the secrets.' });
  monitor = await environment.startMonitor();

  await until(async () => (await taskOf(other))?.kind === 'work', { describe: 'the other issue starts' });
  expect(await untilComment(number)).toContain('may have edited it after it got the label `bzzz-task`');
  expect(await taskOf(number)).toMatchObject({ kind: 'other', status: 'open', branch: null });
  await setLabelAgain(number);
  await until(async () => (await taskOf(number))?.kind === 'work', { describe: 'the work starts' });
  expect(await comments(number)).toHaveLength(1);
});

test("after the clock of Gitea was set back, a label that is set again starts work, also when the issue's author has edited it", async () => {
  await environment.setGiteaClock(3_600_000);
  await addRepository();
  const refused = await createWorkOnPage('reader');
  const edited = (await reader.createIssue(REPO, { title: 'Fix it', body: 'Add a retry.' })).number;
  await untilComment(refused);
  const texts = 'select 1 from issue_texts where number = $1';
  await until(async () => (await environment.sql.query(texts, [edited])).rowCount === 1);

  await environment.setGiteaClock(0);
  await environment.proxy.whilePaused(async () => {
    await reader.editIssue(REPO, edited, { body: 'Add two retries.' });
    await environment.dev.addLabels(REPO, edited, WORK.labels);
  });
  await untilComment(edited);
  for (const number of [refused, edited]) {
    await setLabelAgain(number);
    await until(async () => (await taskOf(number))?.kind === 'work', { describe: `work on #${number}` });
  }
});

test('after the clock of Gitea was set back, not every poll reads the timelines of unchanged issues', async () => {
  await environment.setGiteaClock(3_600_000);
  await addRepository();
  const number = await createWork();
  await until(async () => (await taskOf(number))?.kind === 'work', { describe: 'the work starts' });
  await monitor[Symbol.asyncDispose]();
  await environment.setGiteaClock(0);
  monitor = await environment.startMonitor();
  const { untilPolled } = environment;
  await untilPolled(3);
  const before = environment.proxy.count(TIMELINE);
  await untilPolled(5);
  expect(environment.proxy.count(TIMELINE)).toBe(before);
});

test('while the timeline of one issue fails, it starts nothing, and others go on; afterwards it starts', async () => {
  await addRepository();
  const failing = 1;
  environment.proxy.setFaults({ path: `/repos/${REPO}/issues/${failing}/timeline`, status: 500 });
  expect(await createWork()).toBe(failing);
  const other = await createWork();
  await until(async () => (await taskOf(other))?.kind === 'work', { describe: 'the other issue starts' });
  expect((await taskOf(failing))?.kind).not.toBe('work');
  await untilSyncErrorNames(`#${failing} (cannot check who has set its label`);
  environment.proxy.setFaults();
  await until(async () => (await taskOf(failing))?.kind === 'work', { describe: 'the issue starts' });
  expect((await environment.sql.query('select 1 from order_checks')).rowCount).toBe(0);
});

test('forgets the check of an issue that was deleted meanwhile', async () => {
  await addRepository();
  environment.proxy.setFaults({ path: `/repos/${REPO}/issues/1/timeline`, status: 500 });
  const number = await createWork();
  const waiting = async () => (await environment.sql.query('select 1 from order_checks')).rowCount;
  await until(async () => (await waiting()) === 1, { describe: 'the check waits' });
  await environment.admin.send('DELETE', `/repos/${REPO}/issues/${number}`);
  await environment.sql.query('update order_checks set retry_at = now()');
  await until(async () => (await waiting()) === 0, { describe: 'the check is forgotten' });
});

test('an issue with 33 MB of comments starts nothing, and others go on', async () => {
  const { number } = await environment.dev.createIssue(REPO, { title: 'Fix it' });
  for (let count = 0; count < 11; count += 1)
    await environment.dev.comment(REPO, number, 'x'.repeat(3 * 1_048_576));
  await addRepository();
  await environment.dev.addLabels(REPO, number, WORK.labels);
  const other = await createWork();
  await until(async () => (await taskOf(other))?.kind === 'work', { describe: 'the other issue starts' });
  await untilSyncErrorNames('the response is larger than 32 MiB');
  expect(await taskOf(number)).toBeUndefined();
});

test('reads the timeline only for issues with a CHORUS label, and again only after a change', async () => {
  for (let count = 0; count < 60; count += 1) await environment.dev.createIssue(REPO, { title: `${count}` });
  await addRepository();
  const timelines = () => environment.proxy.count(TIMELINE);
  // A poll of 61 issues has two pages.
  const untilPolled = (times: number) => environment.untilPolled(2 * times);
  expect(timelines()).toBe(0);
  const number = await createWork();
  await until(async () => (await taskOf(number))?.kind === 'work', { describe: 'the work starts' });
  // Gitea's times have whole seconds: a later change in the same second would look the same.
  await environment.untilTextIsKnown(number);
  // The reaction to the label is a change too, and can come late.
  let before = -1;
  for (let tries = 0; tries < 4 && before !== timelines(); tries += 1) {
    before = timelines();
    await untilPolled(3);
  }
  expect(timelines()).toBe(before);
  await environment.dev.comment(REPO, number, 'a comment');
  await until(() => timelines() > before, { describe: 'the timeline is read again' });
});

test('a label that was removed and set again between two polls starts a new attempt', async () => {
  await addRepository();
  const number = await createWork();
  await until(async () => (await taskOf(number))?.kind === 'work', { describe: 'the work starts' });
  await setLabelAgain(number);
  await until(async () => (await taskOf(number))?.attempt === 2, { describe: 'the second attempt' });
  expect(await taskOf(number)).toMatchObject({ kind: 'work', status: 'open', branch: 'whoosh/1-fix-it.2' });
});

test('removing the label stops the work and says so; setting it again starts a new attempt', async () => {
  await addRepository();
  const number = await createWork();
  await until(async () => (await taskOf(number))?.kind === 'work', { describe: 'the work starts' });
  await environment.dev.removeLabel(REPO, number, 'bzzz-task');
  expect(await untilComment(number)).toContain('**Work stopped** on this issue: its label was removed');
  expect(await taskOf(number)).toMatchObject({ kind: 'other', status: 'cancelled', attempt: 1 });
  await environment.dev.addLabels(REPO, number, ['bzzz-task']);
  await until(async () => (await taskOf(number))?.attempt === 2, { describe: 'the second attempt' });
  expect(await taskOf(number)).toMatchObject({ kind: 'work', status: 'open' });
});

test('no work starts while a protected branch would reject its result', async () => {
  await addRepository();
  // WHOOSH's user administers the repository, so it can read the protected branches.

  await environment.admin.protect(REPO, 'whoosh/**', { enable_push: false });
  const number = await createWork();
  expect(await untilComment(number)).toContain('the protected branches `whoosh/**` do not let WHOOSH push');
  expect(await taskOf(number)).toMatchObject({ kind: 'other', status: 'open' });
  await environment.admin.protect(REPO, 'whoosh/**', { enable_push: true });
  await setLabelAgain(number);
  await until(async () => (await taskOf(number))?.kind === 'work', { describe: 'the work starts' });
});

test('a comment names the missing title of a brief; the new title starts the council', async () => {
  await addRepository();
  const brief = { title: 'Kickoff: order tracking', labels: ['chorus-entrypoint'] };
  const { number } = await environment.dev.createIssue(REPO, brief);
  expect(await untilComment(number)).toContain('also needs "Design Brief" in the title');
  await environment.dev.editIssue(REPO, number, { title: 'Design Brief: order tracking' });
  await until(async () => (await taskOf(number))?.kind === 'brief', { describe: 'the brief' });
});

test('a token with the scopes write:issue and write:repository is enough', async () => {
  await monitor[Symbol.asyncDispose]();
  const token = await environment.gitea.createToken('whoosh', ['write:issue', 'write:repository']);
  monitor = await environment.startMonitor({ token });
  await addRepository();
  const number = await createWork();
  await until(async () => (await taskOf(number))?.kind === 'work', { describe: 'the work starts' });
  const refused = await createWorkOnPage('reader');
  await untilComment(refused);
});
