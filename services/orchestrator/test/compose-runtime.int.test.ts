/** The orchestrator and the supervisors of Docker Compose, without containers. */
import { mkdir, mkdtempDisposable, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { superviseAgent } from '@whoosh/lifecycle/supervise-agent';
import { ComposeRuntime } from '../src/runtime/compose/compose-runtime.ts';
import { newSpec } from './runtime-contract.ts';

async function startSupervisor(resources: AsyncDisposableStack, script: string, landlockAbi = async () => 6) {
  const { path } = resources.use(await mkdtempDisposable('/tmp/whoosh-supervisor-'));
  const [sockets, launcher] = [join(path, 'sockets'), join(path, 'agent.sh')];
  await mkdir(sockets);
  await writeFile(launcher, `#!/bin/sh\ncd ${path}\n${script}`, { mode: 0o755 });
  const stop = new AbortController();
  const ended = superviseAgent({
    socket: join(sockets, 'agent-1'),
    secretsFolder: path,
    launcher,
    landlockAbi,
    environment: process.env,
    output: new PassThrough().resume(),
    signal: stop.signal,
  });
  resources.defer(() => ended);
  resources.defer(() => stop.abort());
  return { ended, open: () => new ComposeRuntime(sockets, {}) };
}

test('a container takes one of two agents, keeps it for the next orchestrator, and ends when it is removed', async () => {
  await using resources = new AsyncDisposableStack();
  const { ended, open } = await startSupervisor(resources, 'cat agent_token; exec sleep 600');
  const results = await Promise.allSettled([open().deploy(newSpec()), open().deploy(newSpec())]);
  expect(results.filter(({ status }) => status === 'rejected')).toMatchObject([
    { reason: { isTemporary: true } },
  ]);
  const next = open();
  await next.remove('agent-1/an-earlier-agent.1');
  const { ref, state } = await until(async () => (await next.list())[0]);
  expect(state).toBe('running');
  expect(await until(async () => (await next.logs(ref, 1))[0])).toBe('a-join-token');
  await next.remove(ref);
  await ended;
  expect(await next.unavailable()).toBe('no container of the service agent runs');
});

test('the container of a killed agent names the memory limit, and takes no further agent', async () => {
  await using resources = new AsyncDisposableStack();
  const runtime = (await startSupervisor(resources, 'kill -9 $$')).open();
  await runtime.deploy(newSpec());
  expect(await until(async () => (await runtime.list())[0]?.reason)).toContain('WHOOSH_AGENT_MEMORY_MAX_MIB');
  await expect(runtime.deploy(newSpec())).rejects.toThrow('no container is free');
});

test('the state of the runtime does not wait for a slow supervisor, whose answer counts when it arrives', async () => {
  await using resources = new AsyncDisposableStack();
  const abi = Promise.withResolvers<number>();
  let asked = 0;
  const runtime = (
    await startSupervisor(resources, '', () => (++asked === 1 ? abi.promise : Promise.resolve(0)))
  ).open();
  resources.defer(() => abi.resolve(0));
  expect(await runtime.unavailable()).toBe('no container of the service install runs');
  expect(runtime.sandbox).toBeUndefined();
  abi.resolve(6);
  expect(await until(() => runtime.sandbox)).toEqual({ abi: 6, has_users: false });
  await runtime.unavailable();
  expect(asked).toBe(1);
});
