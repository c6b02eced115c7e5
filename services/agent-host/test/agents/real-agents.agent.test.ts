/** Real coding agents do ordinary work against the test provider. */
import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { processesWith } from '@whoosh/lifecycle';
import { installCodingAgent, startTestProvider, until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { startHost } from '../start-host.ts';
import { TestGateway } from '../test-gateway.ts';
import { ACP_AGENTS, AGENTS, DONE, FINAL, hostOptions, PATIENT, TASK } from './real-agents.ts';

const INSTALL_TIMEOUT_MS = 20 * 60_000;

test.each(AGENTS)('%s can be installed', { timeout: INSTALL_TIMEOUT_MS }, async (name) => {
  expect(await installCodingAgent(name)).toContain(name);
});

test.each(ACP_AGENTS)('after kill -9 of the host, %s continues its session', async (name) => {
  let stepAtResume: number | undefined;
  await using provider = await startTestProvider({
    answer({ text, tools, step }) {
      if (!text.includes('Your process was stopped')) return { shell: 'touch begun; sleep 3600' };
      // Agents differ in whether the interrupted command gets a result.
      if (tools.length > 0) stepAtResume ??= step;
      return step === stepAtResume ? { shell: 'echo hello > hello.txt' } : FINAL;
    },
  });
  await using gateway = await TestGateway.start(TASK);
  gateway.modelUrl = provider.url;
  await using folders = new AsyncDisposableStack();
  const workFolder = await mkdtemp(join(tmpdir(), 'whoosh-work-'));
  folders.defer(() => rm(workFolder, { recursive: true, force: true }));
  const options = { ...(await hostOptions(name)), workFolder };
  await using crashed = await startHost(gateway, options);
  await until(() => existsSync(join(crashed.folder, 'checkout/begun')), {
    ...PATIENT,
    describe: () => crashed.log(),
  });
  await crashed.crash();
  await using host = await startHost(gateway, options);
  await until(() => gateway.results.length > 0, { ...PATIENT, describe: () => host.log() });
  expect(provider.rejections).toEqual([]);
  expect(gateway.results[0]).toMatchObject(DONE);
  expect(gateway.read(gateway.task.branch, 'hello.txt')).toBe('hello\n');
  host.child.kill('SIGTERM');
  await host.exited;
  expect(await processesWith('WHOOSH_RUN', `${gateway.task.task_id}.1.executor`)).toEqual([]);
});
