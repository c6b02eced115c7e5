import { quietLog } from '@whoosh/testkit';
import { GitError, GitRunner } from '@whoosh/workspace/git';
import { noSandbox } from '@whoosh/workspace/isolation';
import { afterEach, expect, test, vi } from 'vitest';
import { isWorthRepeating } from './domain/transfer-problem.ts';

const HOUR_MS = 3_600_000;

afterEach(() => void vi.useRealTimers());

test('while Gitea is unavailable, the transfers of a round together are repeated for a day', async () => {
  vi.useFakeTimers({ toFake: ['performance', 'setInterval', 'clearInterval'] });
  const log = quietLog();
  const runner = new GitRunner({
    isolation: noSandbox(),
    isWorthRepeating,
    config: '/dev/null',
    run: 'test',
    signal: new AbortController().signal,
    log,
  });
  let attempts = 0;
  const transfer = () => {
    attempts += 1;
    vi.advanceTimersByTime(13 * HOUR_MS);
    return Promise.reject(new GitError('fetch', 'The requested URL returned error: 503'));
  };
  await expect(runner.repeat(transfer)).rejects.toThrow('503');
  expect(attempts).toBeGreaterThan(1);
  attempts = 0;
  await expect(runner.repeat(transfer)).rejects.toThrow('503');
  expect(attempts).toBe(1);
});
