import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { listDeadLetters } from '@whoosh/bus';
import { councils, type Principal, slurp } from '@whoosh/contracts';
import { until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { ATTEMPTS_MAX } from '../src/domain/failing-documents.ts';
import { CORE, RunningCouncil } from './running-council.ts';

const SERVICE: Principal = { kind: 'service', id: 'service:bubble', role: 'service' };
const addressOf = (path: string) => `ucxl://a:eng-lead@acme.shop:t/*^/${path}`;

interface Request {
  readonly address: string;
  readonly content: string;
  readonly token: string | undefined;
}

/** A SLURP server. `answer` returns the status for a document. Undefined: the server closes the connection without an answer. */
async function startSlurp(
  answer: (request: Request) => number | undefined,
): Promise<AsyncDisposable & { url: string }> {
  const server = createServer((request, response) => {
    void json(request).then((body) => {
      const { ucxl_address: address, content } = body as { ucxl_address: string; content: string };
      const status = answer({ address, content, token: request.headers.authorization });
      if (status === undefined) request.socket.destroy();
      else response.writeHead(status).end();
    });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    async [Symbol.asyncDispose]() {
      server.closeAllConnections();
      server.close();
    },
  };
}

async function submit(running: RunningCouncil, path: string, content: string): Promise<void> {
  const document = { ucxl_address: addressOf(path), content, media_type: 'text/plain' };
  await running.bus.call(slurp.submit, document, { principal: SERVICE });
}

test.each([
  ['always fails', 500, 'SLURP answered 500.'],
  ['makes the server crash', undefined, 'SLURP closed the connection without an answer: UND_ERR_SOCKET.'],
  ['makes the server behind a proxy crash', 502, 'SLURP answered 502.'],
])(
  'a document that %s holds up only newer versions of itself, and becomes a dead letter',
  async (_, status, reason) => {
    const taken: string[] = [];
    let broken = 0;
    await using server = await startSlurp(({ content }) => {
      if (content === 'broken') {
        broken += 1;
        return status;
      }
      taken.push(content);
      return content === 'refused' ? 422 : 201;
    });
    await using running = await RunningCouncil.start({
      settings: {
        slurp: { url: server.url, token: undefined },
        documentCheckMs: 10,
        documentRetry: { baseMs: 50, maxMs: 50 },
      },
    });
    await submit(running, 'a', 'broken');
    await submit(running, 'a', 'newer');
    await submit(running, 'b', 'other');
    await submit(running, 'c', 'refused');
    await until(() => taken.includes('newer'), { describe: 'the newer version arrived' });
    expect(taken).toEqual(['other', 'refused', 'newer']);
    expect(broken).toBe(ATTEMPTS_MAX);
    const { letters } = await listDeadLetters(running.bus.jsm, { limit: 10 });
    expect(letters.toReversed()).toMatchObject([
      { consumer: 'council-documents', subject: addressOf('c'), reason: 'SLURP answered 422.', attempts: 1 },
      { consumer: 'council-documents', subject: addressOf('a'), reason, attempts: 8 },
    ]);
  },
);

test('another SLURP server gets submitted documents and ratified artifacts, each once and in order', async () => {
  const received: Request[] = [];
  let failures = 1;
  await using server = await startSlurp(({ address, content, token }) => {
    if (failures > 0) {
      failures -= 1;
      return 503;
    }
    received.push({ address, content, token });
    return content === 'refused' ? 422 : 201;
  });
  await using running = await RunningCouncil.start({
    instances: 2,
    pulse: true,
    settings: { slurp: { url: server.url, token: 'a-token' }, documentCheckMs: 50 },
  });
  for (const content of ['one', 'refused', 'two']) await submit(running, 'notes', content);
  await until(() => received.length === 3, { describe: 'three documents arrived' });

  const task = await running.brief();
  const council = await running.activate(await running.formed(task));
  const artifact = await running.add(council.id, 'gate_tests', 'qa-lead', '# Gate tests');
  await submit(running, 'notes', 'three');
  await until(() => received.length === 4, { describe: 'the next document arrived' });
  // Only ratified artifacts leave the council.
  expect(received.map(({ content }) => content)).toEqual(['one', 'refused', 'two', 'three']);
  expect(new Set(received.map(({ token }) => token))).toEqual(new Set(['Bearer a-token']));
  // A council that began before its service knew a beat needs one bar more: the first one only moves it to the pulse.
  let view = council;
  while (view.round?.phase !== 'vote') view = await running.nextPhase(task.id);
  for (const role of CORE) await running.vote(artifact, role, 'yes');
  await running.bar();
  await until(() => received.length === 5, { describe: 'the ratified artifact arrived' });
  expect(received.at(-1)).toMatchObject({ address: artifact.ucxl_address, content: '# Gate tests' });
  expect(await running.bus.call(councils.getCouncil, { id: council.id })).toMatchObject({ status: 'active' });
});
