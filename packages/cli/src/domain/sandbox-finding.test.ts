import { expect, test } from 'vitest';
import { innerSandboxFinding } from './sandbox-finding.ts';

test.each([
  [{ has_users: true, landlock_abi: 2 }, 'ok', /other users, and Landlock ABI 2, as on Debian 12/],
  [{ has_users: true, landlock_abi: 5 }, 'ok', /RHEL 9/],
  [{ has_users: true, landlock_abi: 0 }, 'warning', /without Landlock.*cannot use their agent's token/],
  [{ has_users: true }, 'ok', /on each node/],
  [{ has_users: false, landlock_abi: 7 }, 'warning', /^only Landlock ABI 7.*No tool or build/],
  [{ has_users: false, landlock_abi: 4 }, 'warning', /can use their own agent's token/],
  [{ has_users: false }, 'warning', /only on nodes with Linux 6\.12.*Ubuntu 24\.04/],
])('doctor says what holds in a container with %o', (inner, state, text) => {
  expect(innerSandboxFinding({ inner_sandbox: inner })).toMatchObject([
    { state, text: expect.stringMatching(text) as string },
  ]);
});

test('a server of an earlier release gets a finding only when it lacks Landlock', () => {
  const sandbox = { is_on: true, memory_mib_max: 1, processes_max: 1, containers: 6 };
  expect(innerSandboxFinding({ sandbox: { ...sandbox, has_landlock: true } })).toEqual([]);
  expect(innerSandboxFinding({ sandbox: { ...sandbox, has_landlock: false } })).toMatchObject([
    { state: 'warning' },
  ]);
});
