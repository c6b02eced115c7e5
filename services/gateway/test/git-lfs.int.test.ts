import { createHash, randomBytes } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type GiteaProxy, openTestGitea, startGiteaProxy, type TestGitea } from '@whoosh/testkit';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { LFS_BYTES_MAX } from '../src/domain/lfs-batch.ts';
import { agentToken, type AgentWork, serveAgentWork } from './agent-work.ts';
import { gitAt } from './run-git.ts';
import { runGateway, type RunningGateway } from './running-gateway.ts';

const BRANCH = 'whoosh/7-add-retry';
const resources = new AsyncDisposableStack();
const folder = mkdtempSync(join(tmpdir(), 'whoosh-lfs-'));
const git = gitAt(folder);
let gitea: TestGitea;
let proxy: GiteaProxy;
let giteaToken: string;
let run: RunningGateway;
let work: AgentWork;
let agent: string;

beforeAll(async () => {
  gitea = resources.use(await openTestGitea());
  // Gitea hands out its own address, and WHOOSH knows only that of the proxy.
  proxy = resources.use(await startGiteaProxy(gitea.url));
  await gitea.createUser('acme');
  for (const name of ['orders', 'lib']) await gitea.createRepository(`acme/${name}`, { private: true });
  giteaToken = await gitea.createToken('acme', ['write:repository']);
  run = resources.use(await runGateway({ gitea: { baseUrl: proxy.url, token: giteaToken } }));
  work = await serveAgentWork(run);
  agent = await agentToken();
  await git(folder, '', 'lfs', 'install', '--skip-repo');
});
beforeEach(() => {
  work.task = { ...work.task, branch: BRANCH };
  work.submodules = ['acme/lib'];
  proxy.setFaults();
});
afterAll(async () => {
  rmSync(folder, { recursive: true, force: true });
  await resources.disposeAsync();
});

const objectOf = (content: Buffer) => ({
  oid: createHash('sha256').update(content).digest('hex'),
  size: content.length,
});

async function send(method: string, path: string, body?: object, repository = 'acme/orders') {
  const answer = await fetch(`${run.url}/git/${repository}.git/info/lfs/${path}`, {
    method,
    headers: { authorization: `Basic ${btoa(`agent:${agent}`)}` },
    ...(body && { body: Buffer.isBuffer(body) ? new Blob([new Uint8Array(body)]) : JSON.stringify(body) }),
  });
  return { status: answer.status, text: await answer.text() };
}

async function storeInLibrary(content: Buffer): Promise<void> {
  const { oid, size } = objectOf(content);
  const headers = { authorization: `Basic ${btoa(`a:${giteaToken}`)}` };
  const sent = { method: 'PUT', headers, body: new Uint8Array(content) };
  expect((await fetch(`${gitea.url}/acme/lib.git/info/lfs/objects/${oid}/${size}`, sent)).status).toBe(200);
}

const batch = (operation: string, object: object, repository?: string) =>
  send('POST', 'objects/batch', { operation, objects: [object] }, repository);

const refusal = (status: number, reason: string) => ({
  status,
  text: expect.stringContaining(reason) as string,
});

test('git-lfs pushes more files than it transfers at once, and a clone gets their content', async () => {
  const url = `${run.url}/git/acme/orders.git`;
  const [first, second] = [join(folder, 'first'), join(folder, 'second')];
  await git(folder, agent, 'clone', url, first);
  await git(first, agent, 'lfs', 'track', '*.dat');
  const files = Array.from({ length: 20 }, (_, index) => randomBytes(index === 0 ? 3_000_000 : 100));
  for (const [index, content] of files.entries()) writeFileSync(join(first, `${index}.dat`), content);
  await git(first, agent, 'add', '.');
  await git(first, agent, 'commit', '-m', 'Add data');
  const many = ['-c', 'lfs.concurrenttransfers=16', '-c', 'lfs.locksverify=true'];
  expect(await git(first, agent, ...many, 'push', 'origin', `HEAD:refs/heads/${BRANCH}`)).toMatchObject({
    code: 0,
  });
  expect(await git(folder, agent, ...many, 'clone', '-b', BRANCH, url, second)).toMatchObject({ code: 0 });
  for (const [index, content] of files.entries())
    expect(readFileSync(join(second, `${index}.dat`)).equals(content)).toBe(true);
  expect(proxy.count('PUT /acme/orders.git/info/lfs/objects/*')).toBe(files.length);
  expect(proxy.count('GET /acme/orders.git/info/lfs/objects/*')).toBe(files.length);
});

test('an answer has only addresses of the relay, and a download can continue', async () => {
  const content = Buffer.from('0123456789');
  const { oid, size } = objectOf(content);
  const lfs = `${run.url}/git/acme/orders.git/info/lfs`;
  const answerWith = (actions: object) => ({ transfer: 'basic', objects: [{ oid, size, actions }] });
  expect(JSON.parse((await batch('upload', { oid, size })).text)).toEqual(
    answerWith({ upload: { href: `${lfs}/objects/${oid}/${size}` }, verify: { href: `${lfs}/verify` } }),
  );
  expect((await send('PUT', `objects/${oid}/${size}`, content)).status).toBe(200);
  const own = { authorization: `Basic ${btoa(`agent:${agent}`)}`, prefer: 'no-redirect' };
  const checked = await fetch(`${lfs}/objects/${oid}/${size}`, {
    method: 'PUT',
    headers: own,
    body: content,
  });
  expect([checked.status, checked.headers.get('location')]).toEqual([
    202,
    expect.stringMatching(/^10\?proof=/),
  ]);
  // With SERVE_DIRECT, Gitea hands out a signed address of its object storage.
  const stored = answerWith({ download: { href: `${proxy.url}/bucket/${oid}?X-Amz-Signature=1` } });
  proxy.setFaults({ path: '*/objects/batch', body: JSON.stringify(stored) });
  expect(JSON.parse((await batch('download', { oid, size })).text)).toEqual(
    answerWith({ download: { href: `${lfs}/objects/${oid}` } }),
  );
  const headers = { authorization: `Basic ${btoa(`agent:${agent}`)}`, range: 'bytes=4-9' };
  const rest = await fetch(`${lfs}/objects/${oid}`, { headers });
  expect([rest.status, await rest.text()]).toEqual([206, '456789']);
});

test('the files of a submodule can only be read, and only while it is allowed', async () => {
  const content = Buffer.from('of the library');
  const { oid, size } = objectOf(content);
  await storeInLibrary(content);
  expect(await send('GET', `objects/${oid}`, undefined, 'acme/lib')).toEqual({
    status: 200,
    text: 'of the library',
  });
  expect(await send('GET', `objects/${oid}`)).toEqual(refusal(404, 'has no file'));
  expect(await batch('upload', { oid, size }, 'acme/lib')).toEqual(refusal(403, 'can only read'));
  expect(await send('PUT', `objects/${oid}/${size}`, content, 'acme/lib')).toEqual(
    refusal(403, 'can only read'),
  );
  work.submodules = [];
  expect(await send('GET', `objects/${oid}`, undefined, 'acme/lib')).toEqual(refusal(403, 'may not read'));
});

test('the digest alone does not get an agent the file of another repository', async () => {
  const content = randomBytes(8_000_000);
  const { oid, size } = objectOf(content);
  await storeInLibrary(content);
  work.submodules = [];
  expect((await batch('upload', { oid, size })).text).toContain('"upload"');
  for (const query of ['', `?proof=${oid}`])
    expect(await send('PUT', `objects/${oid}/${size}${query}`, randomBytes(1))).toEqual(
      refusal(422, 'differs'),
    );
  expect((await send('GET', `objects/${oid}`)).status).toBe(404);
  // Gitea accepts the real file without reading it.
  const checkout = join(folder, 'copy');
  await git(folder, agent, 'clone', `${run.url}/git/acme/orders.git`, checkout);
  await git(checkout, agent, 'lfs', 'track', '*.dat');
  writeFileSync(join(checkout, 'copy.dat'), content);
  await git(checkout, agent, 'add', '.');
  expect(await git(checkout, agent, 'lfs', 'push', '--object-id', 'origin', oid)).toMatchObject({ code: 0 });
  expect(JSON.parse((await batch('upload', { oid, size })).text)).toEqual({
    transfer: 'basic',
    objects: [{ oid, size }],
  });
});

test('an agent without a branch uploads nothing', async () => {
  work.task = { ...work.task, branch: null };
  const content = randomBytes(10);
  const { oid, size } = objectOf(content);
  expect(await batch('upload', { oid, size })).toEqual(refusal(403, 'cannot push'));
  expect(await send('PUT', `objects/${oid}/${size}`, content)).toEqual(refusal(403, 'cannot push'));
  expect(await batch('download', { oid, size })).toEqual(refusal(200, '"code":404'));
});

test('invalid and too large files are rejected with the reason', async () => {
  const { oid } = objectOf(randomBytes(10));
  const size = LFS_BYTES_MAX.upload + 1;
  expect(await batch('upload', { oid, size })).toEqual(refusal(200, 'at most 2 GiB'));
  expect(await send('PUT', `objects/${oid}/${size}`, randomBytes(1))).toEqual(refusal(413, 'at most 2 GiB'));
  expect(await send('PUT', `objects/${oid}/10`, randomBytes(11))).toEqual(
    refusal(413, 'larger than 10 bytes'),
  );
  expect(await send('PUT', `objects/${oid}/10`, randomBytes(10))).toEqual(
    refusal(422, 'differs from its digest'),
  );
  expect(await send('GET', 'objects/..%2F..%2Frefs')).toEqual(refusal(400, 'oid: must be a SHA-256'));
  expect(await send('POST', 'objects/batch', Buffer.from('{'))).toEqual(refusal(400, 'Invalid request'));
  expect(await send('POST', 'objects/batch', randomBytes(1_100_000))).toEqual(refusal(413, '1 MiB'));
});

test('only an outage has the status 503', async () => {
  const object = objectOf(randomBytes(10));
  proxy.setFaults({ path: '*/info/lfs/*', status: 404 });
  expect(await batch('download', object)).toEqual(refusal(412, 'LFS_START_SERVER'));
  proxy.setFaults({ status: 404 });
  expect(await batch('download', object)).toEqual(refusal(503, 'shows WHOOSH no repository'));
  proxy.setFaults({ status: 502 });
  expect(await batch('download', object)).toEqual(refusal(503, 'Try again later'));
});
