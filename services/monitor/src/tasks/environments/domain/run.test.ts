import { expect, test } from 'vitest';
import { maskedResult } from './masked-result.ts';
import { judgeHost } from './run.ts';

const HOST = { runtime: 'swarm', desired: 'present', status: 'healthy', reason: null, attempt: 1 } as const;

test.each([
  [{}, false, null],
  [{ status: 'wanted', reason: 'no free node' }, false, 'Its agent host waits: no free node.'],
  [{ status: 'failed', reason: 'exit code 1.' }, false, 'Its agent host starts again: exit code 1.'],
  [{ attempt: 2 }, false, null],
  [{ attempt: 3, status: 'creating' }, true, 'Its agent host ended 2 times without a result.'],
  [{ desired: 'absent', status: 'removed' }, true, 'Its agent host was removed.'],
] as const)('a host with %j: the run has failed is %s', (change, hasFailed, reason) => {
  expect(judgeHost({ ...HOST, ...change })).toEqual({ hasFailed, reason });
});

test('a secret that contains another one is masked as a whole, and a masked text stays within its limit', () => {
  const mask = (reason: string, secrets: readonly string[]) =>
    maskedResult({ reason, report: null }, secrets).reason;
  expect(mask('login ada:password', ['ada', 'ada:password'])).toBe('login ••••');
  expect(mask('x'.repeat(2_000), ['x'])).toHaveLength(2_000);
});
