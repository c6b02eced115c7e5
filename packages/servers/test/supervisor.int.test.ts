import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import {
  AlreadyRunning,
  freePort,
  identityOf,
  isRunning,
  superviseProcesses,
  type ProcessIdentity,
  type Supervisor,
} from '../src/index.ts';
import { stopOrphanedAgents } from '../src/processes/orphaned-agents.ts';
import { startAndRead } from './child-line.ts';
import { temporaryDirectory } from './temporary-directory.ts';
import { until } from './until.ts';

const program = join(import.meta.dirname, 'programs', 'echo-server.mjs');

async function supervise(directory: string, lines: string[] = [], graceMs = 300): Promise<Supervisor> {
  return await superviseProcesses({
    stateFile: join(directory, 'run.json'),
    logDirectory: join(directory, 'logs'),
    print: (line) => void lines.push(line),
    graceMs,
    policy: {
      restartsBeforeReadyMax: 2,
      stableAfterMs: 60_000,
      firstDelayMs: 5,
      delayMaxMs: 20,
    },
  });
}

async function ask(port: number, path = '/'): Promise<string> {
  return await (await fetch(`http://127.0.0.1:${port}${path}`)).text();
}

const serves =
  (port: number) =>
  async (pid: number): Promise<true | string> => {
    const answer = await ask(port);
    return answer === String(pid) ? true : `another process (${answer}) answers`;
  };

test('restarts a crashed process', async () => {
  await using directory = await temporaryDirectory();
  await using supervisor = await supervise(directory.path);
  const port = await freePort();
  await supervisor.start({ name: 'web', file: program, args: [String(port)], ready: serves(port) });
  const recovered = new Promise<void>((done) => (supervisor.onRecovery = done));
  const before = await ask(port);
  await ask(port, '/crash');
  const after = await until(async () => {
    const pid = await ask(port);
    return pid !== before && pid;
  });
  const [process] = supervisor.processes;
  expect(String(process?.identity?.pid)).toBe(after);
  expect(process?.restarts).toBe(1);
  await recovered;
});

test('does not take its own kill for a crash', async () => {
  await using directory = await temporaryDirectory();
  const lines: string[] = [];
  await using supervisor = await supervise(directory.path, lines);
  const [killed, later] = [await freePort(), await freePort()];
  await supervisor.start({ name: 'web', file: program, args: [String(killed)], ready: serves(killed) });
  supervisor.kill();
  // This start takes longer than the pause before a restart.
  await supervisor.start({ name: 'later', file: program, args: [String(later)], ready: serves(later) });
  expect(lines.join('\n')).not.toContain('ended by itself');
  await expect(ask(killed)).rejects.toThrow('fetch failed');
});

test('reports the last output of a process that keeps crashing, and does not restart it', async () => {
  await using directory = await temporaryDirectory();
  const lines: string[] = [];
  await using supervisor = await supervise(directory.path, lines);
  const start = supervisor.start({
    name: 'broken',
    file: program,
    args: ['0', 'fail'],
    ready: async () => Promise.resolve('never'),
  });
  await expect(start).rejects.toThrow(/broken does not stay up:\n.*it is all wrong/s);
  expect(lines.join('\n')).toContain('3 times in a row. It is not started again');
  expect(await readFile(join(directory.path, 'logs', 'broken.log'), 'utf8')).toContain('it is all wrong');
});

test('stops all processes in reverse order, also one that ignores SIGTERM', async () => {
  await using directory = await temporaryDirectory();
  const supervisor = await supervise(directory.path, [], 3_000);
  const [first, second] = [await freePort(), await freePort()];
  await supervisor.start({ name: 'first', file: program, args: [String(first)], ready: serves(first) });
  await supervisor.start({
    name: 'second',
    file: program,
    args: [String(second), 'ignore-sigterm'],
    ready: serves(second),
  });
  const identities = supervisor.processes.map(({ identity }) => identity as ProcessIdentity);
  const stopped = supervisor.stop();
  // The second ignores the signal for the whole grace period; the first must not have been asked yet.
  expect(await ask(first)).toBe(String(identities[0]?.pid));
  await stopped;
  expect(await Promise.all(identities.map(isRunning))).toEqual([false, false]);
  await expect(readFile(join(directory.path, 'run.json'))).rejects.toThrow('ENOENT');
});

test('stops the remaining processes in the group of a crashed process', async () => {
  await using directory = await temporaryDirectory();
  await using supervisor = await supervise(directory.path);
  const port = await freePort();
  await supervisor.start({
    name: 'parent',
    file: program,
    args: [String(port), 'with-child'],
    ready: serves(port),
  });
  const child = (await identityOf(Number(await ask(port, '/child')))) as ProcessIdentity;
  await ask(port, '/crash');
  await until(async () => !(await isRunning(child)));
});

test('rejects a second run in the same folder', async () => {
  await using directory = await temporaryDirectory();
  await using _first = await supervise(directory.path);
  await expect(supervise(directory.path)).rejects.toThrow(AlreadyRunning);
});

test('all processes stop when the supervisor is killed with SIGKILL', async () => {
  await using directory = await temporaryDirectory();
  const ports = [await freePort(), await freePort()].map(String);
  const { child, line } = await startAndRead<ProcessIdentity[]>(
    join(import.meta.dirname, 'programs', 'supervise-two.ts'),
    [directory.path, ...ports],
  );
  expect(await Promise.all(line.map(isRunning))).toEqual([true, true]);
  child.kill('SIGKILL');
  await until(async () => (await Promise.all(line.map(isRunning))).every((running) => !running), {
    timeoutMs: 30_000,
  });
});

test('the next start stops the processes in the state file, but no later process with the same pid', async () => {
  await using directory = await temporaryDirectory();
  const leftover = spawn(process.execPath, [program, String(await freePort())], {
    detached: true,
    stdio: 'ignore',
  });
  const bystander = spawn(process.execPath, [program, String(await freePort())], {
    detached: true,
    stdio: 'ignore',
  });
  const exited = once(leftover, 'exit');
  try {
    const identity = (await identityOf(leftover.pid ?? 0)) as ProcessIdentity;
    const supervisor = { pid: bystander.pid, started: 'long ago' };
    const processes = [
      { ...identity, name: 'left', signal: 'SIGTERM' },
      { pid: bystander.pid, started: 'long ago', name: 'gone', signal: 'SIGKILL' },
    ];
    await mkdir(directory.path, { recursive: true });
    await writeFile(join(directory.path, 'run.json'), JSON.stringify({ supervisor, processes }));
    const lines: string[] = [];
    await using _next = await supervise(directory.path, lines);
    await exited;
    expect(lines.join('\n')).toContain('stopped its remaining processes: left');
    expect(await identityOf(bystander.pid ?? 0)).toBeDefined();
  } finally {
    bystander.kill('SIGKILL');
    leftover.kill('SIGKILL');
  }
});

test('stops remaining agents, and no other process', async () => {
  await using directory = await temporaryDirectory();
  const start = async (...words: string[]) => {
    const child = spawn(process.execPath, [program, String(await freePort()), ...words], {
      detached: true,
      stdio: 'ignore',
    });
    return { child, exited: once(child, 'exit') };
  };
  const agent = await start('services/agent-sim/src/main.ts');
  const bystander = await start();
  try {
    for (const [name, { child }] of Object.entries({ 'a.1': agent, 'b.1': bystander })) {
      await writeFile(join(directory.path, `${name}.json`), JSON.stringify({ pid: child.pid, nonce: 'n' }));
    }
    expect(await stopOrphanedAgents(directory.path)).toBe(1);
    await agent.exited;
    expect(await identityOf(bystander.child.pid ?? 0)).toBeDefined();
    expect(await readdir(directory.path)).toEqual([]);
  } finally {
    agent.child.kill('SIGKILL');
    bystander.child.kill('SIGKILL');
  }
});
