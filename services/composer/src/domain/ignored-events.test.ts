import { tasks } from '@whoosh/contracts';
import { agentView, deploymentView, taskView } from '@whoosh/contracts/testing';
import { expect, test } from 'vitest';
import { ignoresAgentEvent, ignoresTaskEvent } from './ignored-events.ts';

test.for<[string, Partial<tasks.TaskView>, string, boolean]>([
  ['a new brief', { revision: 1, kind: 'brief' }, 'webhook', true],
  ['new work', { revision: 1 }, 'webhook', false],
  ['work that became a brief', { kind: 'brief' }, 'webhook', false],
  ['a result', {}, 'agent:a', false],
  ['the echo of a team', {}, 'composer', true],
  ['the echo of a team while feedback may wait', { feedback: 1 }, 'composer', false],
])('the event of %s', ([, more, by, isIgnored]) => {
  const data = { ...taskView({ kind: 'work', revision: 3, attempt: 1, ...more }), change: { by } };
  expect(ignoresTaskEvent({ type: tasks.taskOpened.type, data })).toBe(isIgnored);
});

const deployed = { source: 'deployed', accepts_assignments: false, team_id: taskView().id } as const;
test.for<[string, string, object, boolean]>([
  ['deployment.failed', 'of a team', deploymentView({ owner_kind: 'team', desired: 'present' }), false],
  ['deployment.removed', 'of a team', deploymentView({ owner_kind: 'team', desired: 'absent' }), true],
  ['deployment.healthy', 'of a council', deploymentView({ owner_kind: 'council' }), true],
  ['agent.online', 'that works for a team', agentView({ ...deployed, activity: 'working' }), false],
  ['agent.registered', 'that does not work yet', agentView({ ...deployed, activity: 'idle' }), true],
  ['agent.registered', 'that takes tasks', agentView({ accepts_assignments: true }), false],
  ['agent.registered', 'of a profile', agentView({ source: 'profile', accepts_assignments: false }), false],
  ['assignment.accepted', 'of any agent', {}, false],
])('%s %s', ([name, , data, isIgnored]) => {
  expect(ignoresAgentEvent({ type: `whoosh.${name}.v1`, data })).toBe(isIgnored);
});
