import { backbeat, taskSummary } from '@whoosh/contracts';
import { numbersOf, referenceReports } from '@whoosh/testkit/reference-model';
import { expect, test } from 'vitest';
import { fold, issuesOf, reportsOf, WrittenStream } from '../../test/written-stream.ts';
import { WindowAggregator } from './window-aggregator.ts';

const idOf = (number: number) => `01990000-0000-7000-8000-${String(number).padStart(12, '0')}`;
const task = (number: number) => ({ id: idOf(number), name: `acme/shop#${number}` });
const summary = (parts: Partial<taskSummary.TaskSummary> = {}) =>
  ({
    state: 'idle',
    metadata: { tasks: { counts: {}, working: [], needs_you: [], failed: [], ...parts } },
  }) as const;

test('a report has the last counts of its window, and names the tasks with a problem', () => {
  const stream = new WrittenStream()
    .claim('whoosh', 0, summary({ counts: { working: 9 } }))
    .at(2)
    .claim(
      'whoosh',
      2,
      summary({
        counts: { working: 3, failed: 12, done: 40 },
        working: [1, 2, 3].map(task),
        failed: [5, 4].map(task),
      }),
    )
    .claim('executor', 2, { task_id: idOf(1), metadata: { due_beat: 1 } })
    .claim('reviewer', 2, { task_id: idOf(1), metadata: { due_beat: 1 } })
    .claim('quiet', 2, { task_id: idOf(2), metadata: { quiet_seconds: 300 } })
    .claim('simulated', 2, { task_id: 'other', metadata: { quiet_seconds: 300 } })
    .close(0, 3);
  const reports = reportsOf(stream);
  expect(reports[0]?.issues.filter(({ category }) => taskSummary.isTaskCategory(category))).toEqual([
    { severity: 'info', category: 'tasks_working', count: 3 },
    {
      severity: 'warning',
      category: 'tasks_failed',
      count: 12,
      description: 'tasks that have failed: acme/shop#5, acme/shop#4 and 10 more',
    },
    {
      severity: 'warning',
      category: 'tasks_late',
      count: 1,
      description: 'tasks whose agent is late: acme/shop#1',
    },
    {
      severity: 'warning',
      category: 'tasks_quiet',
      count: 1,
      description: 'tasks whose agent is quiet: acme/shop#2',
    },
    { severity: 'info', category: 'tasks_done', count: 40 },
  ]);
  expect(reports.map(numbersOf)).toEqual(referenceReports(stream.messages));
});

test('only the configured agent can count tasks, and an idle installation differs from an unknown one', () => {
  const stream = new WrittenStream().claim('hive', 0, summary()).close(0, 3);
  expect(issuesOf(reportsOf(stream)[0])).toEqual({});
  expect(issuesOf(fold(stream.messages, new WindowAggregator('hive'))[0]?.report)).toEqual({
    tasks_working: 0,
  });
});

test('the largest summary fits into a claim, and its report into the schema', () => {
  const many = (length: number) =>
    Array.from({ length }, (_, index) => ({
      id: idOf(index),
      name: 'n'.repeat(taskSummary.NAME_CHARACTERS_MAX),
    }));
  const problems = many(taskSummary.PROBLEMS_NAMED_MAX);
  const largest = summary({
    counts: { failed: 1e9 },
    working: many(taskSummary.WORKING_NAMED_MAX),
    failed: problems,
    needs_you: problems,
  });
  const [report] = reportsOf(new WrittenStream().claim('whoosh', 0, largest).close(0, 3));
  expect(issuesOf(backbeat.BarReport.parse(report))).toEqual({ tasks_working: 0, tasks_failed: 1e9 });
});

test("an agent that has ended is not silent, and WHOOSH's own operations are no reviews", () => {
  const stream = new WrittenStream()
    .claim('whoosh', 0, { state: 'completed', task_id: 'scan:1' })
    .claim('finished', 0, { state: 'completed' })
    .claim('install', 0, { state: 'completed', metadata: { uncounted: true } })
    .claim('failed', 0, { state: 'failed' })
    .claim('lost', 0, { state: 'executing' })
    .close(0, 3)
    .close(4, 7);
  const [first, second] = reportsOf(stream);
  expect([first?.on_time_reviews, issuesOf(second)]).toEqual([1, { silent_agents: 1 }]);
});

test('a report about 10,000 late and quiet agents has less than 4 KiB', () => {
  const working = Array.from({ length: taskSummary.WORKING_NAMED_MAX }, (_, at) => task(at));
  const stream = new WrittenStream().claim('whoosh', 1, summary({ counts: { working: 10_000 }, working }));
  const metadata = { due_beat: 0, quiet_seconds: 600 };
  for (let at = 0; at < 10_000; at += 1)
    stream.claim(`agent-${at}`, 1, { state: 'executing', task_id: idOf(at), metadata });
  const [report] = reportsOf(stream.close(0, 3));
  expect(issuesOf(backbeat.BarReport.parse(report))).toMatchObject({
    late_agents: 10_000,
    quiet_agents: 10_000,
  });
  expect(JSON.stringify(report).length).toBeLessThan(4_096);
});
