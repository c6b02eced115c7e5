import { once } from 'node:events';
import { createServer, type IncomingMessage, request as requestHttp } from 'node:http';
import { type AddressInfo, createServer as createTcpServer, type Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { text } from 'node:stream/consumers';
import { parseNetwork } from '../allowed-addresses/index.ts';
import { newRegistry, openLog } from '../telemetry/index.ts';
import { expect, test } from 'vitest';
import { CONNECTIONS_PER_AGENT_MAX } from './domain/connection-limits.ts';
import { type EgressMode, parseHostList } from './domain/egress-rules.ts';
import { EgressProxy } from './egress-proxy.ts';
import { EgressMetrics } from './metrics.ts';
import { companyProxyOf } from './company-proxy.ts';

const LOOPBACK = ['127.0.0.0/8', '::1/128'].map(parseNetwork);

interface Tunnel {
  readonly answer: IncomingMessage;
  readonly socket: Socket;
}

async function startProxy({
  allow = '',
  storage = '',
  assets = '',
  client = 'whoosh-agent-01-1',
  mode = 'packages' as EgressMode,
  networks = LOOPBACK,
  env = {},
}) {
  const registry = newRegistry('egress');
  const proxy = new EgressProxy({
    rules: {
      mode,
      registries: [],
      storage: parseHostList(storage),
      allowed: parseHostList(allow),
      assets: parseHostList(assets),
    },
    nameClient: () => Promise.resolve(client),
    addresses: { networks, setting: 'WHOOSH_AGENT_EGRESS_NETWORKS' },
    companyProxy: companyProxyOf(env),
    metrics: new EgressMetrics(registry),
    log: openLog({ service: 'egress', level: 'silent', pretty: false }),
  });
  const port = await proxy.listen(0, '127.0.0.1');
  const connectTo = async (path: string): Promise<Tunnel> => {
    const request = requestHttp({ port, host: '127.0.0.1', method: 'CONNECT', path, agent: false }).end();
    const [answer, socket, head] = (await once(request, 'connect')) as [IncomingMessage, Socket, Buffer];
    socket.unshift(head);
    return { answer, socket };
  };
  const get = async (
    path: string,
    options: { method?: string; headers?: Record<string, string>; body?: string } = {},
  ) => {
    const { body, ...rest } = options;
    const request = requestHttp({ port, host: '127.0.0.1', path, agent: false, ...rest }).end(body);
    const [answer] = (await once(request, 'response')) as [IncomingMessage];
    return {
      status: answer.statusCode,
      reason: answer.statusMessage,
      headers: answer.headers,
      body: await text(answer),
    };
  };
  return {
    port,
    connectTo,
    get,
    accept: proxy.accept.bind(proxy),
    registry,
    [Symbol.asyncDispose]: () => proxy[Symbol.asyncDispose](),
  };
}

/** Returns what it received. */
async function startWebServer() {
  const server = createServer((request, response) => {
    const { method, url, headers } = request;
    void text(request).then((body) => {
      response.writeHead(201, { 'x-from': 'server', connection: 'x-secret', 'x-secret': '1' });
      response.end(JSON.stringify({ method, url, headers, body }));
    });
  }).listen(0, 'localhost');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  return {
    authority: `localhost:${port}`,
    async [Symbol.asyncDispose]() {
      server.closeAllConnections();
      await new Promise((resolve) => {
        server.close(resolve);
      });
    },
  };
}

async function startEchoServer() {
  const sockets = new Set<Socket>();
  const server = createTcpServer((socket) => {
    sockets.add(socket);
    socket.on('error', () => undefined).pipe(socket);
  }).listen(0, 'localhost');
  await once(server, 'listening');
  return {
    authority: `localhost:${(server.address() as AddressInfo).port}`,
    async [Symbol.asyncDispose]() {
      for (const socket of sockets) socket.destroy();
      await new Promise((resolve) => {
        server.close(resolve);
      });
    },
  };
}

test('forwards a request for plain HTTP to the host of its address', async () => {
  await using server = await startWebServer();
  await using proxy = await startProxy({ allow: server.authority });
  const answer = await proxy.get(`http://${server.authority}/debian/?a=b`, {
    method: 'POST',
    headers: {
      host: 'other.example',
      'proxy-authorization': 'secret',
      'x-kept': '1',
      'transfer-encoding': 'chunked',
    },
    body: 'hello',
  });
  expect(answer.status).toBe(201);
  expect(answer.headers).toMatchObject({ 'x-from': 'server' });
  expect(answer.headers).not.toHaveProperty('x-secret');
  const received = JSON.parse(answer.body) as { headers: Record<string, string> };
  expect(received).toMatchObject({
    method: 'POST',
    url: '/debian/?a=b',
    body: 'hello',
    headers: { host: server.authority, 'x-kept': '1' },
  });
  expect(received.headers).not.toHaveProperty('proxy-authorization');
});

test('opens a tunnel and passes bytes in both directions', async () => {
  await using server = await startEchoServer();
  await using proxy = await startProxy({ allow: server.authority });
  const { answer, socket } = await proxy.connectTo(server.authority);
  expect(answer.statusCode).toBe(200);
  const payload = 'x'.repeat(1_000_000);
  socket.end(payload);
  expect(await text(socket)).toBe(payload);
});

test('refuses other hosts with the reason, and remembers them for the client', async () => {
  await using server = await startWebServer();
  await using proxy = await startProxy({});
  const { answer, socket } = await proxy.connectTo(server.authority);
  expect(answer.statusCode).toBe(403);
  expect(answer.statusMessage).toContain(`add ${server.authority} to WHOOSH_AGENT_EGRESS_ALLOW`);
  expect(await text(socket)).toBe(`${answer.statusMessage}\n`);
  const plain = await proxy.get(`http://${server.authority}/`);
  expect(plain).toMatchObject({ status: 403, body: `${answer.statusMessage}\n` });
  const { refused } = JSON.parse((await proxy.get('/refused?within=60')).body) as { refused: unknown[] };
  expect(refused).toEqual([{ target: server.authority, reason: answer.statusMessage, count: 2 }]);
  expect(await proxy.registry.metrics()).toContain('rule="none",result="refused",service="egress"} 2');
});

test.for(['localhost', '127.0.0.1', '2130706433', '[::1]', '[::ffff:127.0.0.1]'])(
  'connects to no internal address, also not by the name %s',
  async (host) => {
    await using proxy = await startProxy({ mode: 'open', networks: [] });
    const { answer } = await proxy.connectTo(`${host}:443`);
    expect(answer.statusCode).toBe(403);
    expect(answer.statusMessage).toContain('is an internal address');
  },
);

test('names a host whose name is not resolved', async () => {
  await using proxy = await startProxy({ mode: 'open' });
  const { answer } = await proxy.connectTo('missing.invalid:443');
  expect([answer.statusCode, answer.statusMessage]).toEqual([
    502,
    'The name of missing.invalid:443 could not be resolved',
  ]);
});

test('explains itself to a client that takes it for a web server', async () => {
  await using proxy = await startProxy({});
  const { status, body } = await proxy.get('/');
  expect(status).toBe(400);
  expect(body).toContain('proxy for outgoing connections');
});

test('an agent with too many connections waits, and continues when one is closed', async () => {
  await using server = await startEchoServer();
  await using proxy = await startProxy({ allow: server.authority });
  const open = await Promise.all(
    Array.from({ length: CONNECTIONS_PER_AGENT_MAX }, () => proxy.connectTo(server.authority)),
  );
  const waiting = proxy.connectTo(server.authority);
  // A refusal needs no connection, so it overtakes the request that waits.
  expect((await Promise.race([waiting, proxy.connectTo('127.0.0.1:1')])).answer.statusCode).toBe(403);
  const ended = open[0]?.socket;
  ended?.end();
  ended?.resume();
  await once(ended as Socket, 'close');
  expect((await waiting).answer.statusCode).toBe(200);
});

test("a company's proxy makes the connection, unless the address is internal or NO_PROXY names the host", async () => {
  await using server = await startWebServer();
  const allow = server.authority;
  await using company = await startProxy({ allow });
  await using strict = await startProxy({});
  const statusWith = async (port: number, { networks = LOOPBACK, NO_PROXY = '' } = {}) => {
    await using proxy = await startProxy({
      allow,
      networks,
      env: { HTTPS_PROXY: `127.0.0.1:${port}`, NO_PROXY },
    });
    return (await proxy.get(`http://${allow}/`)).status;
  };
  expect(await statusWith(company.port)).toBe(201);
  expect(await statusWith(strict.port)).toBe(502);
  expect(await statusWith(strict.port, { NO_PROXY: 'example.com, localhost' })).toBe(201);
  expect(await statusWith(company.port, { networks: [] })).toBe(403);
});

test.for([
  ['whoosh-agent-01-1-install', 'packages', 201],
  ['whoosh-agent-01-1-install', 'none', 403],
  ['whoosh-agent-01-1', 'packages', 403],
  ['127.0.0.1', 'packages', 403],
] as const)(
  'the container %s asks for general storage with the mode %s, and gets %i',
  async ([client, mode, status]) => {
    await using server = await startWebServer();
    await using proxy = await startProxy({ storage: server.authority, client, mode });
    expect(await proxy.get(`http://${server.authority}/`)).toMatchObject({ status });
  },
);

test('a slow client gets the whole answer of a host that has closed its connection', async () => {
  const body = 'x'.repeat(10_000);
  await using server = createTcpServer((socket) => socket.end(body)).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const authority = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  await using proxy = await startProxy({ allow: authority });
  let received = '';
  // Unlike a socket, this stream has no buffer in the kernel that would take the answer at once.
  const client = new Duplex({
    read: () => undefined,
    write(chunk: Buffer, _, done) {
      received += String(chunk);
      setTimeout(done, 100);
    },
  });
  proxy.accept(client as Socket);
  client.push(`CONNECT ${authority} HTTP/1.1\r\nhost: ${authority}\r\n\r\n`);
  await new Promise((resolve) => client.on('close', resolve));
  expect(received.split('\r\n\r\n')[1]).toHaveLength(body.length);
});

test('an asset host gets a GET without any header of the client, and no connection', async () => {
  await using server = await startWebServer();
  await using proxy = await startProxy({ assets: server.authority });
  const address = `http://${server.authority}/a.css?v=1`;
  const asset = (url: string) => `/asset?${new URLSearchParams({ url })}`;
  const { headers, body } = await proxy.get(asset(address), { headers: { cookie: 'a=1', referer: 'r' } });
  expect(headers).toMatchObject({ 'whoosh-asset': 'forwarded' });
  expect(headers).not.toHaveProperty('x-from');
  const received = JSON.parse(body) as { headers: object };
  expect(received).toMatchObject({ method: 'GET', url: '/a.css?v=1' });
  expect(Object.keys(received.headers).toSorted().join()).toBe(
    'accept,accept-encoding,connection,host,user-agent',
  );

  expect((await proxy.get(asset(address), { method: 'POST', body: 'secret' })).status).toBe(400);
  expect((await proxy.get(asset(address.replace('//', '//user:secret@')))).status).toBe(400);
  expect((await proxy.get(asset(address + 'x'.repeat(2_000)))).status).toBe(400);
  expect((await proxy.get(address)).status).toBe(403);
  expect((await proxy.connectTo(server.authority)).answer.statusCode).toBe(403);
});

test.for([
  [{ mode: 'none' }, 'WHOOSH_AGENT_EGRESS=none'],
  [{ mode: 'open', assets: '' }, 'WHOOSH_PREVIEW_ASSET_HOSTS'],
  [{ networks: [] }, 'WHOOSH_AGENT_EGRESS_NETWORKS'],
] as const)('an asset is refused with %j', async ([options, setting]) => {
  await using server = await startWebServer();
  await using proxy = await startProxy({ assets: server.authority, ...(options as object) });
  const { status, body } = await proxy.get(`/asset?url=http://${server.authority}/a.css`);
  expect([status, body]).toEqual([403, expect.stringContaining(setting)]);
});
