import { expect, test } from 'vitest';
import { isEngineProblem, problemOfRequest, problemOfTask } from './docker-problem.ts';

// The texts are those of Docker Engine 20.10 and 28.
test.each([
  ['no engine', { code: 'ECONNREFUSED', message: 'connect ECONNREFUSED' }, 'unreachable'],
  ['a connection that was closed', { code: 'ECONNRESET', message: 'socket hang up' }, 'unreachable'],
  [
    'an engine without a swarm',
    {
      statusCode: 503,
      message:
        'This node is not a swarm manager. Use "docker swarm init" or "docker swarm join" to connect this node to swarm and try again.',
    },
    'not_a_manager',
  ],
  [
    'a worker',
    {
      statusCode: 503,
      message:
        "This node is not a swarm manager. Worker nodes can't be used to view or modify cluster state. Please run this command on a manager node or promote the current node to a manager.",
    },
    'not_a_manager',
  ],
  [
    'too few managers',
    {
      statusCode: 500,
      message:
        "rpc error: code = Unknown desc = The swarm does not have a leader. It's possible that too few managers are online.",
    },
    'no_leader',
  ],
  [
    'an update of an old version',
    { statusCode: 500, message: 'rpc error: code = Unknown desc = update out of sequence' },
    'out_of_sequence',
  ],
  ['a missing network', { statusCode: 500, message: 'network chorus_net not found' }, 'network_missing'],
  [
    'a used name',
    {
      statusCode: 409,
      message:
        'rpc error: code = AlreadyExists desc = name conflicts with an existing object: service x already exists',
    },
    'name_taken',
  ],
  [
    'a secret in use',
    {
      statusCode: 400,
      message: "rpc error: code = InvalidArgument desc = secret 'x' is in use by the following service: y",
    },
    'in_use',
  ],
  [
    'a locked swarm',
    { statusCode: 503, message: 'Swarm is encrypted and needs to be unlocked' },
    'unavailable',
  ],
  [
    'a slow manager',
    { statusCode: 500, message: 'rpc error: code = DeadlineExceeded desc = context deadline exceeded' },
    'unavailable',
  ],
  ['a missing service', { statusCode: 404, message: 'service x not found' }, 'not_found'],
  ['a request that the proxy rejects', { statusCode: 403, message: 'not allowed' }, 'forbidden'],
  ['anything else', { statusCode: 500, message: 'disk full' }, 'other'],
] as const)('recognises %s', (_name, failure, expected) => {
  expect(problemOfRequest(failure)).toBe(expected);
});

test.each([
  ['No such image: whoosh-agent:9', 'image_missing'],
  ['no suitable node (insufficient resources on 1 node)', 'no_resources'],
  ['no suitable node (scheduling constraints not satisfied on 1 node)', 'no_suitable_node'],
  ['task: non-zero exit (1)', 'other'],
] as const)('recognises the error of a task: %s', (error, expected) => {
  expect(problemOfTask(error)).toBe(expected);
});

test('only problems of the engine stop all agents', () => {
  expect(
    (['unreachable', 'not_a_manager', 'no_leader', 'unavailable', 'forbidden'] as const).every(
      isEngineProblem,
    ),
  ).toBe(true);
  expect((['image_missing', 'no_resources', 'not_found', 'other'] as const).some(isEngineProblem)).toBe(
    false,
  );
});
