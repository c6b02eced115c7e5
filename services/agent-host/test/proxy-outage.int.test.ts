/** A host in a container, beside the real proxy for outgoing connections. */
import { fileURLToPath } from 'node:url';
import { freePort, startServiceProcess } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { playRound, TASK } from './play-round.ts';
import { TestGateway } from './test-gateway.ts';

const EGRESS = fileURLToPath(new URL('../../egress/src/main.ts', import.meta.url));

async function play(rules: object, { isStopped }: { readonly isStopped: boolean }) {
  const port = String(await freePort());
  const settings = { WHOOSH_EGRESS_PORT: port, WHOOSH_ADMIN_PORT: '0', LOG_LEVEL: 'error' };
  await using proxy = await startServiceProcess(EGRESS, settings);
  if (isStopped) await proxy[Symbol.asyncDispose]();
  await using gateway = await TestGateway.start(TASK, {
    '.whoosh.yaml': JSON.stringify(rules),
    'main.c': '',
  });
  const address = `http://127.0.0.1:${port}`;
  const env = {
    WHOOSH_AGENT_RUNTIME: 'compose',
    WHOOSH_DOCKER_SANDBOX: 'off',
    HTTP_PROXY: address,
    HTTPS_PROXY: address,
    CONDA_CHANNEL_ALIAS: address,
  };
  return await playRound(gateway, ['echo 1 > main.c'], { env, hasOwnProcess: true });
}

const DOWNLOAD = `node -e "fetch(process.env.HTTPS_PROXY)"`;

test.each([
  ['tools', { tools: ['jq=1.7'] }],
  ['install', { install: DOWNLOAD }],
  ['setup', { setup: 'exit 1' }],
  ['tests', { checks: [{ name: 'tests', run: DOWNLOAD }] }],
  ['tests on the base commit', { checks: [{ name: 'tests', run: `test -s main.c || ${DOWNLOAD}; exit 1` }] }],
])(
  'a failure of %s beside a stopped proxy names it, and says nothing about the repository',
  async (_name, rules) => {
    const { outcome, summary, checks } = await play(rules, { isStopped: true });
    expect([outcome, checks.filter(({ cause }) => cause !== 'run_failed')]).toEqual(['failed', []]);
    expect(summary).toMatch(/the proxy through which agents download \(127\.0\.0\.1:\d+\) does not answer/);
    expect(summary).not.toContain('micromamba');
  },
);

test("beside a running proxy, a failed setup is the repository's", async () => {
  expect((await play({ setup: 'exit 1' }, { isStopped: false })).checks).toMatchObject([
    { cause: 'preparation' },
  ]);
});

test('a check that fails without a download keeps its result beside a stopped proxy', async () => {
  const checks = [{ name: 'tests', run: 'test ! -s main.c' }];
  expect((await play({ checks }, { isStopped: true })).checks).toMatchObject([{ status: 'failed' }]);
});
