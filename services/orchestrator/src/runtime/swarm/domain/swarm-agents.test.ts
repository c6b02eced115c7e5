import { expect, test } from 'vitest';
import { NEW_MAX_MS, swarmAgents, type SwarmService, type SwarmTask } from './swarm-agents.ts';

const attempt = { deploymentId: 'd1', generation: 2 };
const service: SwarmService = { id: 's1', name: 'agent-2', createdAt: 0, ...attempt };
const ref = { ref: 'agent-2', ...attempt };

function task(over: Partial<SwarmTask> = {}): SwarmTask {
  return {
    serviceId: 's1',
    serviceName: 'agent-2',
    ...attempt,
    state: 'running',
    desiredState: 'running',
    error: undefined,
    exitCode: undefined,
    createdAt: 0,
    nodeId: 'n1',
    ...over,
  };
}

const one = (tasks: readonly SwarmTask[], now = 0) => swarmAgents({ services: [service], tasks, now })[0];

test.each([
  ['running', task(), { state: 'running' }],
  ['being prepared', task({ state: 'preparing' }), { state: 'starting' }],
  [
    'without a free node',
    task({ state: 'pending', error: 'no suitable node (insufficient resources on 1 node)' }),
    {
      state: 'starting',
      problem: 'no_resources',
      reason: expect.stringContaining('insufficient resources') as string,
    },
  ],
  [
    'without its image',
    task({ state: 'rejected', desiredState: 'shutdown', error: 'No such image: a:1' }),
    { state: 'ended', problem: 'image_missing', reason: 'No such image: a:1', isBlocked: true },
  ],
  [
    'that failed',
    task({ state: 'failed', desiredState: 'shutdown', error: 'task: non-zero exit (3)', exitCode: 3 }),
    { state: 'ended', reason: 'it exited with 3' },
  ],
  [
    'that needed too much memory',
    task({ state: 'failed', desiredState: 'shutdown', error: 'task: non-zero exit (137)', exitCode: 137 }),
    { state: 'ended', reason: expect.stringContaining('memory') as string },
  ],
  [
    'on a node that does not answer',
    task({ desiredState: 'shutdown' }),
    { state: 'ended', reason: 'its node is down or drained' },
  ],
])('reports an agent %s', (_name, only, expected) => {
  expect(one([only])).toMatchObject({ ...ref, ...expected });
});

test('an agent that is new for too long has a problem, because Docker names none', () => {
  for (const tasks of [[], [task({ state: 'new' })]]) {
    expect(one(tasks, NEW_MAX_MS)).toEqual({ ...ref, state: 'starting' });
    expect(one(tasks, NEW_MAX_MS + 1)).toMatchObject({ state: 'starting', problem: 'not_scheduled' });
  }
});

test('only the newest task of a service counts', () => {
  expect(one([task({ createdAt: 2 }), task({ createdAt: 1, state: 'failed' })])?.state).toBe('running');
});

test('reports an agent without its service until its container has stopped, or its node is gone', () => {
  const stopping = { services: [], now: 0 };
  expect(swarmAgents({ ...stopping, tasks: [task({ desiredState: 'remove' })] })).toMatchObject([
    { ...ref, state: 'ended' },
  ]);
  expect(swarmAgents({ ...stopping, tasks: [task({ state: 'shutdown' })] })).toEqual([]);
  expect(swarmAgents({ ...stopping, tasks: [task()], downNodes: new Set(['n1']) })).toEqual([]);
});
