import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { copyFile, mkdir } from 'node:fs/promises';
import { createServer } from 'node:http';
import { type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { findNatsServer, natsServerBinary } from '../src/index.ts';
import { releaseArchive } from '../src/nats/sources/release-archive.ts';
import { thisPlatform } from '../src/install/program-source.ts';
import { temporaryDirectory } from './temporary-directory.ts';

const VERSION = '2.15.2';
const NAME = `nats-server-v${VERSION}-here`;
const ARCHIVE_BYTES_MAX = 256 * 2 ** 20;

/** A mirror that serves the machine's real nats-server in the form of the authors' archive. */
async function startMirror(directory: string, answer: 'serve' | 'hang' = 'serve') {
  await mkdir(join(directory, NAME));
  await copyFile(await natsServerBinary(), join(directory, NAME, 'nats-server'));
  const files = execFileSync('tar', ['-cf', '-', '-C', directory, NAME], { maxBuffer: ARCHIVE_BYTES_MAX });
  // Compressing the program would take seconds.
  const archive = gzipSync(files, { level: 0 });
  const requested: string[] = [];
  const server = createServer(({ url = '' }, response) => {
    requested.push(url);
    if (answer === 'serve') response.end(archive);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    sha256: createHash('sha256').update(archive).digest('hex'),
    requested,
    async [Symbol.asyncDispose]() {
      server.closeAllConnections();
      server.close();
      await once(server, 'close');
    },
  };
}

const releaseWith = (sha256: string) =>
  releaseArchive({ version: VERSION, archives: { [thisPlatform]: { platform: 'here', sha256 } } });

async function find(directory: string, url: string, sha256: string): Promise<string> {
  return await findNatsServer({
    env: { PATH: '', NATS_SERVER_RELEASES: url },
    cache: join(directory, 'cache'),
    print: () => {},
    sources: [releaseWith(sha256)],
  });
}

test('installs the server from the release archive at the address in NATS_SERVER_RELEASES', async () => {
  await using directory = await temporaryDirectory();
  await using mirror = await startMirror(directory.path);
  const file = await find(directory.path, mirror.url, mirror.sha256);
  expect(execFileSync(file, ['--version'], { encoding: 'utf8' })).toMatch(/^nats-server: v2\./);
  expect(mirror.requested).toEqual([`/v${VERSION}/${NAME}.tar.gz`]);
});

test('rejects an archive with another checksum and reports both checksums', async () => {
  await using directory = await temporaryDirectory();
  await using mirror = await startMirror(directory.path);
  const other = '0'.repeat(64);
  await expect(find(directory.path, mirror.url, other)).rejects.toThrow(
    `release: the checksum is ${mirror.sha256}, expected ${other}`,
  );
});

test('gives up on a server that does not answer', async () => {
  await using directory = await temporaryDirectory();
  await using mirror = await startMirror(directory.path, 'hang');
  await expect(find(directory.path, mirror.url, mirror.sha256)).rejects.toThrow('no answer within 10 s');
});
