/** Answers for the monitor and the orchestrator, with 200 tasks. The newest one has details and a diff. */
import { randomUUID } from 'node:crypto';
import { type Bus } from '@whoosh/bus';
import { CallError, repositories, taskDetails, tasks, usage, work } from '@whoosh/contracts';
import { cloudEventOf, taskWithBody } from '@whoosh/contracts/testing';

export const HOSTILE = '<img src=x onerror="document.title=1">';
export const REPOSITORY_ID = '018f0000-0000-7000-8000-00000000aaaa';
export const [EXECUTOR, REVIEWER] = ['executor-1', 'reviewer-1'];
const [HEAD, EARLIER] = ['4f296ad3'.repeat(5), '0be1d6fc'.repeat(5)];
const HOME = 'https://git.example/acme/orders';
const TITLES = [
  `Retry failed payments of ${'very-long-name-without-any-space-'.repeat(5)}orders ${HOSTILE}`,
  'Fix the crash when an order has no lines',
  'Show the delivery date in the list of orders, also for orders that were imported from the old shop before 2024',
  'Update the documentation of the export',
];

const ago = (minutes: number): string => new Date(Date.now() - minutes * 60_000).toISOString();
export const idOf = (number: number): string => `018f0000-0000-7000-8000-${String(number).padStart(12, '0')}`;

export function playedTask(number: number, more: Partial<tasks.TaskWithBody> = {}): tasks.TaskWithBody {
  const index = Math.abs(200 - number);
  const state = ['working', ...tasks.TASK_STATES, 'done', 'done', 'done'][index % 11] as tasks.TaskState;
  const pull = { number: number + 200, url: `${HOME}/pulls/${number + 200}`, checks: 'pending' } as const;
  return taskWithBody({
    id: idOf(number),
    number,
    state,
    title: TITLES[index % TITLES.length] ?? '',
    body: 'Payments fail when the bank is slow. Retry **twice**.',
    repository_id: REPOSITORY_ID,
    repository: 'acme/orders',
    url: `${HOME}/issues/${number}`,
    labels: ['bug', 'bzzz-task'],
    branch: `whoosh/${number}-retry-failed-payments`,
    requested_by: index % 2 === 0 ? 'dev' : 'operator',
    pull_request: state === 'waiting' ? null : { ...pull, state: state === 'done' ? 'merged' : 'draft' },
    updated_at: ago(index * 7),
    ...more,
  });
}

function playedDetails(task: tasks.TaskWithBody): taskDetails.TaskDetails {
  const entries = [
    { kind: 'asked', text: 'dev asked for this work in WHOOSH.' },
    { kind: 'started', text: 'An agent started to work.' },
    {
      kind: 'pushed',
      text: 'claude pushed commit 0be1d6fc0b.',
      body: `Payments are retried twice.\n\n${'- A detail.\n'.repeat(12)}`,
      url: `${HOME}/commit/${EARLIER}`,
    },
    { kind: 'checks', text: 'Checks passed: npm test.', tone: 'good' },
    {
      kind: 'review',
      text: 'claude reviewed commit 0be1d6fc0b and asked for changes.',
      tone: 'bad',
      body: `\`pay()\` can charge twice. ${HOSTILE}`,
    },
    { kind: 'reply', text: 'dev wrote to the agent.', body: 'Use an idempotency key.', is_read: true },
  ] as const;
  const agent = { attempt: 1, profile: 'claude', is_shared: false, has_expired: false, started_at: ago(9) };
  const check = { name: 'npm test', status: 'passed', exit_code: 0, output: '12 passed' } as const;
  const isRunning = task.state === 'working';
  return {
    task,
    now: isRunning ? 'An agent works on the feedback.' : 'The work was stopped.',
    started_at: task.created_at,
    ended_at: isRunning ? null : ago(0),
    timeline: entries.map((entry, index) => ({
      key: `${index}`,
      at: ago(9 - index),
      attempt: 1,
      by: null,
      tone: 'neutral',
      ...entry,
    })),
    is_timeline_cut: false,
    times: {
      waiting_ms: 4_000,
      setup_ms: 21_000,
      agent_ms: 185_000,
      checks_ms: 62_000,
      proof_ms: 300,
      review_ms: 15_000,
      ci_ms: 0,
      unknown_ms: 0,
    },
    agents: [
      {
        ...agent,
        agent_id: REVIEWER,
        role: 'reviewer',
        round: 2,
        state: 'ended',
        has_expired: true,
        ended_at: ago(4),
      },
      {
        ...agent,
        agent_id: EXECUTOR,
        role: 'executor',
        round: 3,
        state: isRunning ? 'working' : 'ended',
        ended_at: null,
      },
    ],
    evidence: {
      head: HEAD,
      checks: {
        commit: HEAD,
        verdict: 'unknown',
        items: [check, { ...check, name: 'lint', status: 'could_not_run' }],
      },
      proof: {
        commit: EARLIER,
        verdict: 'proven',
        kind: 'fix',
        is_kind_claimed: false,
        tests: ['retries twice'],
        weakened: [],
      },
      untested: {
        commit: HEAD,
        state: 'finished',
        summary: '1 of 2 changes is untested',
        places: [
          {
            path: 'src/cart.ts',
            line: 2,
            end_line: 2,
            kind: 'branch',
            code: 'if (a <b)',
            url: 'https://git.example/cart.ts#L2',
          },
        ],
      },
      review: {
        commit: EARLIER,
        outcome: 'changes_requested',
        agent: 'claude',
        summary: '',
        findings: [{ path: 'src/pay.ts', line: 12, blocking: true, text: 'It can charge twice.' }],
      },
      no_review_reason: null,
      notices: [],
    },
    refusals: isRunning
      ? { stop: null, retry: 'It runs.', reply: null }
      : { stop: 'No.', retry: null, reply: 'The task is cancelled.' },
  };
}

const FILE = {
  status: 'modified',
  is_binary: false,
  is_cut: false,
  additions: 0,
  deletions: 0,
  hunks: [],
} as const;
const LINES = [
  ' export function pay(order) {',
  '-  return charge(order);',
  `+  return retry(() => charge(order)); // ${HOSTILE} ${'long '.repeat(30)}`,
  ' }',
];
const DIFF = taskDetails.TaskDiff.parse({
  source: 'pull_request',
  url: `${HOME}/pulls/400/files`,
  notices: ['The lines of 1 file are left out: the limit for one file is 256 KiB.'],
  files: [
    {
      ...FILE,
      path: 'src/pay.ts',
      additions: 1,
      deletions: 1,
      hunks: [{ old_start: 11, new_start: 11, lines: LINES }],
    },
    {
      ...FILE,
      path: 'large.txt',
      additions: 400,
      hunks: [{ old_start: 0, new_start: 1, lines: Array(400).fill('+a') }],
    },
    { ...FILE, path: 'logo.png', status: 'added', is_binary: true },
    { ...FILE, path: 'src/new.ts', old_path: 'src/old.ts', status: 'renamed' },
    { ...FILE, path: 'package-lock.json', is_cut: true, additions: 9_000 },
  ],
});

export interface PlayedTasks {
  /** The names of the calls that change something, with their requests. */
  readonly calls: [string, object][];
  /** Stores the task, and publishes its event. */
  change(number: number, more: Partial<tasks.TaskWithBody>): Promise<tasks.TaskWithBody>;
}

export function playTasks(bus: Bus): PlayedTasks {
  const all = new Map(
    Array.from({ length: 200 }, (_, index) => [
      idOf(index + 1),
      playedTask(index + 1, { created_at: ago(9) }),
    ]),
  );
  const calls: PlayedTasks['calls'] = [];
  const find = async ({ id }: { id: string }) =>
    all.get(id) ?? Promise.reject(new CallError('not_found', 'There is no such task.'));
  const change: PlayedTasks['change'] = async (number, more) => {
    const before = all.get(idOf(number)) ?? playedTask(number);
    const task = { ...before, ...more, revision: before.revision + 1 };
    all.set(task.id, task);
    const data = { ...task, change: { from: 'open', to: 'open', reason: 'test', by: 'test' } };
    const event = cloudEventOf(tasks.taskChanged, { id: randomUUID(), subject: task.id, data });
    await bus.publishToStream(tasks.taskChanged.subject.at(task), event, { id: event.id });
    return task;
  };
  bus.serve(tasks.listTasks, async ({ q = '', state, cursor, limit, unfinished }) => {
    const found = [...all.values()]
      .filter(
        (task) =>
          !unfinished &&
          task.title.includes(q) &&
          (state ?? task.state) === task.state &&
          task.id < (cursor ?? 'z'),
      )
      .toReversed();
    return {
      items: found.slice(0, limit),
      next_cursor: found.length > limit ? (found[limit - 1]?.id ?? null) : null,
    };
  });
  bus.serve(repositories.listRepositories, async () => ({ items: [], next_cursor: null }));
  bus.serve(tasks.getTask, find);
  bus.serve(taskDetails.getDetails, async (request) => playedDetails(await find(request)));
  bus.serve(taskDetails.getDiff, async () => DIFF);
  bus.serve(work.replyToTask, async (request) => {
    calls.push(['reply', request]);
    return { attempt: 1, feedback: 2 };
  });
  bus.serve(tasks.cancelTask, async (request) => {
    calls.push(['stop', request]);
    return change(200, { state: 'stopped' });
  });
  bus.serve(taskDetails.retryTask, async (request) => {
    if (calls.push(['retry', request]) === 3)
      throw new CallError('failed_precondition', 'Its issue is closed.');
    return change(200, { state: 'working', attempt: 2 });
  });
  const spent = {
    calls: 9,
    tokens: { input: 41_000, cache_read: 0, cache_write: 0, output: 3_000 },
    cost_usd: 0.42,
  };
  bus.serve(usage.usageSummary, async () => ({
    ...spent,
    items: [...all.keys()].slice(0, 200).map((name) => ({ ...spent, name })),
    budgets: [],
  }));
  return { calls, change };
}
