import { expect, test } from 'vitest';
import { checksOf, declared, TestRepository } from '@whoosh/workspace/testing';
import { verifierOf, verifyChange } from './open-verifier.ts';

const FOLDER = 'docs/kickoff/1-tool';
const OWN_TEST = `${FOLDER}/acceptance/greets.sh`;

/** @param commands the test of each criterion */
async function accept(origin: TestRepository, head: string, commands: Record<string, string>) {
  const tests = Object.entries(commands).map(([criterion, run]) => ({ criterion, run }));
  const order = { folder: FOLDER, tests, required: [] };
  const { checks, run } = await verifyChange(verifierOf(origin), { base: origin.main, head, order });
  return { checks, acceptance: run?.acceptance };
}

test('each test finds the files as the setup has left them, whatever the checks and other tests did', async () => {
  const setup = declared('echo 0 > count; mkdir node_modules');
  const checks = checksOf(['mkdir build; echo x > "$HOME/state"']);
  await using origin = await TestRepository.create({ setup, checks }, { 'old.txt': 'old' });
  const isClean = 'grep 0 count && grep old old.txt && [ ! -e data ] && [ ! -e "$HOME/state" ]';
  const spoils = 'echo 1 > count; rm old.txt; mkdir data; touch data/x "$HOME/state"';
  const commands = {
    C1: `${isClean} && [ ! -e build ]`,
    C2: spoils,
    C3: isClean,
    C4: 'rmdir node_modules',
    C5: 'ls node_modules',
  };
  const report = await accept(origin, origin.commit({ 'new.txt': 'new' }), commands);
  expect(report.checks).toMatchObject([{ status: 'passed' }]);
  expect(report.acceptance?.map(({ status }) => status)).toEqual([
    'passed',
    'passed',
    'passed',
    'passed',
    'failed',
  ]);
  expect(report.acceptance?.[4]?.output).toContain('An earlier command has changed `node_modules`.');
});

test.each([
  ['true', 'passed', ''],
  ['echo broken; false', 'could_not_run', 'broken'],
  [`echo true > ${OWN_TEST}`, 'could_not_run', OWN_TEST],
])('after the setup `%s`, a test has the status %s', async (setup, status, output) => {
  const files = { [OWN_TEST]: 'grep hello greeting.txt\n', 'greeting.txt': 'hello', 'setup.sh': setup };
  await using origin = await TestRepository.create({ setup: declared('sh setup.sh') }, files);
  expect(await accept(origin, origin.main, { C1: `sh ${OWN_TEST}` })).toMatchObject({
    checks: [],
    acceptance: [{ status, ...(output && { output: expect.stringContaining(output) }) }],
  });
});
