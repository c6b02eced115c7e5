import { type agents, type tasks } from '@whoosh/contracts';
import { taskWithBody } from '@whoosh/contracts/testing';
import { expect, test } from 'vitest';
import { refusalOf } from './agent-rights.ts';

const FIRST = '0199a000-0000-7000-8000-000000000001';
const brief = taskWithBody({
  kind: 'brief',
  status: 'completed',
  council_id: FIRST,
  plan_request: { plan_number: 2, kind: 'amendment' },
});
const member: agents.AgentSeat = {
  agent_id: 'member',
  owner_kind: 'council',
  owner_id: 'second',
  task_id: brief.id,
  role: 'eng-lead',
  round: 0,
  generation: 1,
  has_ended: false,
};

test('a member of a further council may work although its task is completed', () => {
  expect(refusalOf({ generation: 1 }, member, brief)).toBeUndefined();
});

test.for<{ name: string; seat?: Partial<agents.AgentSeat>; task?: Partial<tasks.TaskView> }>([
  { name: 'its seat has ended', seat: { has_ended: true } },
  { name: 'it was replaced', seat: { generation: 2 } },
  { name: 'it belongs to the first council', seat: { owner_id: FIRST } },
  { name: 'it belongs to a team', seat: { owner_kind: 'team' } },
  { name: 'the brief wants no further council', task: { plan_request: undefined } },
  { name: 'the issue is closed', task: { issue_state: 'closed' } },
  { name: 'the label is gone', task: { kind: 'other' } },
  { name: 'the task is cancelled', task: { status: 'cancelled' } },
])('an agent of a completed brief is refused when $name', ({ seat, task }) => {
  const refusal = refusalOf({ generation: 1 }, { ...member, ...seat }, { ...brief, ...task });
  expect(refusal).toMatchObject({ code: 'permission_denied' });
});
