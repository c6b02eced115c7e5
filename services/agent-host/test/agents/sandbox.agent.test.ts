/** Real coding agents work in the sandbox. */
import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { workingBubblewrap } from '@whoosh/servers';
import { startTestProvider, until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { startHost } from '../start-host.ts';
import { TestGateway } from '../test-gateway.ts';
import { AGENTS, FINAL, hostOptions, PATIENT, TASK, writesHello } from './real-agents.ts';

const INSTALL_TIMEOUT_MS = 20 * 60_000;

test.each(AGENTS)(
  '%s changes its checkout, and finds no file of the user',
  { timeout: INSTALL_TIMEOUT_MS },
  async (name) => {
    await using folder = await mkdtempDisposable(join(tmpdir(), 'whoosh-operator-'));
    await writeFile(join(folder.path, 'private'), 'of the user');
    const shell = `cat ${folder.path}/private > hello.txt || echo hello > hello.txt`;
    await using provider = await startTestProvider({
      answer: name === 'aider' ? writesHello(name) : ({ step }) => (step === 0 ? { shell } : FINAL),
    });
    await using gateway = await TestGateway.start(TASK);
    gateway.modelUrl = provider.url;
    const options = await hostOptions(name);
    const program = await workingBubblewrap({ env: process.env, print: () => undefined });
    const env = {
      ...options.env,
      WHOOSH_SANDBOX: 'on',
      WHOOSH_SANDBOX_PROGRAM: program,
      WHOOSH_AGENT_EGRESS: 'none',
    };
    await using host = await startHost(gateway, { ...options, env });
    await until(() => gateway.results.length > 0, { ...PATIENT, describe: () => host.log() });
    expect(gateway.results[0]).toMatchObject({ outcome: 'done' });
    expect(gateway.read(gateway.task.branch, 'hello.txt')).toBe('hello\n');
  },
);
