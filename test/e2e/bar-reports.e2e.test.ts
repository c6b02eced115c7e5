/** What a program on NATS learns about real work from BarReports alone. */
import { backbeat, taskSummary } from '@whoosh/contracts';
import { until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { runWhoosh } from '../main-workflow/command-line.ts';
import { startWhoosh } from '../main-workflow/running-whoosh.ts';
import { SCRIPT_AGENT, UserRepository } from '../main-workflow/user-repository.ts';

const WAIT = { timeoutMs: 120_000, everyMs: 500 };

test('reports count the tasks as the REST API does, and name the one that has failed', async () => {
  await using whoosh = await startWhoosh({
    inOneProcess: true,
    env: { ...SCRIPT_AGENT, BACKBEAT_TEMPO_BPM: '60' },
  });
  let issues: backbeat.ReportIssue[] = [];
  whoosh.nats.subscribe(backbeat.reports.subject.at({ cluster: whoosh.cluster }), {
    callback: (_failure, message) => void ({ issues } = backbeat.BarReport.parse(message.json())),
  });
  const countOf = (state: string, among = issues) =>
    among.find(({ category }) => category === `tasks_${state}`)?.count ?? 0;
  const repository = await (await UserRepository.create(whoosh, 'notes', { 'README.md': '# Notes' })).watch();
  const running = await repository.order('sleep 600');
  const failing = await repository.order('exit 1');
  const { number } = await repository.pullOf(await repository.order('echo hello > notes.md'));
  await until(() => repository.api('POST', `/pulls/${number}/merge`, { Do: 'merge' }).then(() => true), WAIT);

  const last = await until(
    () => ['working', 'failed', 'done'].every((state) => countOf(state) === 1) && issues,
    WAIT,
  );
  for (const state of taskSummary.COUNTED_STATES) {
    const { items } = await whoosh.rest.get<{ items: unknown[] }>(`/api/v1/tasks?state=${state}`);
    expect([state, countOf(state, last)]).toEqual([state, items.length]);
  }
  expect(last.map(({ description }) => description)).toContain(
    `tasks that have failed: ${repository.fullName}#${failing}`,
  );

  const { gateway, tokens } = whoosh.run.file();
  await runWhoosh(whoosh.directory, ['connect', gateway], tokens.admin);
  expect((await runWhoosh(whoosh.directory, ['agents'])).out).toContain(
    `${repository.fullName}#${running}: `,
  );
});
