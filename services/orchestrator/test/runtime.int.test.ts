import { spawn } from 'node:child_process';
import { createServer } from 'node:http';
import { once } from 'node:events';
import { mkdtemp, readdir, readFile, rm, stat, utimes, writeFile } from 'node:fs/promises';
import { type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { newId, processesWith } from '@whoosh/lifecycle';
import { compiledProgram, INHERITED_VARIABLES, quietLog, until } from '@whoosh/testkit';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { type AgentSpec } from '../src/runtime/agent-runtime.ts';
import { ProcessRuntime } from '../src/runtime/process/process-runtime.ts';
import { newSpec, SLOW, testRuntimeContract, untilRunning } from './runtime-contract.ts';

const AGENT_SIM = compiledProgram(fileURLToPath(new URL('../../agent-sim/src/main.ts', import.meta.url)));
const STUBBORN = fileURLToPath(new URL('stubborn-agent.ts', import.meta.url));

let stateDirectory: string;
beforeEach(async () => {
  stateDirectory = await mkdtemp(join(tmpdir(), 'whoosh-runtime-'));
});
afterEach(async () => {
  for (const { ref } of await (await open()).list()) await (await open()).remove(ref);
  await rm(stateDirectory, { recursive: true, force: true });
});

function open(program = AGENT_SIM): Promise<ProcessRuntime> {
  return ProcessRuntime.open({
    stateDirectory,
    programs: { council: program, team: program },
    workDirectory: join(stateDirectory, 'work'),
    // Without a gateway, an agent waits for one. For the runtime, it runs.
    environment: {
      ...INHERITED_VARIABLES,
      WHOOSH_ENDPOINT: 'http://127.0.0.1:9',
      BACKBEAT_ADMIN_PORT: '0',
      WHOOSH_OPENTELEMETRY_ENABLED: 'false',
    },
    logs: { keptMs: 60_000, bytesMax: 1_000_000 },
    log: quietLog(),
  });
}

function pidsOf(ref: string): Promise<number[]> {
  return processesWith('WHOOSH_AGENT_RECORD', join(stateDirectory, 'agents', `${ref}.json`));
}

async function running(runtime: ProcessRuntime, one: AgentSpec): Promise<{ ref: string; pid: number }> {
  const ref = await untilRunning(runtime, one);
  const [pid = 0] = await pidsOf(ref);
  return { ref, pid };
}

function lives(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}

describe('every runtime, with processes', { timeout: 180_000 }, () => {
  testRuntimeContract(
    {
      open,
      kill: async (ref) => (await pidsOf(ref)).forEach((pid) => process.kill(pid, 'SIGKILL')),
      isAlive: async (ref) => (await pidsOf(ref)).length > 0,
    },
    'agent:1',
  );
});

describe('the process runtime', { timeout: 180_000 }, () => {
  test('writes the join token and the key to files that only their owner can read', async () => {
    const runtime = await open();
    const one = newSpec();
    await runtime.deploy(one);
    const path = (kind: string) => join(stateDirectory, 'agents', `${one.deploymentId}.1.${kind}`);
    expect(await readFile(path('token'), 'utf8')).toBe('a-join-token');
    expect(await readFile(path('key'), 'utf8')).toBe(one.key?.privateKey);
    for (const kind of ['token', 'key']) expect((await stat(path(kind))).mode & 0o077).toBe(0);
    await running(runtime, one);
  });

  test('kills an agent that does not stop, after it has proved its identity', async () => {
    const first = await open(STUBBORN);
    const one = newSpec();
    await first.deploy(one);
    const { ref, pid } = await running(first, one);
    await (await open(STUBBORN)).remove(ref);
    await until(() => !lives(pid), SLOW);
  });

  test('stops the programs that the agent has started, also in other process groups', async () => {
    const runtime = await open(STUBBORN);
    const one: AgentSpec = { ...newSpec(), ownerKind: 'team', run: `${newId()}.1.executor` };
    await runtime.deploy(one);
    const { ref } = await running(runtime, one);
    const start = (run: string) =>
      spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)'], {
        detached: true,
        stdio: 'ignore',
        env: { WHOOSH_RUN: run },
      });
    const [program, ofNextAttempt] = [start(one.run ?? ''), start(`${newId()}.2.executor`)];
    try {
      const ended = once(program, 'exit');
      await runtime.remove(ref);
      expect(await ended).toEqual([null, 'SIGKILL']);
      expect(ofNextAttempt.signalCode).toBeNull();
    } finally {
      for (const child of [program, ofNextAttempt]) child.kill('SIGKILL');
    }
  });

  test('forgets an agent whose orchestrator was killed before it had started the process', async () => {
    const [recent, old] = [`${newId()}.1`, `${newId()}.1`];
    const write = async (ref: string, startedAt: number) => {
      const file = {
        nonce: newId(),
        started_at: new Date(startedAt).toISOString(),
        pid: null,
        admin_url: null,
        run: null,
      };
      await writeFile(join(stateDirectory, 'agents', `${ref}.json`), JSON.stringify(file));
    };
    const runtime = await open();
    await write(recent, Date.now() + 60_000);
    await write(old, Date.now() - 5_000);
    expect(await runtime.list()).toMatchObject([{ ref: recent, state: 'starting' }]);
    expect(await readdir(join(stateDirectory, 'agents'))).toEqual([`${recent}.json`]);
  });

  test('reports an agent as ended when another program has its port, and leaves that program alone', async () => {
    const other = createServer((_request, response) =>
      response.end(JSON.stringify({ nonce: 'another', pid: process.pid })),
    );
    other.listen(0, '127.0.0.1');
    await once(other, 'listening');
    const runtime = await open();
    const ref = `${newId()}.3`;
    const file = {
      nonce: '0'.repeat(32),
      started_at: new Date().toISOString(),
      pid: process.pid,
      admin_url: `http://127.0.0.1:${(other.address() as AddressInfo).port}`,
      run: null,
    };
    await writeFile(join(stateDirectory, 'agents', `${ref}.json`), JSON.stringify(file));
    expect(await runtime.list()).toMatchObject([{ ref, generation: 3, state: 'ended' }]);
    await runtime.remove(ref);
    expect(await runtime.list()).toEqual([]);
    expect(other.listening).toBe(true);
    other.close();
  });

  test('reports an agent with an unreadable lease as ended, and ignores other files', async () => {
    const runtime = await open();
    const ref = `${newId()}.1`;
    await writeFile(join(stateDirectory, 'agents', `${ref}.json`), '{');
    await writeFile(join(stateDirectory, 'agents', 'notes.json'), '{}');
    expect(await runtime.list()).toMatchObject([{ ref, state: 'ended', reason: 'its lease cannot be read' }]);
  });

  test('deletes secrets without a lease after a minute', async () => {
    const runtime = await open();
    const [old, young] = [`${newId()}.1`, `${newId()}.1`];
    const before = new Date(Date.now() - 3_600_000);
    const left = async () => (await readdir(join(stateDirectory, 'agents'))).toSorted();
    for (const name of [`${old}.token`, `${old}.key`, `${young}.token`, `${young}.key`]) {
      const path = join(stateDirectory, 'agents', name);
      await writeFile(path, 'secret');
      if (name.startsWith(old)) await utimes(path, before, before);
    }
    expect(await runtime.list()).toEqual([]);
    expect(await left()).toHaveLength(4);
    await open();
    expect(await left()).toEqual([`${young}.key`, `${young}.token`]);
  });

  test('an agent stops when its lease is gone', async () => {
    const runtime = await open();
    const one = newSpec();
    await runtime.deploy(one);
    const { ref, pid } = await running(runtime, one);
    await rm(join(stateDirectory, 'agents', `${ref}.json`));
    await until(() => !lives(pid), SLOW);
  });
});
