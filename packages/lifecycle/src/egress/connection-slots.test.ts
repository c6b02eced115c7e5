import { expect, onTestFinished, test, vi } from 'vitest';
import { ConnectionSlots } from './connection-slots.ts';
import { CONNECTIONS_PER_AGENT_MAX, WAIT_MS_MAX, WAITING_PER_AGENT_MAX } from './domain/connection-limits.ts';

test('the queue of a client has a length and a time limit, and holds up no other client', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  using slots = new ConnectionSlots();
  const take = (length: number) => Promise.all(Array.from({ length }, () => slots.take('busy')));
  const [first] = await take(CONNECTIONS_PER_AGENT_MAX);
  const waiting = take(WAITING_PER_AGENT_MAX);
  expect(await slots.take('busy')).toBeUndefined();
  expect(await slots.take('other')).toBeDefined();
  first?.[Symbol.dispose]();
  vi.advanceTimersByTime(WAIT_MS_MAX);
  expect((await waiting).flatMap((slot, index) => (slot ? index : []))).toEqual([0]);
});
