import { expect, test } from 'vitest';
import { selectTests } from './changed-tests.ts';

test('a change of a service needs its own tests and those of the whole system', () => {
  const { folders, needsServers } = selectTests(['services/pulse/src/main.ts'], ['services/pulse']);
  expect(folders).toEqual(expect.arrayContaining(['services/pulse/', 'test/e2e/']));
  expect(folders.filter((folder) => 'services/monitor/test/work.int.test.ts'.includes(folder))).toEqual([]);
  expect(needsServers).toBe(true);
});

test('a change of documentation needs no server', () => {
  expect(selectTests(['docs/CI.md', 'README.md'], []).needsServers).toBe(false);
});

test.each(['migrations/094_notes.up.sql', 'package-lock.json', 'deploy/stack.yml'])(
  'a change of %s can affect all tests',
  (path) => {
    expect(selectTests([path], [])).toEqual({ folders: [], needsServers: true });
  },
);
