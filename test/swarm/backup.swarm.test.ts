/** `make backup`, `make restore` and `whoosh migrate` with a stack in Docker Swarm. */
import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { dockerLines } from '@whoosh/launcher';
import { repositoryRoot } from '@whoosh/servers/paths';
import { until } from '@whoosh/testkit';
import { addRepository, openTask, pullRequestReady } from '../main-workflow/main-workflow.ts';
import { deploy } from './deploy-again.ts';
import { type DeployedStack, deployedStack } from './deployed-stack.ts';
import { scaledContainers, scaleUp } from './scale.ts';

let stack: DeployedStack;
let directory: string;
beforeAll(async () => {
  stack = await deployedStack();
  directory = await mkdtemp(join(tmpdir(), 'backup-'));
});
afterAll(async () => {
  await stack?.[Symbol.asyncDispose]();
  await rm(directory, { recursive: true, force: true });
});

async function run(command: string, env: Readonly<Record<string, string>> = {}): Promise<string> {
  const file = join(repositoryRoot, 'packages', 'launcher', 'src', 'main.ts');
  const options = { env: { ...process.env, STACK: stack.name, ...env } };
  return (await promisify(execFile)(process.execPath, [file, '--checkout', ...command.split(' ')], options))
    .stdout;
}

test('a restore brings back a removed repository and stops a newer agent, and then a task becomes a pull request', async () => {
  await addRepository(stack);
  const path = join(directory, 'backup');
  // The manifest names the deployed version, not the one of the source code.
  expect(await run('backup', { TO: path, VERSION: 'not-deployed' })).toContain('has the backup');
  const { whoosh: version } = JSON.parse(await readFile(join(path, 'manifest.json'), 'utf8')) as {
    whoosh: string;
  };
  expect(version).toContain(process.env['VERSION']);
  await scaleUp(stack, { role: 'backup-tester', agents: 1 });
  expect(await scaledContainers(stack)).toHaveLength(1);
  const repositories = async () =>
    (await stack.rest.get<{ items: { id: string }[] }>('/api/v1/repositories')).items.map(({ id }) => id);
  const before = await repositories();
  for (const id of before) await stack.rest.send('DELETE', `/api/v1/repositories/${id}`);
  expect(await repositories()).toEqual([]);

  expect(await run('restore', { FROM: path, FORCE: 'true' })).toContain('is restored');
  // Its containers are new, and so are their addresses.
  await stack[Symbol.asyncDispose]();
  await until(async () => (stack = await deployedStack()), {
    timeoutMs: 120_000,
    describe: 'the stack answers',
  });
  await until(async () => (await repositories()).length > 0, {
    timeoutMs: 120_000,
    everyMs: 500,
    describe: 'the repositories',
  });
  expect(await repositories()).toEqual(before);
  await until(async () => (await scaledContainers(stack)).length === 0, {
    timeoutMs: 180_000,
    everyMs: 500,
    describe: 'the agent that the restored database does not know is stopped',
  });
  await pullRequestReady(stack, await openTask(stack, 'src/restored.ts'), 300_000);
}, 900_000);

test('migrate stops the services to undo a migration, and the next deployment starts them and applies it again', async () => {
  const migrate = (action: string) => run(`migrate --stack ${stack.name} ${action}`);
  const current = await migrate('version');
  expect(current).toMatch(/^version (\d+) of \1, 0 pending$/m);
  await stack[Symbol.asyncDispose]();
  await migrate('down');
  const monitors = () => dockerLines(stack.docker, ['ps', '-qf', `name=${stack.name}_monitor`]);
  await expect.poll(monitors, { timeout: 60_000 }).toEqual([]);
  expect(await migrate('version')).toContain(', 1 pending');
  await deploy(process.env['VERSION'] ?? '');
  await until(async () => (stack = await deployedStack()), {
    timeoutMs: 120_000,
    describe: 'the stack answers',
  });
  await expect.poll(() => migrate('version'), { timeout: 120_000 }).toBe(current);
  expect(await monitors()).not.toEqual([]);
}, 900_000);
