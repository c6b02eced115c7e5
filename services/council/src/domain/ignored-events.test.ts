import { tasks } from '@whoosh/contracts';
import { deploymentView, taskView } from '@whoosh/contracts/testing';
import { expect, test } from 'vitest';
import { ignoresAgentEvent, ignoresTaskEvent } from './ignored-events.ts';

test.for<[string, Partial<tasks.TaskView>, boolean]>([
  ['a new brief', { revision: 1, kind: 'brief' }, false],
  ['a new task without a label', { revision: 1, kind: 'other' }, true],
  ['work in its first attempt', { kind: 'work' }, true],
  ['a brief that lost its label', { kind: 'other' }, false],
  ['a brief that became work', { kind: 'work', attempt: 2 }, false],
])('the event of %s', ([, more, isIgnored]) => {
  const data = taskView({ revision: 3, attempt: 1, council_id: null, ...more });
  expect(ignoresTaskEvent({ type: tasks.taskOpened.type, data })).toBe(isIgnored);
});

test.for<[string, object, boolean]>([
  ['deployment.failed', deploymentView({ owner_kind: 'council', desired: 'present' }), false],
  ['deployment.healthy', deploymentView({ owner_kind: 'team', desired: 'present' }), true],
  ['agent.offline', {}, false],
  ['agent.online', {}, false],
  ['agent.registered', {}, true],
])('the event %s', ([name, data, isIgnored]) => {
  expect(ignoresAgentEvent({ type: `whoosh.${name}.v1`, data })).toBe(isIgnored);
});
