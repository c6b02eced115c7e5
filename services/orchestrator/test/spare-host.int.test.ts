import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, mkdtempDisposable, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { killProcessesWith, newId, processesWith } from '@whoosh/lifecycle';
import { compiledProgram, freePort, INHERITED_VARIABLES, quietLog, until } from '@whoosh/testkit';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ProcessRuntime } from '../src/runtime/process/process-runtime.ts';
import { SpareHosts } from '../src/runtime/process/spare-hosts.ts';

const HOST = compiledProgram(fileURLToPath(new URL('../../agent-host/src/main.ts', import.meta.url)));
const SPARE = compiledProgram(fileURLToPath(new URL('../../agent-host/src/spare.ts', import.meta.url)));

/** True also for a process whose end Node has not reported yet. */
function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

async function runtimeWithSpare() {
  const stateDirectory = await mkdtemp(join(tmpdir(), 'whoosh-spare-'));
  const open = (spareProgram?: string) =>
    ProcessRuntime.open({
      stateDirectory,
      programs: { council: HOST, team: HOST },
      spareProgram,
      reusesHosts: true,
      workDirectory: stateDirectory,
      environment: { ...INHERITED_VARIABLES, TEST_OWNER: stateDirectory, NATS_CREDENTIALS_FILE: '' },
      logs: { keptMs: 60_000, bytesMax: 1_000_000 },
      log: quietLog(),
    });
  onTestFinished(async () => {
    // Without its folder, no further spare starts.
    await rm(stateDirectory, { recursive: true, force: true });
    await killProcessesWith('TEST_OWNER', stateDirectory);
  });
  const runtime = await open(SPARE);
  await runtime.list();
  const processes = () => processesWith('TEST_OWNER', stateDirectory);
  const pid = await until(async () => (await processes())[0], { describe: 'the spare' });
  const deploymentId = newId();
  const deploy = () =>
    runtime.deploy({
      ownerKind: 'run',
      deploymentId,
      generation: 1,
      agentId: 'runner-1',
      role: 'runner',
      image: '',
      joinToken: 'a-join-token',
      labels: {},
      environment: {
        CHORUS_AGENT_ID: 'runner-1',
        CHORUS_AGENT_NAME: 'runner',
        WHOOSH_AGENT_RUN_ID: newId(),
        // Without a gateway, the agent keeps trying to register.
        WHOOSH_ENDPOINT: gateway,
        WHOOSH_ADMIN_PORT: '0',
        WHOOSH_OPENTELEMETRY_ENABLED: 'false',
      },
    });
  const ref = `${deploymentId}.1`;
  const gateway = `http://127.0.0.1:${await freePort()}`;
  const running = () =>
    until(async () => (await runtime.inspect(ref))?.state === 'running', { describe: 'the agent' });
  return { runtime, open, stateDirectory, pid, processes, deploy, ref, running };
}

test('the spare becomes the next agent, and a later orchestrator finds and stops it', async () => {
  const { runtime, open, stateDirectory, pid, processes, deploy, ref, running } = await runtimeWithSpare();
  expect(await readdir(join(stateDirectory, 'agents'))).toEqual([]);
  expect(await processesWith('NATS_CREDENTIALS_FILE', '')).not.toContain(pid);
  await deploy();
  await running();
  expect(JSON.parse(await readFile(join(stateDirectory, 'agents', `${ref}.json`), 'utf8'))).toMatchObject({
    pid,
  });
  await until(async () => (await runtime.logs(ref, 10)).join().includes('registration failed'), {
    describe: 'its log',
  });
  const later = await open();
  expect(await later.list()).toMatchObject([{ ref, state: 'running' }]);
  await later.remove(ref);
  expect(await processes()).not.toContain(pid);
});

test('an agent starts although the spare was killed', async () => {
  const { pid, deploy, running } = await runtimeWithSpare();
  process.kill(pid, 'SIGKILL');
  await until(async () => !isAlive(pid), { describe: 'the end of the spare' });
  await deploy();
  await expect(running()).resolves.toBe(true);
});

test('a spare ends when its orchestrator has ended', async () => {
  const spare = fork(SPARE, { env: INHERITED_VARIABLES, execArgv: [], stdio: 'inherit' });
  spare.disconnect();
  expect(await once(spare, 'exit')).toEqual([0, null]);
});

test('at most four hosts wait, the newest one works next, and only the last one waits for ever', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'whoosh-spare-'));
  const program = join(folder.path, 'host.mjs');
  await writeFile(program, `process.on('message', () => undefined);`);
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  const spares = new SpareHosts({
    program,
    directory: join(folder.path, 'spare'),
    workDirectory: folder.path,
    environment: {},
    reusesHosts: true,
    log: quietLog(),
  });
  const hosts = Array.from({ length: 5 }, () => spares.take({})!);
  onTestFinished(() => hosts.forEach((host) => host.dismiss()));
  const waiting = () => hosts.flatMap(({ child }, index) => (child.connected ? index : []));
  for (const host of hosts) spares.keep(host);
  expect(waiting()).toEqual([1, 2, 3, 4]);
  expect(spares.take({})).toBe(hosts[4]);
  vi.advanceTimersByTime(60 * 60_000);
  expect(waiting()).toEqual([3, 4]);
  spares.keep(hosts[4]!);
  vi.advanceTimersByTime(60 * 60_000);
  expect(waiting()).toEqual([4]);
});
