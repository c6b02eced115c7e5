import type { taskDetails, tasks } from '@whoosh/contracts';
import { taskView } from '@whoosh/contracts/testing';
import { expect, test } from 'vitest';
import { CliError, EXIT } from '../cli-error.ts';
import { type Context } from '../context.ts';
import { type RestClient } from '../rest/rest-client.ts';
import { followTask } from './follow-task.ts';
import { type LogOptions, printLogs } from './task-logs.ts';

const AT = '2026-01-01T10:00:00Z';
const PULL = { number: 2, url: 'http://g/pulls/2', state: 'open', checks: 'none' } as const;
const RESULT = { round: 1, outcome: 'done', reason: null, feedback: 0 } as const;
const READY = { status: 'in_review', pull_request: PULL, result: RESULT } as const;

interface Moment {
  readonly task?: Partial<tasks.TaskView>;
  /** What each agent has said so far, one part for each text. Only the last one still works. */
  readonly said?: Record<string, string[]>;
  readonly agent?: Partial<taskDetails.TaskAgent>;
  readonly timeline?: string[];
  readonly trouble?: 'outage' | 'cut';
}

/** The REST API shows one moment after each wait, and then stays at the last one. */
async function play(
  moments: readonly Moment[],
  command: (context: Context) => Promise<void>,
  isJson = false,
) {
  const [out, errors] = [[] as string[], [] as string[]];
  let [index, nowMs] = [0, 0];
  const moment = () => moments[Math.min(index, moments.length - 1)]!;
  const get = async () => {
    const { task, said = {}, agent, timeline = [], trouble } = moment();
    if (trouble === 'outage') throw new CliError(EXIT.unavailable, 'No answer.');
    const agents = Object.keys(said).map((role, at, { length }) => {
      const state = at === length - 1 ? 'working' : 'ended';
      return {
        agent_id: role,
        role,
        attempt: 1,
        round: at + 1,
        state,
        started_at: AT,
        ended_at: null,
        ...agent,
      };
    });
    const entries = timeline.map((text) => ({ key: text, at: AT, attempt: 1, text }));
    return {
      task: taskView({ status: 'in_progress', ...task }),
      agents,
      now: 'It works.',
      timeline: entries,
    };
  };
  const readEvents: RestClient['readEvents'] = async (path, lastId, onEvent) => {
    const { said, trouble } = moment();
    for (const [at, text] of said![path.split('/')[4]!]!.entries()) {
      const data = JSON.stringify({ entries: [{ at: AT, kind: 'message', id: text, text }] });
      if (at > Number(lastId ?? -1)) onEvent({ event: 'transcript', id: String(at), data });
    }
    if (trouble !== 'cut') onEvent({ event: 'end', data: '{}' });
  };
  const terminal = {
    write: (line: string) => out.push(line),
    writeError: (line: string) => errors.push(line),
  };
  const wait = async (ms: number) => {
    [index, nowMs] = [index + 1, nowMs + ms];
    if (index > 1_000) throw new Error('The command has not ended.');
  };
  const context = { rest: { get, readEvents }, terminal, isJson, nowMs: () => nowMs, wait };
  const code = await command(context as unknown as Context).then(
    () => 0,
    (error: CliError) => (errors.push(error.message), error.exitCode),
  );
  return {
    code,
    out: out.map((line) => line.replace(/^\d\d:\d\d:\d\d +/, '').trim()).filter(Boolean),
    errors,
  };
}

const logs = (options: LogOptions) => (context: Context) => printLogs(context, 'a', options);

test('the logs go on over agents and lost connections, without a gap or a repetition', async () => {
  const executor = ['one', 'two', 'three'];
  const moments: Moment[] = [
    {},
    { said: { executor: ['one'] } },
    { said: { executor: ['one', 'two'] }, trouble: 'cut' },
    { trouble: 'outage' },
    { said: { executor, reviewer: ['fine'] }, task: READY },
    { said: { executor, reviewer: ['fine', 'bye'] }, task: READY },
  ];
  expect(await play(moments, logs({ follow: true }))).toEqual({
    code: 0,
    out: [
      '── executor, round 1 ──',
      ...executor,
      '── reviewer, round 2 ──',
      'fine',
      'bye',
      `The pull request waits for your review: ${PULL.url}`,
    ],
    errors: ['  … It works.', expect.stringContaining('does not answer'), '  … WHOOSH answers again.'],
  });
});

test('an unread message keeps the logs open for the next round', async () => {
  const replied = { ...READY, feedback: 1 };
  const answered = { ...replied, result: { ...RESULT, feedback: 1 } };
  const moments = [{ task: replied }, { task: answered, said: { executor: ['again'] } }];
  expect((await play(moments, logs({ follow: true }))).out).toContain('again');
});

test.each<[string, Moment[], LogOptions, number, string]>([
  ['stopped work', [{ task: { status: 'cancelled' } }], { follow: true }, 1, 'was stopped'],
  ['a long outage', [{}, { trouble: 'outage' }], { follow: true }, 3, 'No answer.'],
  ['a cut transcript', [{ said: { executor: [] }, trouble: 'cut' }], {}, 3, 'connection broke'],
  ['no agent', [{}], {}, 0, 'No agent has written anything yet'],
  ['an earlier attempt', [{ task: { attempt: 2 }, said: { executor: ['old'] } }], {}, 0, 'No agent'],
  [
    "a shared agent's other task",
    [{ said: { executor: ['other'] }, agent: { is_shared: true, started_at: '2026-01-02T00:00:00Z' } }],
    {},
    0,
    'No agent',
  ],
])('the logs end at %s', async (_name, moments, options, code, text) => {
  const result = await play(moments, logs(options));
  expect([result.code, result.out, result.errors.at(-1)]).toEqual([code, [], expect.stringContaining(text)]);
});

test('with --json, each line of the output is an entry with its agent', async () => {
  const { out } = await play([{ said: { executor: ['one'] }, task: READY }], logs({ follow: true }), true);
  expect(out.map((line) => JSON.parse(line) as unknown)).toMatchObject([
    { role: 'executor', round: 1, text: 'one' },
  ]);
});

test('follow prints each entry of the timeline once, also after an outage', async () => {
  const moments: Moment[] = [
    { timeline: ['Asked.'] },
    { trouble: 'outage' },
    { timeline: ['Asked.', 'Pushed.'], task: READY },
  ];
  expect(await play(moments, (context) => followTask(context, 'a'))).toMatchObject({
    code: 0,
    out: ['Asked.', 'Pushed.', `The pull request waits for your review: ${PULL.url}`],
  });
});
