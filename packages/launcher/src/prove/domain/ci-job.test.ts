import { expect, test } from 'vitest';
import { describeMissingBase, findJob, variablesOfJob } from './ci-job.ts';

test.each([
  [{ GITHUB_BASE_REF: 'release/2', GITHUB_WORKSPACE: '/job' }, 'release/2', 'fetch-depth'],
  [{ CI_COMMIT_TARGET_BRANCH: 'next', CI_WORKSPACE: '/job' }, 'next', 'fetch-target-branch'],
  [
    { DRONE_TARGET_BRANCH: 'v2', DRONE_BUILD_EVENT: 'pull_request', DRONE_WORKSPACE: '/job' },
    'v2',
    '`depth`',
  ],
  [{ DRONE_TARGET_BRANCH: 'v2', DRONE_BUILD_EVENT: 'push', DRONE_WORKSPACE: '/job' }, undefined, '`depth`'],
  [{ GITHUB_BASE_REF: '', GITHUB_WORKSPACE: '/job' }, undefined, 'fetch-depth'],
])('the variables %j name the target', (env, target, setting) => {
  const job = findJob(env, (folder) => folder === '/job');
  expect(job?.target).toBe(target);
  expect(job?.fullClone).toContain(setting);
});

test('a repository outside of the workspace is not that of the job', () => {
  expect(findJob({ GITHUB_BASE_REF: 'main', GITHUB_WORKSPACE: '/job' }, () => false)).toBeUndefined();
});

test('the command for a missing base keeps the name of a branch as text', () => {
  expect(describeMissingBase('a$(b)', 'set it', true)).toContain(
    "git fetch --unshallow origin '+refs/heads/a$(b):refs/remotes/origin/a$(b)'",
  );
});

test('paths to tracked files lead into the checkout of each run, and no run writes to the summary', () => {
  const env = {
    DATABASE_URL: 'postgres://db:5432/test',
    PYTHONPATH: '/job/src/:/job:/job2/src',
    PATH: '/job/.venv/bin:/job/bin:/job/bi:/usr/bin',
    GITHUB_STEP_SUMMARY: '/tmp/summary',
    HOME: '/root',
    CARGO_TARGET_DIR: '/cache/target',
  };
  expect(variablesOfJob(env, '/job', ['src/shop.py', 'bin/test'])).toEqual({
    DATABASE_URL: 'postgres://db:5432/test',
    PYTHONPATH: '{checkout}/src/:{checkout}:/job2/src',
    PATH: '/job/.venv/bin:{checkout}/bin:/job/bi:/usr/bin',
    GITHUB_STEP_SUMMARY: '/dev/null',
  });
});
