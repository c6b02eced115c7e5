import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import { openLog } from '@whoosh/lifecycle/telemetry';
import { openGitea } from './gitea.ts';

test('a caller chooses how long each of its requests may take', async () => {
  await using server = createServer((_, response) => {
    setTimeout(() => response.writeHead(404).end(), 100);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const baseUrl = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const forge = openGitea({
    connection: { current: { baseUrl, token: { reveal: () => 'secret' } } },
    retriesMax: 0,
    retryDelayMs: 1,
    debugUrls: false,
    log: openLog({ service: 'test', level: 'silent', pretty: false }),
  });
  const read = (requestMs: number) =>
    forge.within(new AbortController().signal, requestMs).getRepository('a/b');
  await expect(read(10_000)).rejects.toMatchObject({ kind: 'not_found' });
  await expect(read(10)).rejects.toMatchObject({ kind: 'unreachable' });
  server.closeAllConnections();
});
