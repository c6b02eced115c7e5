import { relative } from 'node:path';
import { repositoryRoot, stateDirectory } from '@whoosh/servers/paths';
import { expect, test } from 'vitest';
import { workDirectory } from './work-directory.ts';

test('each run has its own folder for checkouts, outside of the repository', () => {
  const [own, second] = [stateDirectory, `${stateDirectory}-2`].map((directory) =>
    workDirectory({ directory, env: {} }),
  );
  expect(own).not.toBe(second);
  expect(relative(repositoryRoot, own ?? '')).toMatch(/^\.\./);
});

test('uses the folder that the user sets', () => {
  expect(workDirectory({ directory: '/state', env: { WHOOSH_WORK_DIR: '/work' } })).toBe('/work');
});
