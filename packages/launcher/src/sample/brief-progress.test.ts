import { expect, test } from 'vitest';
import {
  deployedCouncilAgents,
  followBrief,
  applyEvent,
  unfinishedSteps,
  type ReceivedEvent,
  type BriefProgress,
} from './brief-progress.ts';

const task = (revision: number, what = 'opened'): ReceivedEvent => ({
  type: `whoosh.task.${what}.v1`,
  data: {
    id: 'task-1',
    revision,
    repository: 'acme/orders',
    number: 7,
    title: 'Design Brief',
    kind: 'brief',
  },
});
const seat = (role: string, agent_id: string | null) => ({
  role,
  agent_id,
  status: agent_id === null ? 'open' : 'claimed',
});
const council = (what: string, revision: number, ...seats: ReturnType<typeof seat>[]): ReceivedEvent => ({
  type: `whoosh.council.${what}.v1`,
  data: {
    id: 'council-1',
    revision,
    task_id: 'task-1',
    status: what,
    core_agents: seats,
    optional_agents: [],
  },
});
const deployment = (what: string, revision: number, agent_id: string): ReceivedEvent => ({
  type: `whoosh.deployment.${what}.v1`,
  data: { id: `d-${agent_id}`, revision, owner_id: 'council-1', agent_id, role: 'qa-lead', status: what },
});

function tell(...events: ReceivedEvent[]): { job: BriefProgress; lines: string[] } {
  const lines: string[] = [];
  let job = followBrief('acme/orders', 7);
  for (const event of events) {
    const next = applyEvent(job, event);
    job = next.job;
    lines.push(...next.lines);
  }
  return { job, lines };
}

const whole = [
  task(1),
  council('forming', 1, seat('qa-lead', null)),
  deployment('wanted', 1, 'qa-1'),
  deployment('running', 2, 'qa-1'),
  council('role_claimed', 2, seat('qa-lead', 'qa-1')),
  council('active', 3, seat('qa-lead', 'qa-1')),
  deployment('healthy', 3, 'qa-1'),
];

test('prints each step of the workflow once and in order', () => {
  const { job, lines } = tell(...whole);
  expect(lines).toEqual([
    'brief seen: acme/orders#7 "Design Brief"',
    'council forming: qa-lead',
    'agent running: qa-1 (qa-lead)',
    'seat taken: qa-lead by qa-1',
    'council formed: qa-lead (qa-1)',
    'agent on the beat: qa-1 (qa-lead)',
  ]);
  expect(unfinishedSteps(job)).toEqual([]);
  expect(deployedCouncilAgents(job)).toEqual(['qa-1']);
});

test('ignores repeated events', () => {
  const once = tell(...whole);
  expect(tell(...whole, ...whole)).toEqual(once);
});

test('ignores other issues and other councils', () => {
  const other: ReceivedEvent = {
    type: 'whoosh.task.opened.v1',
    data: { id: 'task-2', revision: 1, repository: 'acme/orders', number: 8 },
  };
  const foreign: ReceivedEvent = {
    type: 'whoosh.council.forming.v1',
    data: { id: 'council-2', revision: 1, task_id: 'task-2' },
  };
  expect(tell(task(1), other, foreign).lines).toHaveLength(1);
});

test('names each unfinished step, in order', () => {
  expect(unfinishedSteps(followBrief('acme/orders', 7))[0]).toBe('acme/orders#7 was not seen');
  expect(unfinishedSteps(tell(task(1)).job)).toContain('no council is forming');
  expect(unfinishedSteps(tell(...whole.slice(0, 3)).job)).toContain('the seat qa-lead is not taken');
  const failed = tell(...whole.slice(0, 6), deployment('failed', 9, 'qa-1'));
  expect(unfinishedSteps(failed.job)).toEqual(['qa-1 is failed']);
});

test('waits for required seats only', () => {
  const open = { ...seat('ux-lead', null), required: false };
  expect(
    unfinishedSteps(tell(...whole, council('seat_changed', 4, seat('qa-lead', 'qa-1'), open)).job),
  ).toEqual([]);
  const required = { ...seat('eng-lead', null), required: true };
  expect(
    unfinishedSteps(tell(...whole, council('seat_changed', 4, seat('qa-lead', 'qa-1'), required)).job),
  ).toEqual(['the seat eng-lead is not taken']);
});

test('counts only agents that were deployed for the council', () => {
  const { job } = tell(task(1), council('active', 3, seat('qa-lead', 'another-agent')));
  expect(unfinishedSteps(job)).toContain('no deployed agent sits in the council');
});
