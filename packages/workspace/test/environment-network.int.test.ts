/** Real package managers and HTTP clients behind the proxy of a sandbox. */
import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { mkdtempDisposableSync } from 'node:fs';
import { createServer } from 'node:http';
import { type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { workingBubblewrap } from '@whoosh/servers';
import { EgressMetrics, EgressProxy, proxySettings } from '@whoosh/lifecycle/egress';
import { Registry } from '@whoosh/lifecycle/telemetry';
import { quietLog } from '@whoosh/testkit';
import { describe, expect, onTestFinished, test } from 'vitest';
import { createEnvironment } from '../src/environment/environment.ts';
import { machineSandbox, SandboxSettings } from '../src/environment/machine-sandbox.ts';
import { readCommitRules } from '../src/environment/read-plan.ts';
import { sandboxIsolation, TemporaryFolders } from '../src/isolation/index.ts';
import { outputOf, statuses, TestRepository } from './test-repository.ts';

// A machine without user namespaces skips these tests, but not in CI.
const bubblewrap = await workingBubblewrap({ env: process.env, print: () => undefined }).catch(
  (cause: Error) => {
    if (process.env['CI'] === 'true') throw cause;
    console.warn(`The sandbox is not tested. ${cause.message}`);
  },
);

/** @param storage the host that stands for general storage */
async function inSandbox(files: Record<string, string>, storage = '') {
  const resources = new AsyncDisposableStack();
  onTestFinished(() => resources.disposeAsync());
  const { path } = resources.use(mkdtempDisposableSync(join(tmpdir(), 'whoosh-network-')));
  // On a machine with a package cache, the registries have an internal address.
  const address = storage ? '127.0.0.1' : (await lookup('registry.npmjs.org', 4)).address;
  const settings = SandboxSettings.parse({
    WHOOSH_SANDBOX_PROGRAM: bubblewrap,
    WHOOSH_AGENT_EGRESS_NETWORKS: `${address}/32`,
    WHOOSH_AGENT_EGRESS_ALLOW: storage,
  });
  const [{ rules, addresses }, log] = [proxySettings(settings), quietLog()];
  const machine = machineSandbox({ settings, privateFolders: [], log });
  resources.use(machine.proxy);
  const proxy = new EgressProxy({
    rules: { ...rules, allowed: [], storage: rules.allowed },
    addresses,
    metrics: new EgressMetrics(new Registry()),
    log,
  });
  const isolation = resources.use(
    sandboxIsolation(
      { backend: { ...machine, proxy }, temporaryFolder: path, readable: new Set(), ports: new Set() },
      new TemporaryFolders(),
    ),
  );
  const repository = resources.use(await TestRepository.create({}, files, isolation));
  const read = await readCommitRules(repository.options().repository, repository.main);
  if (typeof read === 'string') throw new Error(read);
  const open = async (commit = repository.main) => {
    const folder = join(path, commit);
    const [checkout, home] = [join(folder, 'checkout'), join(folder, 'home')];
    const options = repository.options({ plan: read.plan, folder: path });
    await options.source.checkOut(checkout, commit);
    await isolation.openSandbox({ writable: [folder] });
    return await resources.use(createEnvironment(options)).open({ checkout, home });
  };
  return { repository, open };
}

describe.runIf(bubblewrap)('in a sandbox', { timeout: 300_000 }, () => {
  test('Yarn 4 reaches its registry', async () => {
    const { open } = await inSandbox({
      'package.json': JSON.stringify({
        packageManager: 'yarn@4.5.3',
        dependencies: { 'is-number': '7.0.0' },
      }),
      '.yarnrc.yml': 'enableImmutableInstalls: false\nenableTelemetry: false\nhttpRetry: 0\n',
    });
    const workspace = await open();
    expect(workspace.steps.filter(({ status }) => status === 'failed')).toEqual([]);
    const withoutProxy = await workspace.run('add', 'env -u YARN_HTTPS_PROXY yarn add ms@2.1.3');
    expect(withoutProxy.output).toContain('getaddrinfo');
  });

  test('nock sees the requests of old and new versions of axios, and npm still reaches its registry', async () => {
    const dependencies = {
      nock: '14.0.10',
      nock13: 'npm:nock@13.5.6',
      axios: '1.13.2',
      axios0: 'npm:axios@0.27.2',
    };
    const { open } = await inSandbox({
      'package.json': JSON.stringify({ workspaces: ['apps/*'] }),
      'apps/shop/package.json': JSON.stringify({ name: 'shop', dependencies }),
      'get.js': `const [nock, axios] = process.argv.slice(2).map(require);
nock.disableNetConnect();
for (const url of ['http://shop.test', 'https://shop.test']) {
  nock(url).get('/').reply(200, 'mocked');
  axios.get(url).then(({ data }) => console.log(data), () => console.log('missed'));
}`,
    });
    const workspace = await open();
    const all =
      'for n in nock nock13; do for a in axios axios0; do node --no-warnings get.js $n $a; done; done | sort -u';
    expect(await outputOf(workspace, all)).toBe('mocked');
    expect(await outputOf(workspace, `no_proxy=$NO_PROXY; ${all}`)).toContain('missed');
    expect(await outputOf(workspace, 'npm view --silent --fetch-retries=0 is-number@7.0.0 version')).toBe(
      '7.0.0',
    );
  });

  test('a client reaches its own server at the address that stands for all', async () => {
    const { open } = await inSandbox({
      'call.js': `const server = require('node:http').createServer((_, response) => response.end('own')).listen(0, () =>
  require('node:child_process').exec('curl -fsS http://0.0.0.0:' + server.address().port, (_, text) => { console.log(text); server.close(); }));`,
    });
    expect(await outputOf(await open(), 'node call.js')).toBe('own');
  });

  test('only the install of the default branch reaches general storage', async () => {
    await using server = createServer((_, response) => response.end('stored'));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const storage = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    const { repository, open } = await inSandbox(
      {
        '.whoosh.yaml': 'install: sh get.sh > package\n',
        'get.sh': `no_proxy=none curl -fsS http://${storage}/`,
      },
      storage,
    );
    const workspace = await open();
    expect(await outputOf(workspace, 'cat package')).toBe('stored');
    expect((await workspace.run('check', 'sh get.sh')).output).toContain(
      'only the install of the default branch',
    );
    expect(statuses(await open(repository.commit({ 'new.txt': '' })))).toEqual(['install: failed']);
  });
});
