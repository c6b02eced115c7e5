/** What every runtime must do. The tests of each runtime call this with their own way to open it. */
import { newPrivateKey } from '@whoosh/beat-signatures';
import { Secret } from '@whoosh/lifecycle/config';
import { newId } from '@whoosh/lifecycle';
import { until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { AgentKeys } from '../src/credentials/agent-keys.ts';
import { type AgentRuntime, type AgentSpec } from '../src/runtime/agent-runtime.ts';

const KEYS = new AgentKeys(new Secret(newPrivateKey()), 'test');
export const SLOW = { timeoutMs: 120_000 };

export interface RuntimeUnderTest {
  /** Opens it like an orchestrator that has just started. */
  open(): Promise<AgentRuntime>;
  /** Kills the program of an agent like the kernel does. */
  kill(ref: string): Promise<void>;
  /** Whether a program or container of this agent still exists. */
  isAlive(ref: string): Promise<boolean>;
}

export function newSpec(over: Partial<AgentSpec> = {}): AgentSpec {
  const deploymentId = newId();
  const { generation = 1 } = over;
  return {
    ownerKind: 'council',
    deploymentId,
    generation,
    agentId: 'qa-lead-1',
    role: 'qa-lead',
    image: 'agent:1',
    environment: {
      CHORUS_AGENT_NAME: 'qa-lead',
      CHORUS_AGENT_ID: 'qa-lead-1',
      CHORUS_TASK_ID: newId(),
      CHORUS_COUNCIL_ID: newId(),
    },
    joinToken: 'a-join-token',
    key: KEYS.issue('qa-lead-1', Date.now() + 3_600_000),
    labels: {
      'whoosh.managed': 'true',
      'whoosh.deployment': deploymentId,
      'whoosh.generation': String(generation),
    },
    ...over,
  };
}

/** Waits until the agent runs, and returns its reference. */
export async function untilRunning(runtime: AgentRuntime, spec: AgentSpec): Promise<string> {
  const find = async () => (await runtime.list()).find((one) => one.deploymentId === spec.deploymentId);
  await until(async () => (await find())?.state === 'running', SLOW);
  return (await find())?.ref ?? '';
}

export function testRuntimeContract(runtimeUnderTest: RuntimeUnderTest, image: string): void {
  const { open, kill, isAlive } = runtimeUnderTest;

  test('starts an agent, reports its state and log, and removes it', async () => {
    const runtime = await open();
    expect(await runtime.unavailable()).toBeUndefined();
    const spec = newSpec({ image });
    const { deploymentId, generation } = spec;
    await runtime.deploy(spec);
    expect(await runtime.list()).toMatchObject([{ deploymentId, generation, state: 'starting' }]);
    const ref = await untilRunning(runtime, spec);
    const running = { ref, deploymentId, generation, state: 'running' };
    expect(await runtime.list()).toEqual([running]);
    expect(await runtime.inspect(ref)).toEqual(running);
    await until(async () => (await runtime.logs(ref, 1)).length === 1, SLOW);
    await runtime.remove(ref);
    expect(await isAlive(ref)).toBe(false);
    expect(await runtime.inspect(ref)).toBeUndefined();
    expect(await runtime.list()).toEqual([]);
    await runtime.remove(ref);
  });

  test('returns the last lines of a log, oldest first', async () => {
    const runtime = await open();
    const spec = newSpec({ image });
    await runtime.deploy(spec);
    const ref = await untilRunning(runtime, spec);
    await until(async () => (await runtime.logs(ref, 10)).length > 3, SLOW);
    const times = (await runtime.logs(ref, 3)).map((line) => (JSON.parse(line) as { time: string }).time);
    expect(times).toHaveLength(3);
    expect(times).toEqual(times.toSorted());
    expect(await runtime.logs('unknown', 10)).toEqual([]);
  });

  test('reports an agent that was killed', async () => {
    const runtime = await open();
    const spec = newSpec({ image });
    await runtime.deploy(spec);
    const ref = await untilRunning(runtime, spec);
    await kill(ref);
    await until(async () => (await runtime.inspect(ref))?.state === 'ended', SLOW);
    expect((await runtime.inspect(ref))?.reason).toMatch(/killed|SIGKILL/);
  });

  test('reports why an agent did not start', async () => {
    const runtime = await open();
    const { CHORUS_TASK_ID: _task, ...environment } = newSpec().environment;
    const spec = newSpec({ image, environment });
    await runtime.deploy(spec);
    const find = async () => (await runtime.list())[0];
    await until(async () => (await find())?.state === 'ended', SLOW);
    expect((await find())?.reason).toContain('CHORUS_TASK_ID is required');
  });

  test('a restarted orchestrator finds the agents of the one before', async () => {
    const first = await open();
    const spec = newSpec({ image });
    await first.deploy(spec);
    const ref = await untilRunning(first, spec);
    const second = await open();
    expect(await second.list()).toMatchObject([{ ref, state: 'running' }]);
    await second.remove(ref);
    expect(await isAlive(ref)).toBe(false);
  });

  test('reports the start and the end of an agent at once', async () => {
    const runtime = await open();
    const stop = new AbortController();
    let changes = 0;
    const watching = runtime.watch(() => (changes += 1), stop.signal);
    const spec = newSpec({ image });
    await runtime.deploy(spec);
    const ref = await untilRunning(runtime, spec);
    await until(() => changes > 0, SLOW);
    const before = changes;
    await kill(ref);
    await until(() => changes > before, SLOW);
    stop.abort();
    await watching;
  });
}
