import { expect, test } from 'vitest';
import type { Council, Task, Team } from '../page/src/live/live-data.ts';
import { waitsFor, type TaskContext } from '../page/src/parts/work/waits-for.ts';

// Only the fields that the rule reads.
const task = (change: Partial<Task>) => ({ kind: 'work', status: 'in_progress', ...change }) as Task;
const council = (change: Partial<Council>) => change as Council;
const team = (status: Team['status'], waitingFor: string | null = null) =>
  ({ status, waiting_for: waitingFor }) as Team;
const PULL = { number: 8, url: '', state: 'open', checks: 'none' } as const;
const none: TaskContext = { council: undefined, team: undefined };

test.each<[string, Task, Partial<TaskContext>, string | RegExp | null]>([
  ['a completed task', task({ status: 'completed' }), {}, null],
  [
    'a plan that is not merged',
    task({ kind: 'brief', status: 'completed', pull_request: PULL }),
    {},
    /^you: read the plan in pull request #8/,
  ],
  [
    'a merged plan',
    task({ kind: 'brief', status: 'completed', pull_request: { ...PULL, state: 'merged' } }),
    {},
    null,
  ],
  ['a cancelled task', task({ status: 'cancelled' }), {}, null],
  [
    'an issue without a label for work',
    task({ kind: 'other', status: 'open' }),
    {},
    /^a label: `chorus-entrypoint`/,
  ],
  ['a brief without a council', task({ kind: 'brief', status: 'open' }), {}, 'a council'],
  ['work without a team', task({ status: 'open' }), {}, 'a team'],
  [
    'a forming council',
    task({ kind: 'brief' }),
    {
      council: council({ status: 'forming', waiting_for: 'agents for qa-lead' }),
    },
    'agents for qa-lead',
  ],
  [
    'an active council',
    task({ kind: 'brief' }),
    { council: council({ status: 'active', waiting_for: 'votes of qa-lead' }) },
    'votes of qa-lead',
  ],
  [
    'a failed council',
    task({ kind: 'brief' }),
    { council: council({ status: 'failed' }) },
    /^you: .*open it again/,
  ],
  [
    'a team without a suitable agent',
    task({ status: 'waiting' }),
    { team: team('waiting', 'a suitable agent for executor (rust)') },
    'a suitable agent for executor (rust)',
  ],
  [
    'a composed team',
    task({ status: 'assigned' }),
    { team: team('composed', 'the start of the agents for executor') },
    'the start of the agents for executor',
  ],
  [
    'a working team',
    task({}),
    { team: team('working', 'the result of the reviewer in round 2') },
    'the result of the reviewer in round 2',
  ],
  [
    'a team whose work a person reviews',
    task({ status: 'in_review' }),
    { team: { ...team('in_review'), reason: 'the agent asks a question: which format?' } },
    /^you: the agent asks a question: which format\? Look at the issue/,
  ],
  ['a failed team', task({ status: 'waiting' }), { team: team('failed') }, /^you: .*Mention `@whoosh`/],
])('the page says what %s waits for', (_name, given, context, expected) => {
  const text = waitsFor(given, { ...none, ...context });
  if (expected instanceof RegExp) expect(text).toMatch(expected);
  else expect(text).toBe(expected);
});
