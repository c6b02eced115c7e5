import { CallError, type ErrorCode } from '../index.ts';
import { describe, expect, test } from 'vitest';
import { classifyFailure, isDependencyUnavailable } from './classify-failure.ts';
import { type Failure } from './failure.ts';

const coded = (code: string, message = 'from a driver') => Object.assign(new Error(message), { code });
const named = (name: string, more: object = {}) =>
  Object.assign(new Error('from a client'), { name, ...more });

const unavailable: Failure = { class: 'dependency_unavailable' };
const database = { dependency: 'database' } as const;
const nats = { dependency: 'nats' } as const;

describe('classifyFailure', () => {
  test.each<[string, unknown, Failure]>([
    ['08006 connection failure', coded('08006'), { ...unavailable, ...database }],
    ['28P01 wrong password', coded('28P01'), { ...unavailable, ...database }],
    ['3D000 no such database', coded('3D000'), { ...unavailable, ...database }],
    ['53300 too many connections', coded('53300'), { ...unavailable, ...database }],
    ['57P01 shutdown', coded('57P01'), { ...unavailable, ...database }],
    ['58030 system error', coded('58030'), { ...unavailable, ...database }],
    ['42501 missing permission', coded('42501'), { ...unavailable, ...database }],
    ['25006 read-only', coded('25006'), { ...unavailable, ...database }],
    ['42P01 missing table', coded('42P01'), { ...unavailable, ...database }],
    ['42703 missing column', coded('42703'), { ...unavailable, ...database }],
    ['57014 statement timeout', coded('57014'), { class: 'invalid', needsProbe: true, ...database }],
    ['25P03 idle transaction', coded('25P03'), { class: 'invalid', needsProbe: true, ...database }],
    ['55P03 lock timeout', coded('55P03'), { class: 'invalid', needsProbe: true, ...database }],
    ['40001 serialization failure', coded('40001'), { class: 'source_failed', ...database }],
    ['40P01 deadlock', coded('40P01'), { class: 'source_failed', ...database }],
    ['23503 missing foreign key', coded('23503'), { class: 'source_failed', ...database }],
    ['23505 unique key', coded('23505'), { class: 'invalid', ...database }],
    ['22021 text that cannot be stored', coded('22021'), { class: 'invalid', ...database }],
    ['XX000 internal error', coded('XX000'), { class: 'invalid', ...database }],
    [
      'no connection from the pool',
      new Error('timeout exceeded when trying to connect'),
      { ...unavailable, ...database },
    ],
    [
      'query timeout of the client',
      new Error('Query read timeout'),
      { class: 'invalid', needsProbe: true, ...database },
    ],
    ['a refused connection', coded('ECONNREFUSED'), unavailable],
    ['a name that cannot be resolved yet', coded('EAI_AGAIN'), unavailable],
    ['a closed NATS connection', named('ClosedConnectionError'), { ...unavailable, ...nats }],
    ['a missing NATS permission', named('PermissionViolationError'), { ...unavailable, ...nats }],
    ['a full stream', named('JetStreamApiError', { code: 10077 }), { ...unavailable, ...nats }],
    ['a message that is too large', named('JetStreamApiError', { code: 10054 }), { class: 'invalid' }],
    ['a lost race for a sequence', named('JetStreamApiError', { code: 10164 }), { class: 'source_failed' }],
    ['a TypeError', new TypeError('undefined is not a function'), { class: 'invalid' }],
    ['a thrown text', 'boom', { class: 'invalid' }],
  ])('%s', (_, error, expected) => {
    expect(classifyFailure(error)).toEqual(expected);
    expect(classifyFailure(new Error('wrapped', { cause: error }))).toEqual(expected);
  });

  test.each<[ErrorCode, Failure]>([
    ['unavailable', { class: 'source_failed', needsProbe: true }],
    ['deadline_exceeded', { class: 'source_failed', needsProbe: true }],
    ['resource_exhausted', unavailable],
    ['rate_limited', unavailable],
    ['disabled', unavailable],
    ['unauthenticated', unavailable],
    ['permission_denied', unavailable],
    ['invalid_argument', { class: 'invalid' }],
    ['not_found', { class: 'invalid' }],
    ['internal', { class: 'invalid' }],
  ])('a call that ends with %s', (code, expected) => {
    expect(classifyFailure(new CallError(code, 'no'))).toEqual(expected);
    expect(classifyFailure(new CallError(code, 'no', { service: 'monitor' }))).toEqual({
      ...expected,
      dependency: 'monitor',
    });
  });

  test('an error that carries its own class decides, also before its cause', () => {
    const failure: Failure = { class: 'source_failed', dependency: 'gitea', needsProbe: true };
    const error = Object.assign(new Error('500', { cause: coded('ECONNRESET') }), { failure });
    expect(classifyFailure(error)).toEqual(failure);
  });

  test('a connection that failed for each address of a host has the class of the first reason', () => {
    expect(classifyFailure(new AggregateError([coded('ECONNREFUSED'), coded('EHOSTUNREACH')]))).toEqual(
      unavailable,
    );
  });
});

test('isDependencyUnavailable is true when a probe has to decide', () => {
  expect(isDependencyUnavailable(coded('57014'))).toBe(true);
  expect(isDependencyUnavailable(coded('53300'))).toBe(true);
  expect(isDependencyUnavailable(coded('23505'))).toBe(false);
});
