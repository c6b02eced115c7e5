import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { priorityOf, taskType } from './classify.ts';
import { readable } from './task-text.ts';
import { type TaskType } from './task-types.ts';

interface Labelled {
  readonly title: string;
  readonly body: string;
  readonly labels: string[];
  readonly type: TaskType;
}

const read = (file: string) =>
  JSON.parse(readFileSync(new URL(`../../fixtures/${file}`, import.meta.url), 'utf8')) as Labelled[];

/** The limits are a little below the accuracy in the README, so that a worse vocabulary fails the test. */
const SETS = [
  { name: 'English issues', issues: read('labelled-issues.json'), min: 0.95, minWithoutLabels: 0.85 },
  {
    name: 'issues in other languages',
    issues: read('issues-in-other-languages.json'),
    min: 0.97,
    minWithoutLabels: 0.93,
  },
];

const accuracy = (issues: readonly Labelled[]) => {
  const wrong = issues.filter((issue) => taskType(readable(issue)).type !== issue.type);
  return {
    share: 1 - wrong.length / issues.length,
    wrong: wrong.map((issue) => `${issue.type} read as ${taskType(readable(issue)).type}: ${issue.title}`),
  };
};

test.for(SETS)('gives $name the types of their labels', ({ issues, min }, { annotate }) => {
  const { share, wrong } = accuracy(issues);
  void annotate([`accuracy ${share.toFixed(3)} of ${issues.length}`, ...wrong].join('\n'));
  expect(share).toBeGreaterThanOrEqual(min);
});

test.for(SETS)(
  'gives $name the same types without their labels, with lower accuracy',
  ({ issues, minWithoutLabels }, { annotate }) => {
    const { share, wrong } = accuracy(issues.map((issue) => ({ ...issue, labels: [] })));
    void annotate([`accuracy without labels ${share.toFixed(3)} of ${issues.length}`, ...wrong].join('\n'));
    expect(share).toBeGreaterThanOrEqual(minWithoutLabels);
  },
);

test.for([
  { title: 'Fix login', body: '', labels: [], type: 'bug_fix' },
  { title: 'feat: CSV export', body: '', labels: [], type: 'feature_development' },
  { title: 'chore(deps): bump zod', body: '', labels: [], type: 'maintenance' },
  { title: 'Something else entirely', body: '', labels: [], type: 'feature_development' },
  { title: 'Task', body: 'It is slow: a page takes long, high latency.', labels: [], type: 'optimization' },
  { title: '[Refactor] Checkout', body: '', labels: [], type: 'refactoring' },
  { title: '【bug】登录', body: '', labels: [], type: 'bug_fix' },
  { title: 'Añadir avisos por Slack', body: '', labels: [], type: 'integration' },
  { title: 'Das Menü liegt hinter dem Bild', body: '', labels: [], type: 'bug_fix' },
  { title: 'Look at this', body: '```\npanic: nil pointer\n```', labels: ['research'], type: 'research' },
])('reads "$title" $labels as $type', ({ title, body, labels, type }) => {
  expect(taskType(readable({ title, body, labels })).type).toBe(type);
});

test('names the words that led to the type', () => {
  const { evidence } = taskType(
    readable({ title: 'App crashes', body: 'Steps to reproduce', labels: ['Bug'] }),
  );
  expect(evidence).toEqual(['label: "bug"', 'title: "crashes"', 'body: "steps to reproduce"']);
});

test('names these words as written in other languages', () => {
  const { evidence } = taskType(readable({ title: 'Größe falsch', body: 'Stürzt ab.', labels: ['Fehler'] }));
  expect(evidence).toEqual(['label: "fehler"', 'title: "falsch"', 'body: "stürzt ab"']);
});

test.for([
  { labels: ['priority/critical'], body: '', priority: 'critical' },
  { labels: ['P1'], body: '', priority: 'high' },
  { labels: ['Priority-Normal (Not urgent)'], body: '', priority: 'medium' },
  { labels: ['priority: low'], body: 'an outage', priority: 'low' },
  { labels: [], body: 'We have an outage', priority: 'critical' },
  { labels: [], body: '', priority: 'medium' },
])('takes priority $priority from $labels "$body"', ({ labels, body, priority }) => {
  expect(priorityOf(readable({ title: '', body, labels }))).toBe(priority);
});

test('any text gets the same type each time, in bounded time', async () => {
  const text = fc.record({
    title: fc.string(),
    body: fc.oneof(
      fc.string({ maxLength: 2_000 }),
      fc.constant('`'.repeat(200_000)),
      fc.constant('move a '.repeat(50_000)),
    ),
    labels: fc.array(fc.string(), { maxLength: 5 }),
  });
  await fc.assert(
    fc.property(text, (one) => {
      expect(taskType(readable(one))).toEqual(taskType(readable(one)));
    }),
    { numRuns: 50 },
  );
});
