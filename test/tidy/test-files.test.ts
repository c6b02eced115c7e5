/** Asks make what each target runs, and vitest which files that means. */
import { execFile } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join, matchesGlob, relative } from 'node:path';
import { promisify } from 'node:util';
import { CRASH_TESTS, MAIN_TESTS, OPERATIONS_TESTS } from '@whoosh/devkit/suites';
import { expect, test } from 'vitest';
import { ROOT, trackedFiles } from './repository.ts';
import { simulateCi } from './simulate-ci.ts';

const run = promisify(execFile);
const read = (file: string) => readFileSync(join(ROOT, file), 'utf8');
const TEST_FILES = trackedFiles().filter(
  (file) =>
    /\.(test|spec)\.[cm]?[jt]sx?$/.test(file) &&
    !/\/(fixtures|testdata)\//.test(file) &&
    existsSync(join(ROOT, file)),
);
const ROLLING_UPDATES = 'test/swarm/updates.swarm.test.ts';

const listed = new Map<string, Promise<{ file: string; projectName: string }[]>>();

function listFiles(suite: string) {
  return listed.getOrInsertComputed(suite, async () => {
    const options = { cwd: ROOT, env: { ...process.env, TEST_SUITE: suite } };
    const { stdout } = await run(
      join(ROOT, 'node_modules/.bin/vitest'),
      ['list', '--filesOnly', '--json'],
      options,
    );
    return JSON.parse(stdout) as { file: string; projectName: string }[];
  });
}

/** @param command such as `test-swarm TEST_SUITE=quick` */
async function filesRunBy(command: string): Promise<string[]> {
  const [target = '', ...variables] = command.split(' ');
  const { stdout } = await run('make', ['--dry-run', target], {
    cwd: ROOT,
    env: { PATH: process.env['PATH'] },
  });
  const program = /test\/\S+\/run\.ts/.exec(stdout)?.[0];
  const projects = program
    ? /runTests\('(\w+)'/.exec(read(program))?.slice(1)
    : /check\.ts (.*)/.exec(stdout)?.[1]?.split(' ');
  const exported = read('Makefile').matchAll(/^([\w -]+): export (TEST_SUITE) = (\w+)$/gm);
  const own = exported.find(([, targets]) => targets?.split(' ').includes(target))?.[3];
  const files = await listFiles(/TEST_SUITE=(\w+)/.exec(variables.join())?.[1] ?? own ?? '');
  return files
    .filter(({ projectName }) => projects?.includes(projectName))
    .map(({ file }) => relative(ROOT, file));
}

test('CI runs each test file once, except for the rolling updates, which make test-swarm runs', async () => {
  const commands = (await simulateCi({ args: ['--all'] })).started;
  const inCi = (await Promise.all(commands.map(filesRunBy))).flat();
  expect(inCi.toSorted()).toEqual(TEST_FILES.filter((file) => file !== ROLLING_UPDATES).toSorted());
  expect(await filesRunBy('test-swarm')).toContain(ROLLING_UPDATES);
});

test('each pattern of a suite names a file, and make test has integration tests of every service that has some', async () => {
  const isUnused = (pattern: string) => !TEST_FILES.some((file) => matchesGlob(file, pattern));
  expect([...MAIN_TESTS, ...OPERATIONS_TESTS, ...CRASH_TESTS].filter(isUnused)).toEqual([]);
  const servicesOf = (files: readonly string[]) =>
    new Set(files.flatMap((file) => /^services\/([^/]+)\/.*\.int\.test/.exec(file)?.[1] ?? []));
  expect(servicesOf(await filesRunBy('test'))).toEqual(servicesOf(TEST_FILES));
});
