/** With the sandbox, one agent host serves one task after another. */
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { findTestBubblewrap, until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { endedAgents } from '../main-workflow/agent-hosts.ts';
import { startWhoosh } from '../main-workflow/running-whoosh.ts';
import { SCRIPT_AGENT, UserRepository } from '../main-workflow/user-repository.ts';

const WAIT = { timeoutMs: 120_000, everyMs: 50 };

test.runIf(await findTestBubblewrap())(
  'two tasks share a process but no token and no log, and a killed host costs no task',
  async () => {
    await using whoosh = await startWhoosh({
      inOneProcess: true,
      env: { ...SCRIPT_AGENT, WHOOSH_SANDBOX: 'on' },
    });
    const repository = await (
      await UserRepository.create(whoosh, 'notes', { 'README.md': '# Notes' })
    ).watch();
    const folder = join(whoosh.directory, 'agents');
    const tokenFile = async () => (await readdir(folder)).find((name) => name.endsWith('.token'));
    const work = async (name: string) => {
      const before = (await endedAgents(whoosh.directory)).length;
      const issue = await repository.order(`echo 1 > ${name}.txt`);
      const token = await until(
        async () => readFile(join(folder, await until(tokenFile, WAIT)), 'utf8'),
        WAIT,
      );
      expect(await repository.pullOf(issue)).toMatchObject({ number: issue + 1 });
      const agent = await until(async () => (await endedAgents(whoosh.directory))[before], WAIT);
      await until(async () => (await tokenFile()) === undefined, WAIT);
      return { ...agent, token };
    };

    const first = await work('first');
    const second = await work('second');
    expect([first, second]).toMatchObject([
      { runs: 1, waits: true },
      { runs: 2, waits: true, pid: first.pid },
    ]);
    expect(second.token).not.toBe(first.token);
    const logs = (await endedAgents(whoosh.directory)).map(({ log }) => log.match(/"msg":"registered"/g));
    expect(logs.map((lines) => lines?.length)).toEqual([1, 1]);

    process.kill(first.pid, 'SIGKILL');
    expect((await work('third')).pid).not.toBe(first.pid);
    const { rows } = await whoosh.database.query('select generation from deployments');
    expect(rows).toEqual([{ generation: 1 }, { generation: 1 }, { generation: 1 }]);
  },
);
