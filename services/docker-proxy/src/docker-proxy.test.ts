import { createServer } from 'node:http';
import { once } from 'node:events';
import { connect, type AddressInfo } from 'node:net';
import { openLog } from '@whoosh/lifecycle/telemetry';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { DockerProxy } from './docker-proxy.ts';

const MANAGED = { 'whoosh.managed': 'true' };
const OBJECTS: Record<string, unknown> = {
  '/services/agent': { ID: 'id-of-agent', Spec: { Labels: MANAGED } },
  '/services/database': { ID: 'id-of-database', Spec: { Labels: {} } },
  '/secrets/agent-token': { ID: 'agent-token', Spec: { Labels: MANAGED } },
  '/secrets/database-password': { ID: 'database-password', Spec: { Labels: {} } },
  '/networks/agents': { Name: 'whoosh_chorus_net' },
  '/networks/services': { Name: 'whoosh_default' },
  '/services': [
    { ID: 'id-of-database', Spec: { TaskTemplate: { ContainerSpec: { Env: ['PASSWORD=hunter2'] } } } },
  ],
};

let received: string[];
let logins: unknown[];
let oldestVersion: string;
/** Paths that begin with this text get this status. */
let failure: { readonly path: string; readonly status: number } | undefined;
let resources: AsyncDisposableStack;
let url: string;

beforeEach(async () => {
  received = [];
  logins = [];
  oldestVersion = '1.12';
  failure = undefined;
  resources = new AsyncDisposableStack();
  // Answers like a Docker Engine with these objects.
  const engine = createServer((request, response) => {
    const chunks: Buffer[] = [];
    request.on('data', (chunk: Buffer) => chunks.push(chunk));
    request.on('end', () => {
      received.push(`${request.method} ${request.url} ${Buffer.concat(chunks).toString()}`.trim());
      const path = (request.url ?? '').replace(/^\/v1\.\d+/, '');
      if (failure !== undefined && path.startsWith(failure.path)) {
        response.writeHead(failure.status).end(JSON.stringify({ message: 'the swarm has a problem' }));
        return;
      }
      if (request.method === 'POST') logins.push(request.headers['x-registry-auth']);
      const objects: typeof OBJECTS = { ...OBJECTS, '/version': { MinAPIVersion: oldestVersion } };
      const found = request.method === 'GET' ? objects[path] : {};
      response
        .writeHead(found === undefined ? 404 : 200)
        .end(JSON.stringify(found ?? { message: 'not found' }));
    });
  });
  engine.listen(0, '127.0.0.1');
  await once(engine, 'listening');
  resources.defer(() => void engine.close());
  const proxy = resources.use(
    new DockerProxy({
      engine: `tcp://127.0.0.1:${(engine.address() as AddressInfo).port}`,
      network: 'chorus_net',
      allowsSocket: false,
      onRequest: () => undefined,
      log: openLog({ service: 'test', level: 'silent', pretty: false }),
    }),
  );
  url = `http://127.0.0.1:${await proxy.listen(0, '127.0.0.1')}`;
});
afterEach(() => resources.disposeAsync());

async function send(method: string, path: string, body?: unknown): Promise<{ status: number; text: string }> {
  const text = typeof body === 'string' ? body : JSON.stringify(body);
  const response = await fetch(url + path, { method, ...(body !== undefined && { body: text }) });
  return { status: response.status, text: await response.text() };
}

const agent = (network: string, secret: string) => ({
  Name: 'whoosh-agent-1',
  Labels: MANAGED,
  Mode: { Replicated: { Replicas: 1 } },
  EndpointSpec: { Mode: 'dnsrr' },
  TaskTemplate: {
    Networks: [{ Target: network }],
    Resources: { Limits: { NanoCPUs: 1, MemoryBytes: 1, Pids: 1 } },
    ContainerSpec: {
      Image: 'a',
      Labels: MANAGED,
      ReadOnly: true,
      CapabilityDrop: ['ALL'],
      DNSConfig: { Nameservers: ['127.0.0.1'] },
      Secrets: [
        { SecretID: secret, SecretName: 'x', File: { Name: 'token', UID: '0', GID: '0', Mode: 256 } },
      ],
    },
  },
});

test('an answer contains no environment of a container', async () => {
  const { status, text } = await send('GET', '/services');
  expect(status).toBe(200);
  expect(text).toContain('id-of-database');
  expect(text).not.toContain('hunter2');
});

test('removes agents only, by the id that was checked', async () => {
  expect((await send('DELETE', '/services/database')).status).toBe(403);
  expect((await send('DELETE', '/services/unknown')).status).toBe(404);
  expect((await send('DELETE', '/secrets/database-password')).status).toBe(403);
  expect((await send('DELETE', '/v1.41/services/agent')).status).toBe(200);
  expect(received.filter((line) => line.startsWith('DELETE'))).toEqual([
    'DELETE /v1.41/services/id-of-agent',
  ]);
});

test('an agent gets neither the network nor the secrets of other services', async () => {
  expect((await send('POST', '/services/create', agent('services', 'agent-token'))).text).toContain(
    'network',
  );
  expect((await send('POST', '/services/create', agent('agents', 'database-password'))).text).toContain(
    'secret',
  );
  expect(received.filter((line) => line.startsWith('POST'))).toEqual([]);
  expect((await send('POST', '/services/create', agent('agents', 'agent-token'))).status).toBe(200);
  expect(received.at(-1)).toMatch(/^POST \/v1\.41\/services\/create/);
});

test('forwards what it has checked, not the original text', async () => {
  const secret = `{"Data":"a","Name":"evil","Name":"agent-token","Labels":{"whoosh.managed":"true"}}`;
  expect((await send('POST', '/secrets/create', secret)).status).toBe(200);
  expect(received.at(-1)).not.toContain('evil');
});

test.each([
  ['no JSON', '{', 400],
  ['too long', JSON.stringify({ Name: 'x'.repeat(1_100_000) }), 413],
])('rejects a body that is %s', async (_what, body, status) => {
  expect((await send('POST', '/secrets/create', body)).status).toBe(status);
  expect(received).toEqual([]);
});

test('rejects a request to upgrade the connection, as for the terminal of a container', async () => {
  const socket = connect(Number(new URL(url).port), '127.0.0.1');
  socket.write('POST /exec/abc/start HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n');
  const [answer] = (await once(socket, 'data').catch(() => [''])) as [Buffer | string];
  expect(String(answer)).not.toContain('101');
  socket.destroy();
  expect(received).toEqual([]);
});

test.each([
  ['DELETE', '/services/agent', '/services/agent', 503],
  ['DELETE', '/secrets/agent-token', '/secrets', 500],
  ['GET', '/services/agent/logs', '/services/agent', 500],
  ['GET', '/services', '/services', 503],
  ['POST', '/services/create', '/networks', 500],
  ['POST', '/services/create', '/secrets', 503],
  ['POST', '/services/agent/update', '/services/agent', 503],
])('%s %s passes the answer on when %s fails with %i', async (method, path, failing, status) => {
  failure = { path: failing, status };
  const body = method === 'POST' ? agent('agents', 'agent-token') : undefined;
  expect(await send(method, path, body)).toEqual({ status, text: '{"message":"the swarm has a problem"}' });
  expect(received.filter((line) => !line.startsWith('GET'))).toEqual([]);
});

test('a network that is not found is rejected only while the swarm is available', async () => {
  const create = () => send('POST', '/services/create', agent('unknown', 'agent-token'));
  expect((await create()).status).toBe(403);
  failure = { path: '/nodes', status: 503 };
  expect((await create()).status).toBe(503);
});

test.each([
  { asked: '/v1.47', oldest: '1.24', sent: '/v1.47' },
  { asked: '', oldest: '1.24', sent: '/v1.41' },
  { asked: '', oldest: '1.44', sent: '/v1.44' },
  { asked: '/v1.40', oldest: '1.24', sent: '/v1.41' },
])(
  'sends $sent for the API version $asked when the engine needs $oldest',
  async ({ asked, oldest, sent }) => {
    oldestVersion = oldest;
    await send('POST', `${asked}/services/agent/update`, agent('agents', 'agent-token'));
    const paths = received.map((line) => line.split(' ')[1]).filter((path) => path !== '/version');
    expect(paths).toEqual(
      ['/services/agent', '/networks/agents', '/secrets/agent-token', '/services/id-of-agent/update'].map(
        (path) => sent + path,
      ),
    );
  },
);

test.each(['/services/create', '/services/agent/update'])('%s forwards the registry login', async (path) => {
  const body = JSON.stringify(agent('agents', 'agent-token'));
  await fetch(url + path, { method: 'POST', body, headers: { 'X-Registry-Auth': 'e30=' } });
  expect(logins).toEqual(['e30=']);
});
