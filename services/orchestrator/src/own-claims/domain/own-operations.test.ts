import { describe, expect, test } from 'vitest';
import { councilView, deploymentView, taskWithBody, teamView } from '@whoosh/contracts/testing';
import {
  CLAIMS_PER_BEAT_MAX,
  type Operation,
  toOperation,
  OPERATIONS_MAX,
  OwnOperations,
} from './own-operations.ts';

const ID = '01890a5d-ac96-774b-bcce-b302099a8057';

const operation = (id: string, state: Operation['state'] = 'executing'): Operation => ({
  id,
  state,
  phase: state === 'completed' ? 'completed' : 'started',
  notes: '',
});

describe('an event tells what WHOOSH is doing', () => {
  const round = { number: 2, phase: 'vote', opened_at_beat: 1, phase_opened_at_beat: 1 } as const;
  test.for([
    [
      'task.opened',
      taskWithBody({ id: ID, kind: 'work', status: 'open' }),
      'analysis',
      'executing',
      'started',
    ],
    [
      'task.closed',
      taskWithBody({ id: ID, kind: 'work', status: 'cancelled' }),
      'analysis',
      'failed',
      'failed',
    ],
    ['team.waiting', teamView({ task_id: ID, status: 'waiting' }), 'analysis', 'blocked', 'ranking'],
    ['team.cancelled', teamView({ task_id: ID, status: 'cancelled' }), 'analysis', 'failed', 'failed'],
    ['team.composed', teamView({ task_id: ID, status: 'composed' }), 'analysis', 'completed', 'completed'],
    ['council.forming', councilView({ id: ID, status: 'forming' }), 'round', 'planning', 'started'],
    [
      'council.phase_changed',
      councilView({ id: ID, status: 'active', round }),
      'round',
      'executing',
      'ranking',
    ],
    ['council.cancelled', councilView({ id: ID, status: 'cancelled' }), 'round', 'failed', 'failed'],
    ['deployment.wanted', deploymentView({ id: ID, status: 'wanted' }), 'deployment', 'executing', 'started'],
    [
      'deployment.healthy',
      deploymentView({ id: ID, status: 'healthy' }),
      'deployment',
      'completed',
      'completed',
    ],
  ] as const)('%s', ([name, data, kind, state, phase]) => {
    expect(toOperation({ type: `whoosh.${name}.v1`, data })).toMatchObject({
      id: `${kind}:${ID}`,
      state,
      phase,
    });
  });

  test('a brief, and an event of another kind, are no operation', () => {
    expect(
      toOperation({ type: 'whoosh.task.opened.v1', data: taskWithBody({ kind: 'brief' }) }),
    ).toBeUndefined();
    expect(toOperation({ type: 'whoosh.agent.online.v1', data: {} })).toBeUndefined();
  });
});

test('an operation is reported in each beat, its end once, and the next downbeat forgets it', () => {
  const own = new OwnOperations();
  own.apply(operation('a'));
  expect(own.next()).toEqual([operation('a')]);
  expect(own.next()).toEqual([operation('a')]);
  own.apply(operation('a', 'completed'));
  own.onDownbeat();
  expect(own.next()).toEqual([operation('a', 'completed')]);
  expect(own.next()).toEqual([]);
  own.onDownbeat();
  own.apply(operation('a', 'completed'));
  expect(own.next()).toEqual([]);
});

test('an operation that began and ended between two beats is reported as completed', () => {
  const own = new OwnOperations();
  own.apply(operation('a'));
  own.apply(operation('a', 'completed'));
  expect(own.next()).toEqual([operation('a', 'completed')]);
});

test('an end from before the start of the process is not reported again', () => {
  const own = new OwnOperations();
  own.apply(operation('a'), { isPast: true });
  own.apply(operation('b'), { isPast: true });
  own.apply(operation('a', 'completed'), { isPast: true });
  expect(own.next()).toEqual([operation('b')]);
});

test('with more operations than claims, each has its turn and ends go first', () => {
  const own = new OwnOperations();
  for (let at = 0; at < 2 * CLAIMS_PER_BEAT_MAX; at += 1) own.apply(operation(`o${at}`));
  const first = own.next();
  own.apply(operation('o0', 'completed'));
  const second = own.next();
  expect(first).toHaveLength(CLAIMS_PER_BEAT_MAX);
  expect(second[0]).toEqual(operation('o0', 'completed'));
  const shown = new Set([...first, ...second, ...own.next()].map(({ id }) => id));
  expect(shown.size).toBe(2 * CLAIMS_PER_BEAT_MAX);
});

test('the number of operations is limited', () => {
  const own = new OwnOperations();
  for (let at = 0; at <= OPERATIONS_MAX; at += 1) own.apply(operation(`o${at}`));
  own.apply(operation(`o${OPERATIONS_MAX}`, 'completed'));
  expect(own.next().some(({ state }) => state === 'completed')).toBe(false);
});
