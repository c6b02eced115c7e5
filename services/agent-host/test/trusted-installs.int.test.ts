import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { createServer, type ServerResponse } from 'node:http';
import { type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { environments } from '@whoosh/contracts';
import { Rest } from '@whoosh/deployed-agent';
import { sha256Hex } from '@whoosh/stdx';
import { quietLog } from '@whoosh/testkit';
import { expect, onTestFinished, test } from 'vitest';
import { trustedInstalls } from '../src/installs/trusted-installs.ts';

type Reply = (response: ServerResponse) => void;

const RUN = '01890a5d-ac96-774b-bcce-000000000001';
const ARCHIVE = 'the installed files';

const state =
  (name: environments.InstallState['state'], text = ''): Reply =>
  (response) =>
    response.end(JSON.stringify({ data: { state: name, run_id: RUN, exit_code: 1, text } }));
const refusal =
  (status: number): Reply =>
  (response) =>
    response.writeHead(status).end(JSON.stringify({ error: 'Refused.' }));
const HEADERS = {
  'content-length': ARCHIVE.length,
  [environments.ARCHIVE_DIGEST_HEADER]: sha256Hex(ARCHIVE),
};
const whole: Reply = (response) => response.writeHead(200, HEADERS).end(ARCHIVE);
const damaged: Reply = (response) => response.writeHead(200, HEADERS).end(ARCHIVE.toUpperCase());
const cut: Reply = (response) => response.writeHead(200, HEADERS).write('the', () => response.destroy());

/** Asks a gateway that gives these replies, one after another. */
async function request(...replies: Reply[]) {
  const bodies: unknown[] = [];
  const server = createServer((incoming, response) => {
    void incoming.toArray().then((chunks) => {
      if (chunks.length > 0)
        bodies.push(environments.requestInstall.request.parse(JSON.parse(chunks.join(''))));
      return replies.shift()?.(response);
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const folder = await mkdtemp(join(tmpdir(), 'whoosh-installs-'));
  onTestFinished(async () => {
    server.close().closeAllConnections();
    await rm(folder, { recursive: true });
  });
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const session = { rest: new Rest({ endpoint, token: () => 't', onResult: () => undefined }), token: 't' };
  const file = join(folder, 'archive');
  const installs = trustedInstalls({ session, signal: new AbortController().signal, log: quietLog() });
  const result = await installs.request('key', file);
  expect(replies).toEqual([]);
  return { result, bodies, archive: existsSync(file) ? await readFile(file, 'utf8') : undefined };
}

test('a task waits for its run through an outage, and gets its failure', async () => {
  const { result, bodies } = await request(state('open'), refusal(503), state('failed', 'E401'));
  expect(result).toEqual({ state: 'failed', exitCode: 1, output: 'E401' });
  expect(bodies.at(-1)).toEqual({ key: 'key', needs_archive: true, run_id: RUN });
});

test('a download that is cut or damaged begins again', async () => {
  expect(await request(state('cached'), cut, damaged, whole)).toMatchObject({
    result: { state: 'cached' },
    archive: ARCHIVE,
  });
});

test('a lost archive causes one more run, and leaves no file', async () => {
  expect((await request(state('cached'), refusal(404), state('cached'), whole)).archive).toBe(ARCHIVE);
  const { result, archive } = await request(
    state('cached'),
    cut,
    refusal(404),
    state('cached'),
    refusal(404),
  );
  expect([result.state, archive]).toEqual(['unavailable', undefined]);
});

test('a gateway of an earlier version has no installs', async () => {
  expect((await request(refusal(404))).result).toMatchObject({ state: 'unavailable' });
});
