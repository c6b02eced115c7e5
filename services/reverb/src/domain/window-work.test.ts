import { backbeat } from '@whoosh/contracts';
import { numbersOf, referenceReports } from '@whoosh/testkit/reference-model';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { fold, issuesOf, reportsOf, WrittenStream } from '../../test/written-stream.ts';
import { type BookCheckpoint } from './checkpoint.ts';
import { FILE_LIST_CHARACTERS_MAX } from './file-lists.ts';
import { WindowAggregator } from './window-aggregator.ts';

const changes = (task: string, files: readonly string[], repository = 'acme/shop') => ({
  task_id: task,
  metadata: { repository, files },
});

test('an overlap names the agents and the number of files, but no file, task or repository', () => {
  const stream = new WrittenStream()
    .claim('b', 0, changes('task-1', ['src/cart.ts', 'secret.md', 'own.ts']))
    .at(1)
    .claim('a', 1, changes('task-2', ['secret.md', 'src/cart.ts']))
    .claim('c', 1, changes('task-3', ['other.ts', 'other.ts']))
    .close(0, 3);
  const [report] = reportsOf(stream);
  expect(report?.issues).toEqual([
    {
      severity: 'warning',
      category: 'overlapping_work',
      count: 2,
      description: 'agents that change the same files as another one (2 files): a, b',
    },
  ]);
  expect(JSON.stringify(report)).not.toMatch(/cart|secret\.md|acme|task-/);
});

test.each([
  ['in another repository', changes('2', ['a.ts'], 'acme/blog'), false, undefined],
  ['for the same task', changes('1', ['a.ts']), false, undefined],
  ['after the first agent has completed', changes('2', ['a.ts']), true, undefined],
  ['before the first agent has completed', changes('2', ['a.ts']), false, 2],
])('the same file %s', (_, second, isAfter, count) => {
  const stream = new WrittenStream().claim('a', 0, changes('1', ['a.ts']));
  if (!isAfter) stream.at(1).claim('b', 1, second);
  stream.at(2).claim('a', 2, { state: 'completed', task_id: '1' });
  if (isAfter) stream.at(3).claim('b', 3, second);
  expect(issuesOf(reportsOf(stream.close(0, 3))[0])['overlapping_work']).toBe(count);
});

test('a promise with a due beat is not shortened, breaks once, and its agent is late until it completes', () => {
  const stream = new WrittenStream();
  for (let beat = 0; beat < 112; beat += 1) {
    const state = beat < 110 ? 'executing' : 'completed';
    stream
      .at(beat)
      .claim('a', beat, { state, beats_left: Math.max(0, 101 - beat), metadata: { due_beat: 101 } });
    if (beat % 4 === 3) stream.close(beat - 3, beat);
  }
  const issues = reportsOf(stream).map(issuesOf);
  expect(issues.slice(0, 25).flatMap(Object.keys)).toEqual([]);
  expect(issues.slice(25)).toEqual([{ broken_promises: 1, late_agents: 1 }, { late_agents: 1 }, {}]);
});

test('an agent is quiet when its last claim says five minutes', () => {
  const stream = new WrittenStream()
    .claim('awake', 0, { metadata: { quiet_seconds: 400 } })
    .at(1)
    .claim('awake', 1)
    .claim('slow', 1, { metadata: { quiet_seconds: 299 } })
    .claim('quiet', 1, { metadata: { quiet_seconds: 300 } })
    .close(0, 3);
  expect(reportsOf(stream)[0]?.issues).toMatchObject([
    { category: 'quiet_agents', count: 1, description: 'agents that are quiet for 5 min or more: quiet' },
  ]);
});

test('10,000 agents with too many files give a valid report that says who was not compared, and the room is free again', () => {
  const stream = new WrittenStream();
  const files = (agent: number) => ['README.md', `${agent}/`.padEnd(1_000, 'x')];
  for (let agent = 0; agent < 10_000; agent += 1)
    stream.claim(`a${agent}`, 0, changes(`${agent}`, files(agent)));
  stream
    .close(0, 3)
    .claim('a', 4, changes('1', files(-1)))
    .claim('b', 4, changes('2', files(-2)))
    .close(4, 7);
  const [first, second] = reportsOf(stream).map((report) => backbeat.BarReport.parse(report));
  const { overlapping_work: compared = 0, files_not_compared: others = 0 } = issuesOf(first);
  expect(compared + others).toBe(10_000);
  expect(compared).toBeLessThan(FILE_LIST_CHARACTERS_MAX / 1_000);
  expect(first?.issues[0]?.description).toMatch(/\(1 file\): a0, a1, .* and \d+ more$/);
  expect(issuesOf(second)).toMatchObject({ overlapping_work: 2 });
});

const anyClaim = fc.record({
  agent: fc.constantFrom('a', 'b', 'c'),
  isAhead: fc.boolean(),
  state: fc.constantFrom('executing', 'executing', 'blocked', 'completed'),
  task_id: fc.constantFrom('1', '2', undefined),
  metadata: fc.record(
    {
      repository: fc.constantFrom('r', 'r', 's'),
      files: fc.subarray(['x', 'y']),
      due_beat: fc.nat(12),
      quiet_seconds: fc.constantFrom(0, 300),
    },
    { requiredKeys: ['repository'] },
  ),
});

test('the reports equal those of the reference model, also after a restart from a checkpoint', async () => {
  const anyBeats = fc.array(fc.array(anyClaim, { maxLength: 4 }), { minLength: 12, maxLength: 12 });
  await fc.assert(
    fc.property(anyBeats, (beats) => {
      const stream = new WrittenStream();
      for (const [beat, claims] of beats.entries()) {
        stream.at(beat + 0.5);
        for (const { agent, isAhead, ...rest } of claims) stream.claim(agent, beat + Number(isAhead), rest);
        if (beat % 4 === 3) stream.close(beat - 3, beat);
      }
      const reports = reportsOf(stream);
      expect(reports.map(numbersOf)).toEqual(referenceReports(stream.messages));
      const cut = stream.messages.findIndex(({ subject }) => subject.includes('.close.')) + 1;
      const before = new WindowAggregator();
      fold(stream.messages.slice(0, cut), before);
      const restored = WindowAggregator.restore(
        JSON.parse(JSON.stringify(before.checkpoint())) as BookCheckpoint,
      );
      expect(fold(stream.messages.slice(cut), restored).map(({ report }) => report)).toEqual(
        reports.slice(1),
      );
    }),
  );
});
