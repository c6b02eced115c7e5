import { agentView, deploymentView, taskView } from '@whoosh/contracts/testing';
import { expect, test } from 'vitest';
import { isActiveDeployment, isConnectedAgent, isOpenTask } from './counts.ts';

test.each([
  [
    'an agent that does not answer is still connected',
    isConnectedAgent(agentView({ status: 'stale' })),
    true,
  ],
  ['a profile is no agent', isConnectedAgent(agentView({ source: 'profile', status: 'online' })), false],
  ['a task that waits is open', isOpenTask(taskView({ status: 'waiting' })), true],
  ['a deleted issue is not', isOpenTask(taskView({ removed_at: '2026-01-01T00:00:00Z' })), false],
  ['a wanted agent is an active deployment', isActiveDeployment(deploymentView({ status: 'wanted' })), true],
  ['a stopping one is not', isActiveDeployment(deploymentView({ desired: 'absent' })), false],
])('%s', (_name, isCounted, expected) => {
  expect(isCounted).toBe(expected);
});
