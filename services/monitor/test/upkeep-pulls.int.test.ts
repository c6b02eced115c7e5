import { upkeep, work } from '@whoosh/contracts';
import { until } from '@whoosh/testkit';
import { describe, expect, test } from 'vitest';
import { REPO } from './running-monitor.ts';
import { RunningUpkeep } from './running-upkeep.ts';
import { FINISHED, PENDING } from './played-search.ts';

const [REVIEWS, UPDATES] = [upkeep.FIRST_REVIEW, upkeep.FAILED_UPDATES];
const MINUTE_MS = 60_000;
const check = (status: work.CheckResult['status']) => ({
  checks: [{ name: 'npm test', status, exit_code: 1, output: '@ada' }],
});
type Person = RunningUpkeep['on']['dev'];

async function open(rules: string, source: string): Promise<RunningUpkeep> {
  const running = await RunningUpkeep.open(rules);
  await running.until(source, () => true);
  await running.pass();
  return running;
}

const push = (by: Person, branch: string, text: string = crypto.randomUUID()) =>
  by.commit(REPO, { branch, files: { version: text } });

/** Waits until the source has read the present head of this pull request. */
async function untilSeen(running: RunningUpkeep, number: number): Promise<void> {
  const { sql, dev, clock } = running.on;
  const isSeen = `select from upkeep_pulls where number = $1 and strpos(facts::text, $2) > 0 and coalesce(due_at, 'infinity') > $3`;
  const { sha } = (await dev.pull(REPO, number)).head;
  await until(async () => (await sql.query(isSeen, [number, sha, new Date(clock.now())])).rowCount === 1);
}

describe("a person's pull request", () => {
  test('is checked when it leaves draft, and again after a quiet time, in one comment', async () => {
    await using running = await RunningUpkeep.open('first_review: off');
    const { dev, admin } = running.on;
    const openPull = async (head: string, title: string) => {
      await push(dev, head);
      return (await dev.createPull(REPO, { head, title })).number;
    };
    await openPull('old', 'Before');
    running.on.clock.advance(2_000);
    await admin.protect(REPO, 'main', {
      enable_push: true,
      enable_status_check: true,
      status_check_contexts: ['whoosh/checks'],
    });
    await running.setRules('first_review: proof');
    await running.until(REVIEWS, () => true);
    const number = await openPull('topic', 'WIP: Topic');
    await untilSeen(running, number);
    expect(running.heads).toEqual([]);

    running.pullReport = check('failed');
    await dev.editIssue(REPO, number, { title: 'Topic' });
    await running.until(REVIEWS, ({ last_run: last }) => last?.result === 'reported');
    const [{ commit }] = running.heads as [(typeof running.heads)[number]];
    expect(
      await Promise.all(['checks', 'proof'].map((name) => dev.statuses(REPO, commit, `whoosh/${name}`))),
    ).toEqual([['failure'], []]);

    running.pullReport = undefined;
    await push(dev, 'topic');
    await untilSeen(running, number);
    await running.pass(6 * MINUTE_MS);
    const last = await push(dev, 'topic');
    await untilSeen(running, number);
    await running.pass(6 * MINUTE_MS);
    expect(running.heads).toHaveLength(1);
    await running.pass(6 * MINUTE_MS);
    await running.until(REVIEWS, ({ last_run: run }) => run?.result === 'failed');
    expect(running.heads.map((head) => head.commit)).toEqual([commit, last]);
    expect(await dev.comments(REPO, number)).toMatchObject([
      { body: expect.stringMatching(/^\*\*Not checked.*disk is full/) },
    ]);

    await running.control(REVIEWS, 'run');
    await until(() => running.heads.some(({ pull }) => pull?.number === 1));
    expect(await running.tasks()).toEqual([]);
  });

  test('loses its results with another environment or base, and gets new ones without a reviewer', async () => {
    await using running = await open('first_review: proof', REVIEWS);
    const { dev, admin } = running.on;
    const setRules = (more: string) =>
      dev.commit(REPO, {
        branch: 'main',
        files: { '.whoosh.yaml': `upkeep: {first_review: review}\n${more}` },
      });
    const start = await running.push();
    await running.push();
    await dev.commit(REPO, { branch: 'release', files: { release: '1' } });
    await admin.protect(REPO, 'main', {
      enable_push: true,
      enable_status_check: true,
      status_check_contexts: ['whoosh/checks'],
    });
    running.pullReport = check('passed');
    const commit = await push(dev, 'topic');
    const { number } = await dev.createPull(REPO, { head: 'topic', title: 'Topic' });
    const statuses = () => dev.statuses(REPO, commit, 'whoosh/checks');
    const untilShown = (text: string) =>
      until(async () => (await dev.comments(REPO, number))[0]?.body.includes(text), { describe: text });
    await untilShown('Passed');
    await setRules('# No check depends on this.');
    await running.pass(20 * MINUTE_MS);
    expect([running.heads.length, await statuses()]).toEqual([1, ['success']]);

    await running.control(REVIEWS, 'pause');
    await setRules('secrets: [TOKEN]');
    await untilShown('**Outdated:** the rules or secrets');
    running.pullReport = check('failed');
    await running.control(REVIEWS, 'resume');
    await untilShown('Failed');
    running.pullReport = undefined;
    await running.storeSecret('TOKEN');
    await untilShown('Not checked');
    running.pullReport = check('passed');
    await dev.changeBase(REPO, number, 'release');
    await untilShown('Passed');
    running.pullReport = undefined;
    await dev.forcePush(REPO, 'release', start);
    await untilShown('Not checked');
    expect(await statuses()).toEqual([
      'success',
      'pending',
      'failure',
      'pending',
      'pending',
      'pending',
      'success',
      'pending',
      'pending',
    ]);
    await push(dev, 'topic');
    await untilShown('**Outdated:** the pull request has another commit');
    expect([running.heads.length, await running.tasks()]).toEqual([5, []]);
  });

  test('of an outsider needs a request or the daily allowance, and always real isolation', async () => {
    await using running = await RunningUpkeep.open('first_review: off', { upkeep: 'unisolated' });
    const { dev, admin } = running.on;
    const outsider = await running.addUser('eve');
    running.conditions.is_isolated = false;
    for (const head of ['a', 'b', 'c']) {
      await push(dev, head);
      await outsider.createPull(REPO, { head, title: `WIP: ${head}` });
    }
    await admin.addCollaborator(REPO, 'eve', 'read');
    await running.setRules('first_review: proof');
    await running.until(REVIEWS, () => true);
    await running.pass(2 * MINUTE_MS);
    for (const number of [1, 2, 3]) await dev.editIssue(REPO, number, { title: 'Ready' });
    await untilSeen(running, 1);
    await running.pass(MINUTE_MS);
    await dev.comment(REPO, 1, '@whoosh review');
    await running.until(REVIEWS, ({ reason }) => reason?.includes('from a fork or an outsider'));
    expect(running.heads).toEqual([]);
    running.conditions.is_isolated = true;
    await running.pass(10 * MINUTE_MS);
    await running.until(REVIEWS, ({ last_run: last }) => last?.result === 'reported');
    expect(running.heads).toMatchObject([{ pull: { number: 1, is_trusted: false } }]);

    await running.setRules('first_review: proof, outsiders_per_day: 1, quiet_minutes: 0');
    await until(
      async () =>
        (
          await running.on.sql.query(
            `select from upkeep_repositories where rules ->> 'outsiders_per_day' = '1'`,
          )
        ).rowCount === 1,
    );
    await push(dev, 'b');
    await until(() => running.heads.length === 2);
    await push(dev, 'c');
    await untilSeen(running, 3);
    await running.pass(23 * 60 * MINUTE_MS);
    expect(running.heads).toHaveLength(2);
    await running.pass(2 * 60 * MINUTE_MS);
    await until(() => running.heads.length === 3);
  });

  test('gets its table before the search for untested changes, which a push ends', async () => {
    await using running = await open('first_review: proof, quiet_minutes: 0', REVIEWS);
    const { dev, sql } = running.on;
    running.pullReport = { search: PENDING };
    await push(dev, 'topic');
    await dev.createPull(REPO, { head: 'topic', title: 'Topic' });
    expect(await until(() => running.heads[1])).toEqual({ ...running.heads[0], search: PENDING });
    expect(await dev.comments(REPO, 1)).toHaveLength(1);
    const commit = await push(dev, 'topic');
    await until(() => running.heads[3]);
    expect((await sql.query("select from environment_runs where status = 'outdated'")).rowCount).toBe(1);
    running.searchReport.resolve({ search: FINISHED });
    await until(async () => (await dev.comments(REPO, 1))[0]?.body.includes(`${commit}/cart.js#L2`));
    expect(await dev.comments(REPO, 1)).toHaveLength(1);
  });

  test('gets its table at once, and its review when the budget allows it, also after a retarget', async () => {
    await using running = await open('first_review: review', REVIEWS);
    const { dev } = running.on;
    running.conditions.budget.spent_usd = 20;
    const bot = await running.addUser('renovate');
    for (const [by, head] of [
      [bot, 'update'],
      [dev, 'topic'],
    ] as const) {
      await push(by, head);
      await by.createPull(REPO, { head, title: head });
    }
    await running.until(REVIEWS, ({ reason }) => reason?.includes('WHOOSH_BUDGET_UPKEEP'));
    expect([(await dev.comments(REPO, 2)).length, await running.tasks()]).toEqual([1, []]);
    await dev.commit(REPO, { branch: 'release', files: { release: '1' } });
    await dev.changeBase(REPO, 2, 'release');
    await until(() => running.heads.length === 2);
    running.conditions.budget.spent_usd = 0;
    await running.pass();
    await running.until(REVIEWS, ({ last_run: last }) => last?.task_id);
    expect(await running.tasks()).toMatchObject([{ number: 2, goal: 'review', upkeep_source: REVIEWS }]);
    expect(running.heads).toHaveLength(2);
  });
});

describe('the red update of a bot', () => {
  async function openUpdate(
    running: RunningUpkeep,
    bot: Person,
    head: string,
    version: string,
  ): Promise<number> {
    const commit = await push(bot, head, version);
    const { number } = await bot.createPull(REPO, {
      head,
      title: `Update to ${version}`,
      body: 'The notes.',
    });
    await bot.setStatus(REPO, commit, 'ci', 'failure');
    await untilChecked(running, number);
    return number;
  }

  async function untilChecked(running: RunningUpkeep, number: number): Promise<void> {
    await untilSeen(running, number);
    await running.pass(MINUTE_MS);
    await until(
      async () =>
        (await running.on.sql.query(`select from upkeep_runs where step = 'checking'`)).rowCount === 0,
    );
  }

  test('gets an agent only when it breaks a check, and only once, also after a person has closed the repair', async () => {
    await using running = await open('failed_updates: [Renovate]', UPDATES);
    const { dev } = running.on;
    const bot = await running.addUser('renovate');
    running.pullReport = check('passed');
    await openUpdate(running, bot, 'flaky', 'v1');
    await running.until(UPDATES, ({ last_run: last }) => last?.result === 'only_in_ci');
    running.pullReport = check('failed_before');
    await openUpdate(running, bot, 'innocent', 'v2');
    await running.until(UPDATES, ({ last_run: last }) => last?.text.includes('fail on the base'));
    running.pullReport = check('failed');
    await openUpdate(running, dev, 'person', 'v3');
    expect([running.heads.length, await dev.issues(REPO)]).toEqual([2, []]);

    const number = await openUpdate(running, bot, 'major', 'v4');
    const told = await running.work(UPDATES, {});
    expect(told.request?.upkeep?.update).toEqual({
      number,
      commit: running.heads[2]!.commit,
      notes: 'The notes.',
    });
    await bot.comment(REPO, number + 1, '@whoosh allow b.snap');
    await dev.comment(REPO, number + 1, 'Yes.\n\n@whoosh allow a.snap');
    const consents = async () => (await running.on.bus.call(work.getWork, { id: told.task_id })).consents;
    await until(async () => (await consents())?.[0]);
    expect(await consents()).toEqual([{ by: 'dev', paths: ['a.snap'] }]);
    await dev.editIssue(REPO, number + 2, { state: 'closed' });
    await running.until(UPDATES, ({ last_run: last }) => last?.result === 'closed');
    await bot.editIssue(REPO, number, { state: 'closed' });
    await openUpdate(running, bot, 'replaced', 'v4');
    expect([running.heads.length, (await dev.issues(REPO)).length, await dev.comments(REPO, number)]).toEqual(
      [3, 1, []],
    );
  });

  test("is checked beside Renovate's own status and a second bot, and gets a reason for a person's commit", async () => {
    await using running = await open('failed_updates: [renovate, changelog], check_heads: true', UPDATES);
    const bot = await running.addUser('renovate');
    running.pullReport = check('passed');
    await push(bot, 'update');
    const commit = await push(await running.addUser('changelog'), 'update');
    await bot.setStatus(REPO, commit, 'renovate/stability-days', 'pending');
    await bot.createPull(REPO, { head: 'update', title: 'Update' });
    await running.until(UPDATES, ({ last_run: last }) => last?.result === 'passed');
    await push(running.on.dev, 'update');
    await running.until(UPDATES, ({ last_run: last }) => last?.text.includes('is by dev'));
    expect(running.heads).toMatchObject([{ commit }]);
  });

  test('is checked again before an issue blames it, when it has waited long for its agent', async () => {
    await using running = await open('failed_updates: [renovate]', UPDATES);
    running.conditions.budget.spent_usd = 20;
    running.pullReport = check('failed');
    await openUpdate(running, await running.addUser('renovate'), 'update', 'v1');
    await running.pass(120 * MINUTE_MS);
    running.pullReport = check('failed_before');
    running.conditions.budget.spent_usd = 0;
    await running.pass();
    await running.until(UPDATES, ({ last_run: last }) => last?.result === 'known');
    expect(await running.on.dev.issues(REPO)).toEqual([]);
  });

  test('waits for room without an issue, keeps its repair when it is closed, and loses it when its checks pass again', async () => {
    await using running = await open('failed_updates: [renovate], open_pull_requests: 1', UPDATES);
    const { dev } = running.on;
    const bot = await running.addUser('renovate');
    running.pullReport = check('failed');
    await openUpdate(running, bot, 'one', 'v1');
    await running.work(UPDATES, {});
    await openUpdate(running, bot, 'two', 'v2');
    await running.until(UPDATES, ({ reason }) => reason?.includes('open_pull_requests'));
    expect(await dev.issues(REPO)).toHaveLength(1);

    for (const verdict of ['known', 'passed'] as const) {
      expect((await dev.pull(REPO, 3)).state).toBe('open');
      running.pullReport = { breakage: { verdict, repaired: [] } };
      await dev.setStatus(REPO, await push(dev, 'one'), 'ci', 'success');
      await untilChecked(running, 1);
    }
    await until(async () => (await dev.pull(REPO, 3)).state === 'closed');
    await running.work(UPDATES, {});
    await dev.editIssue(REPO, 4, { state: 'closed' });
    await until(
      async () => (await running.on.sql.query('select from upkeep_pulls where number = 4')).rowCount === 0,
    );
    expect((await dev.pull(REPO, 6)).state).toBe('open');
  });
});
