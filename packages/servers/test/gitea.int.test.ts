import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { findGitea } from '../src/gitea/gitea-binary.ts';
import {
  findGiteaData,
  giteaBinary,
  type GiteaServer,
  isRunning,
  removeGiteaData,
  startGitea,
} from '../src/index.ts';
import { temporaryDirectory } from './temporary-directory.ts';

const print = () => {};

/** Serves `program` in the form of the authors' release. */
async function startMirror(program: Buffer, sha256 = createHash('sha256').update(program).digest('hex')) {
  const requested: string[] = [];
  const server = createServer(({ url = '' }, response) => {
    requested.push(url);
    response.end(url.endsWith('.sha256') ? `${sha256}  gitea\n` : program);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    env: { PATH: '', GITEA_RELEASES: `http://127.0.0.1:${(server.address() as AddressInfo).port}` },
    requested,
    async [Symbol.asyncDispose]() {
      server.closeAllConnections();
      await server[Symbol.asyncDispose]();
    },
  };
}

describe('the search for the program', () => {
  test('installs the release from the address in GITEA_RELEASES, and then uses the cache', async () => {
    await using directory = await temporaryDirectory();
    await using mirror = await startMirror(await readFile(await giteaBinary()));
    const search = { env: mirror.env, cache: directory.path, print };
    const file = await findGitea(search);
    expect(execFileSync(file, ['--version'], { encoding: 'utf8' })).toMatch(/^gitea version /i);
    expect(await findGitea(search)).toBe(file);
    expect(mirror.requested).toEqual([
      expect.stringMatching(/^\/v1\.25\.5\/gitea-1\.25\.5-\S+64\.sha256$/),
      expect.stringMatching(/^\/v1\.25\.5\/gitea-1\.25\.5-\S+64$/),
    ]);
  });

  test('names the reason of each source when the installed Gitea is old and the download is damaged', async () => {
    await using directory = await temporaryDirectory();
    await using mirror = await startMirror(Buffer.from('damaged'), '0'.repeat(64));
    await writeFile(join(directory.path, 'gitea'), '#!/bin/sh\necho Gitea version 1.21.4', { mode: 0o755 });
    const env = { ...mirror.env, PATH: directory.path };
    await expect(findGitea({ env, cache: directory.path, print })).rejects.toThrow(
      /older than 1\.22\n.*release: the checksum is .*\n.*conda-forge: none of micromamba.*\n.*GITEA_BIN/,
    );
  });
});

async function statusOf({ url, admin }: GiteaServer, path: string, body?: object): Promise<number> {
  const response = await fetch(`${url}/api/v1${path}`, {
    headers: {
      authorization: `Basic ${btoa(`${admin.login}:${admin.password}`)}`,
      'content-type': 'application/json',
    },
    ...(body && { method: 'POST', body: JSON.stringify(body) }),
  });
  await response.arrayBuffer();
  return response.status;
}

describe('the server', () => {
  test.each([
    ['a folder with a space and a # in its name', 0o711],
    ['a folder that only its owner may enter', 0o700],
  ])('keeps commits and the password across a restart in %s', async (_, mode) => {
    await using parent = await temporaryDirectory();
    await mkdir(join(parent.path, 'run #1'), { mode });
    const directory = join(parent.path, 'run #1', 'gitea');
    await using cleanup = new AsyncDisposableStack();
    cleanup.defer(() => removeGiteaData(directory));
    const first = cleanup.use(await startGitea({ directory }));
    expect(await statusOf(first, '/user/repos', { name: 'notes', auto_init: true })).toBe(201);
    await first[Symbol.asyncDispose]();
    const second = cleanup.use(await startGitea({ directory }));
    expect(second.admin).toEqual(first.admin);
    expect(await statusOf(second, '/repos/operator/notes/contents/README.md')).toBe(200);
    expect(findGiteaData(directory)?.directory).toBe(second.directory);
    await cleanup.disposeAsync();
    expect(existsSync(second.directory)).toBe(false);
  });

  test('applies settings, and leaves no process and no temporary data', async () => {
    await using gitea = await startGitea({ settings: { api: { MAX_RESPONSE_ITEMS: 7 } } });
    expect(await (await fetch(`${gitea.url}/api/v1/settings/api`)).json()).toMatchObject({
      max_response_items: 7,
    });
    await gitea[Symbol.asyncDispose]();
    expect([await isRunning(gitea.process.identity), existsSync(gitea.directory)]).toEqual([false, false]);
  });
});
