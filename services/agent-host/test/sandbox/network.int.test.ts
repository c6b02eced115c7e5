import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { type Socket } from 'node:net';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { TASK } from '../play-round.ts';
import { scriptedProfile } from '../start-host.ts';
import { TestGateway } from '../test-gateway.ts';
import { ADDRESSES, forward, openNetwork, serve } from './test-network.ts';
import { bubblewrap, openMachine, thrice, trying } from './user-machine.ts';

const NAMES = [
  `${ADDRESSES.public} registry.npmjs.org api.anthropic.com public.test`,
  `${ADDRESSES.private} pypi.org private.test`,
];
const get = (host: string, options = '') => `curl -fsSm 10 ${options} http://${host}/`;

/** Each address of the namespace has a web server. */
function openAround(gateway: TestGateway, web: number, more: Record<string, number> = {}) {
  const { host, port } = new URL(gateway.url);
  const servers = Object.values(ADDRESSES).map((address) => [`${address}:80`, web] as const);
  return openNetwork({ [host]: Number(port), ...Object.fromEntries(servers), ...more }, NAMES);
}

describe.skipIf(bubblewrap === undefined)('the network of a sandbox', () => {
  const attempts = {
    registry: get('registry.npmjs.org'),
    internet: get('public.test'),
    past_the_proxy: get(ADDRESSES.public, "--noproxy '*'"),
    private_name: get('private.test'),
    private_tunnel: get(ADDRESSES.private, '--proxytunnel'),
    registry_with_private_address: get('pypi.org'),
    network_of_machine: get(ADDRESSES.machine),
  };

  test.each([
    ['on', 'packages', ['registry']],
    ['on', 'open', ['registry', 'internet']],
    ['off', 'packages', Object.keys(attempts)],
  ])('with %s and %s, the agent, an install script and a check reach %j', async (mode, egress, expected) => {
    const { play, port } = await openMachine();
    const { files, turn, reached } = trying(attempts);
    await using gateway = await TestGateway.start(TASK, files);
    const launcher = await openAround(gateway, port);
    const result = await play(
      gateway,
      [turn],
      { WHOOSH_SANDBOX: mode, WHOOSH_AGENT_EGRESS: egress },
      { launcher },
    );
    expect(reached(gateway, result)).toEqual(thrice(expected));
  });

  test("npm reads a private registry with its certificate, and the company's proxy gets a password that no task sees", async () => {
    const { home, play, port } = await openMachine();
    const [key, cert] = [join(home, 'key.pem'), join(home, 'registry.pem')];
    const request =
      'req -x509 -newkey ed25519 -nodes -subj /CN=private.test -addext subjectAltName=DNS:private.test';
    execFileSync('openssl', [...request.split(' '), '-keyout', key, '-out', cert], { stdio: 'ignore' });
    writeFileSync(join(home, '.npmrc'), `registry=https://private.test/\ncafile=${cert}\n`);
    const versions = { '7.0.0': { name: 'inhouse', version: '7.0.0' } };
    const registry = createTlsServer({ key: readFileSync(key), cert: readFileSync(cert) }, (_, response) =>
      response.end(JSON.stringify({ name: 'inhouse', 'dist-tags': { latest: '7.0.0' }, versions })),
    );
    const asked: unknown[] = [];
    const proxy = createServer().on('connect', ({ url, headers }, client: Socket) => {
      asked.push([url, headers['proxy-authorization']]);
      client.write('HTTP/1.1 200 OK\r\n\r\n');
      forward(client, port);
    });
    await using gateway = await TestGateway.start(TASK, { 'README.md': 'Hello\n' });
    const launcher = await openAround(gateway, port, {
      [`${ADDRESSES.private}:443`]: await serve(registry),
      [`${ADDRESSES.private}:3128`]: await serve(proxy),
    });
    const script = `npm view inhouse version; ${get('crates.io')}; echo; cat /proc/[0-9]*/environ | grep -ac 'se[c]ret'`;
    const env = {
      HTTPS_PROXY: 'http://me:se%63ret-secret@private.test:3128',
      NO_PROXY: 'private.test',
      WHOOSH_AGENT_EGRESS_ALLOW: 'private.test',
      WHOOSH_AGENT_EGRESS_NETWORKS: `${ADDRESSES.private}/32`,
    };
    await play(gateway, [`(${script}) > got.txt`], env, { launcher });
    expect(gateway.read(gateway.task.branch, 'got.txt')).toBe('7.0.0\nof the machine\n0\n');
    expect(asked).toEqual([['crates.io:80', `Basic ${btoa('me:secret-secret')}`]]);
  });

  test("with the operator's login, the agent has this file and its provider, and a check has no file", async () => {
    const { home, play, port } = await openMachine();
    mkdirSync(join(home, '.claude'));
    for (const name of ['.credentials.json', 'history']) writeFileSync(join(home, '.claude', name), name);
    const { files, turn, reached } = trying({
      login: `cat ${home}/.claude/.credentials.json`,
      history: `cat ${home}/.claude/history`,
      user_file: `cat ${home}/private`,
      provider: get('api.anthropic.com'),
    });
    await using gateway = await TestGateway.start(TASK, files);
    const result = await play(
      gateway,
      [turn],
      {},
      {
        launcher: await openAround(gateway, port),
        login: 'operator',
        provider: 'anthropic',
        command: [...scriptedProfile([]).command, 'claude'],
      },
    );
    expect(reached(gateway, result)).toEqual(['login provider tried', 'provider tried', 'provider tried']);
  });
});
