/** What the chaos test of the suite records, when requests fail and when claims are deleted too early. */
import { once } from 'node:events';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { jetstreamManager } from '@nats-io/jetstream';
import { connect } from '@nats-io/transport-node';
import { STREAMS } from '@whoosh/contracts';
import { startNatsServer } from '@whoosh/servers';
import { until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { ClaimsRecord } from '../chaos/suite/claims-record.ts';
import { ConstantLoad } from '../swarm/constant-load.ts';

test('names each request that can have no success', async () => {
  const server = createServer((_request, response) => response.writeHead(400).end('no')).listen(
    0,
    '127.0.0.1',
  );
  await once(server, 'listening');
  const load = new ConstantLoad({
    gateway: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    userToken: '',
    serviceToken: '',
    webhookSecret: '',
    repository: { id: 1, full_name: 'acme/orders' },
    issue: 1,
  });
  await until(() => load.failures.length >= 4);
  await load.stop();
  server.close();
  expect(load).toMatchObject({ reads: 0, tasks: [], deliveries: [] });
  for (const path of ['GET /api/v1/tasks', 'POST /api/v1/tasks/ingest', 'POST /webhooks/gitea'])
    expect(load.failures).toContainEqual(expect.stringMatching(`^${path}.*: 400 no`));
});

test('counts claims that were deleted before they were recorded', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'claims-'));
  await mkdir(join(directory, 'secrets'));
  await writeFile(join(directory, 'secrets', 'nats_operator'), 'unused');
  const nats = await startNatsServer({ directory: join(directory, 'nats-1') });
  const connection = await connect({ servers: nats.url });
  const jsm = await jetstreamManager(connection);
  const { name } = STREAMS.BACKBEAT_CLAIMS;
  await jsm.streams.add({ name, subjects: ['claims'] });
  for (const text of ['1', '2', '3']) await jsm.jetstream().publish('claims', text);
  await jsm.streams.deleteMessage(name, 2);
  {
    await using record = await ClaimsRecord.start(directory, ['nats-1']);
    const { messages, missing } = await record.read();
    expect(messages.map(({ text }) => text)).toEqual(['1', '3']);
    expect(missing).toBe(1);
  }
  await connection.close();
  await nats.process.stop();
  await rm(directory, { recursive: true, force: true });
});
