import { expect, test } from 'vitest';
import { RightsCache } from './rights-cache.ts';

const MANY = Array.from({ length: 500 }, (_, index) => index);

function setUp() {
  const state = { nowMs: 0, reads: 0, login: 'first', isDown: false };
  const read = async () => {
    state.reads += 1;
    return state.isDown
      ? Promise.reject(new Error('down'))
      : Promise.resolve({ login: state.login, access: undefined });
  };
  const cache = new RightsCache(read, 5_000, () => state.nowMs);
  const loginAt = async (nowMs: number, ids = [1]) => {
    state.nowMs = nowMs;
    const rights = await cache.get('grant', ids);
    // A read in the background ends.
    await new Promise(setImmediate);
    return rights?.login;
  };
  return { state, loginAt };
}

test('callers share one read, and due rights are read again without a wait', async () => {
  const { state, loginAt } = setUp();
  await Promise.all([loginAt(0), loginAt(0)]);
  state.login = 'second';
  expect([await loginAt(4_999), state.reads]).toEqual(['first', 1]);
  expect([await loginAt(5_000), await loginAt(5_001), state.reads]).toEqual(['first', 'second', 2]);
});

test.each([
  [[1], 10_000],
  [MANY, 20_000],
])('while Gitea is down, old rights end at their limit (case %#)', async (ids, limitMs) => {
  const { state, loginAt } = setUp();
  await loginAt(0, ids);
  state.isDown = true;
  expect(await loginAt(limitMs - 1, ids)).toBe('first');
  await expect(loginAt(limitMs, ids)).rejects.toThrow('down');
});

test('a repository that was added since the last read needs a new one', async () => {
  const { state, loginAt } = setUp();
  await loginAt(0);
  state.login = 'second';
  expect(await loginAt(1, [1, 2])).toBe('second');
});
