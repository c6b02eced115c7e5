/** What the subscribers of the manual learn about real work from BarReports alone. */
import { join } from 'node:path';
import { type backbeat, taskSummary } from '@whoosh/contracts';
import { until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { runLauncher, runWhoosh } from '../main-workflow/command-line.ts';
import { installSubscribers, startSubscriber } from '../main-workflow/manual-subscriber.ts';
import { startWhoosh } from '../main-workflow/running-whoosh.ts';
import { SCRIPT_AGENT, UserRepository } from '../main-workflow/user-repository.ts';

const WAIT = { timeoutMs: 120_000, everyMs: 500 };

const countOf = ({ issues }: backbeat.BarReport, category: string) =>
  issues.find((issue) => issue.category === category)?.count ?? 0;
const hasAllThree = (report: backbeat.BarReport) =>
  ['working', 'failed', 'done'].every((state) => countOf(report, `tasks_${state}`) === 1);

test('a subscriber that is stopped during three tasks gets every window, and counts them as the REST API does', async () => {
  await using whoosh = await startWhoosh({
    inOneProcess: true,
    env: { ...SCRIPT_AGENT, BACKBEAT_TEMPO_BPM: '60', DEV_AGENTS: '0' },
  });
  const folder = join(whoosh.directory, 'subscribers');
  const [login] = await Promise.all([
    runLauncher(whoosh.directory, ['subscribe']),
    installSubscribers(folder),
  ]);
  await using typescript = await startSubscriber(folder, 'reports.mts', login);
  await using before = await startSubscriber(folder, 'reports.py', login);
  await until(() => before.reports().length >= 2, WAIT);
  await before[Symbol.asyncDispose]();

  const repository = await (await UserRepository.create(whoosh, 'notes', { 'README.md': '# Notes' })).watch();
  const running = await repository.order('sleep 600');
  const failing = await repository.order('exit 1');
  const { number } = await repository.pullOf(await repository.order('echo hello > notes.md'));
  await until(() => repository.api('POST', `/pulls/${number}/merge`, { Do: 'merge' }).then(() => true), WAIT);
  await until(() => typescript.reports().some(hasAllThree), WAIT);

  await using after = await startSubscriber(folder, 'reports.py', login);
  const last = await until(() => after.reports().find(hasAllThree), WAIT);
  const upToLast = (reports: readonly backbeat.BarReport[]) =>
    new Map(
      reports.filter(({ to_beat }) => to_beat <= last.to_beat).map((report) => [report.window_id, report]),
    );
  const received = upToLast([...before.reports(), ...after.reports()]);
  const stored = async () => {
    const { items } = await whoosh.rest.get<{ items: backbeat.StoredReport[] }>(
      '/api/v1/backbeat/reports?limit=100',
    );
    return upToLast(items.map(({ report }) => report));
  };
  await expect.poll(stored, { timeout: WAIT.timeoutMs }).toEqual(received);
  expect(upToLast(typescript.reports())).toEqual(received);
  expect(after.reports()).not.toContainEqual(before.reports()[0]);

  for (const state of taskSummary.COUNTED_STATES) {
    const { items } = await whoosh.rest.get<{ items: unknown[] }>(`/api/v1/tasks?state=${state}`);
    expect([state, countOf(last, `tasks_${state}`)]).toEqual([state, items.length]);
  }
  expect(last.issues.map(({ description }) => description)).toContain(
    `tasks that have failed: ${repository.fullName}#${failing}`,
  );
  // On a busy machine, the one result can be late.
  expect(received.values().reduce((sum, report) => sum + report.on_time_reviews, 0)).toBeLessThanOrEqual(1);

  const { gateway, tokens } = whoosh.run.file();
  await runWhoosh(whoosh.directory, ['connect', gateway], tokens.admin);
  expect((await runWhoosh(whoosh.directory, ['agents'])).out).toContain(
    `${repository.fullName}#${running}: `,
  );
});
