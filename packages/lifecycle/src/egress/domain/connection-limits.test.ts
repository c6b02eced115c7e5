import { expect, test } from 'vitest';
import {
  CONNECT_MS_MAX,
  type ConnectionUse,
  DURATION_MS_MAX,
  exceededLimit,
  IDLE_MS_MAX,
  RECEIVED_BYTES_MAX,
  SENT_BYTES_MAX,
} from './connection-limits.ts';

const NOW = DURATION_MS_MAX * 2;
const used = { isConnected: true, startedMs: NOW, lastByteMs: NOW, receivedBytes: 0, sentBytes: 0 };

test.for<[string, Partial<ConnectionUse>, string | undefined]>([
  ['a new connection', {}, undefined],
  ['one at all limits', { startedMs: NOW - DURATION_MS_MAX, lastByteMs: NOW - IDLE_MS_MAX }, undefined],
  ['one without an answer', { isConnected: false, startedMs: NOW - CONNECT_MS_MAX - 1 }, 'connect'],
  ['one that still connects', { isConnected: false, startedMs: NOW - CONNECT_MS_MAX }, undefined],
  ['a silent one', { startedMs: 0, lastByteMs: NOW - IDLE_MS_MAX - 1 }, 'duration'],
  ['one without a byte', { startedMs: NOW - IDLE_MS_MAX - 1, lastByteMs: NOW - IDLE_MS_MAX - 1 }, 'idle'],
  ['a huge download', { receivedBytes: RECEIVED_BYTES_MAX + 1 }, 'received'],
  ['a large upload', { sentBytes: SENT_BYTES_MAX + 1 }, 'sent'],
])('%s has exceeded: %s', ([, use, limit]) => {
  expect(exceededLimit({ ...used, ...use }, NOW)).toBe(limit);
});
