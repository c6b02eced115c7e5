/** Real coding agents meet limits and errors of their provider. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { startTestProvider, until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { startHost } from '../start-host.ts';
import { TestGateway } from '../test-gateway.ts';
import { AGENTS, DONE, hostOptions, PATIENT, TASK, writesHello } from './real-agents.ts';

/** Some agents repeat a refused call for minutes. */
const VERY_PATIENT = { timeoutMs: 400_000 };

test.each(AGENTS)('when the budget ends, the result of %s says so, and its work is kept', async (name) => {
  await using provider = await startTestProvider({ answer: writesHello(name) });
  await using gateway = await TestGateway.start(TASK);
  gateway.modelUrl = provider.url;
  await using host = await startHost(gateway, await hostOptions(name));
  gateway.isBudgetExhausted = () => existsSync(join(host.folder, 'checkout/hello.txt'));
  await until(() => gateway.results.length > 0, { ...VERY_PATIENT, describe: () => host.log() });
  expect(gateway.results[0]?.outcome).toBe('failed');
  expect(gateway.results[0]?.summary).toMatch(/budget .*is used up/);
  expect(gateway.read(gateway.task.branch, 'hello.txt')).toBe('hello\n');
});

test.each(AGENTS)('%s continues after a usage limit of its provider', async (name) => {
  await using provider = await startTestProvider({ answer: writesHello(name) });
  await using gateway = await TestGateway.start(TASK);
  gateway.modelUrl = provider.url;
  gateway.isModelLimited = true;
  await using host = await startHost(gateway, await hostOptions(name));
  const waits = () => gateway.transcript.some(({ text }) => text?.includes("provider's usage limit"));
  // An early result is a failure, and nothing else would follow.
  const hasPaused = () => waits() || gateway.results.length > 0;
  await until(hasPaused, { ...VERY_PATIENT, describe: () => host.log() });
  expect(gateway.results).toEqual([]);
  gateway.isModelLimited = false;
  await until(() => gateway.results.length > 0, { ...PATIENT, describe: () => host.log() });
  expect(gateway.results[0]).toMatchObject(DONE);
  expect(gateway.read(gateway.task.branch, 'hello.txt')).toBe('hello\n');
});

test.each(AGENTS)('a rejected key of %s is a result with a reason', async (name) => {
  await using gateway = await TestGateway.start(TASK);
  await using host = await startHost(gateway, await hostOptions(name));
  await until(() => gateway.results.length > 0, { ...PATIENT, describe: () => host.log() });
  expect(gateway.results[0]?.outcome).toBe('failed');
  expect(gateway.results[0]?.summary).toMatch(/cannot call the models of \w+: The key is invalid\./);
});
