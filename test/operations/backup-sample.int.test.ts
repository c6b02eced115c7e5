/** The sample Gitea server in a backup. `backup.e2e.test.ts` has a backup of the whole. */
import { execFileSync } from 'node:child_process';
import { createWriteStream } from 'node:fs';
import { glob, mkdtemp, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { hasSampleGitea, restoreSampleGitea, saveSampleGitea } from '@whoosh/launcher';
import { startGitea } from '@whoosh/servers';
import { prepareSample } from '@whoosh/sample-gitea';
import { GiteaPerson } from '@whoosh/testkit';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { removeRun } from '../main-workflow/running-whoosh.ts';
import { hashOldSample, unpackFixture } from '../releases/data/unpack-fixture.ts';

const ORDERS = 'acme/orders';
const TOKENS = { operator: 'a'.repeat(40), dev: 'b'.repeat(40) };
const print = () => {};

let source: string;
let target: string;
let archive: string;
beforeEach(async () => {
  source = await mkdtemp(join(tmpdir(), 'whoosh saved-'));
  target = await mkdtemp(join(tmpdir(), 'whoosh restored-'));
  archive = join(source, 'sample.tar');
});
afterEach(() => Promise.all([source, target].map(removeRun)));

/** Starts the server as a dev run does. */
async function startSample(data: string) {
  await using resources = new AsyncDisposableStack();
  const server = resources.use(await startGitea({ directory: join(data, 'gitea') }));
  const oldStateFile = join(data, 'gitea.json');
  await prepareSample({ ...server, password: server.admin.password, tokens: TOKENS, oldStateFile, print });
  resources.move();
  const person = (authorization: string) => new GiteaPerson(server.url, { authorization });
  return {
    ...server,
    operator: person(`token ${TOKENS.operator}`),
    dev: person(`Basic ${btoa(`dev:${server.admin.password}`)}`),
  };
}

test('brings back issues, attachments and merged files, without secrets, and the work can continue', async () => {
  await writeFile(join(source, 'gitea.port'), '1');
  await using saved = await startSample(source);
  const { sha1: token } = await saved.dev.send<{ sha1: string }>('POST', '/users/dev/tokens', {
    name: 'own',
    scopes: ['all'],
  });
  const config = { url: saved.url, content_type: 'json', secret: 'secret-hook' };
  await saved.operator.send('POST', `/repos/${ORDERS}/hooks`, { type: 'gitea', config, active: false });
  await saved.operator.send('POST', '/orgs/acme/repos', { name: 'empty', default_branch: 'trunk' });
  const { number } = await saved.dev.createIssue(ORDERS, { title: 'Add a file' });
  const attachment = await saved.dev.attach(ORDERS, { issue: number }, { name: 'log.txt', content: 'log' });
  await saved.dev.commit(ORDERS, { branch: 'work', files: { 'a.txt': 'a' } });
  const pull = await saved.dev.createPull(ORDERS, { head: 'work', title: 'Add a file' });
  await saved.dev.merge(ORDERS, pull.number);
  await saveSampleGitea(source, createWriteStream(archive));
  const bytes = await readFile(archive);
  expect(
    ['secret-hook', token.slice(-8), saved.admin.password, 'PRIVATE KEY'].filter((secret) =>
      bytes.includes(secret),
    ),
  ).toEqual([]);

  await restoreSampleGitea(target, archive, print);
  expect(await readFile(join(target, 'gitea.port'), 'utf8')).toBe('1');
  await using restored = await startSample(target);
  const read = (path: string) => restored.dev.send('GET', `/repos/${ORDERS}${path}`);
  expect(await read(`/issues/${number}`)).toMatchObject({ title: 'Add a file' });
  expect(await read('/contents/a.txt')).toMatchObject({ content: btoa('a') });
  expect(await read(`/pulls/${pull.number}/files`)).toMatchObject([{ filename: 'a.txt' }]);
  expect(await (await fetch(`${restored.url}/attachments/${attachment}`)).text()).toBe('log');
  expect(await restored.dev.send('GET', '/repos/acme/empty')).toMatchObject({
    empty: true,
    default_branch: 'trunk',
  });
  // Gitea learns of a push through the repository's hooks and settings.
  const commit = await restored.dev.commit(ORDERS, { branch: 'more', files: { 'b.txt': 'b' } });
  expect(await read('/branches/more')).toMatchObject({ commit: { id: commit } });
  const [before, after] = [saved, restored].map(({ repositoriesDirectory }) =>
    readFile(join(repositoriesDirectory, `${ORDERS}.git`, 'config'), 'utf8'),
  );
  expect(await after).toBe(await before);
});

test('a backup of an earlier release replaces the present server, is imported, and overwrites no old file', async () => {
  await unpackFixture('old-sample', source);
  await writeFile(join(source, 'gitea.port'), '1');
  execFileSync('tar', ['-cf', archive, '-C', source, 'gitea.json', 'gitea.port', 'gitea.json.repositories']);
  await (await startSample(target))[Symbol.asyncDispose]();
  await writeFile(join(target, 'gitea.json'), 'present');

  await restoreSampleGitea(target, archive, print);
  const aside = await Array.fromAsync(glob('replaced-sample-*/gitea.json', { cwd: target }), (file) =>
    readFile(join(target, file), 'utf8'),
  );
  expect(aside).toEqual(['present']);
  await expectImported(target);
});

test('a backup before the import has the old sample without its secrets', async () => {
  expect(hasSampleGitea(source)).toBe(false);
  await unpackFixture('old-sample', source);
  const hashes = await hashOldSample(source);
  // A start that ended before the import has left a database without the sample.
  await (await startGitea({ directory: join(source, 'gitea') }))[Symbol.asyncDispose]();
  expect(hasSampleGitea(source)).toBe(true);
  await saveSampleGitea(source, createWriteStream(archive));
  expect(await hashOldSample(source)).toEqual(hashes);

  await restoreSampleGitea(target, archive, print);
  expect(await readFile(join(target, 'gitea.json'), 'utf8')).not.toContain('reviewer-password');
  await expectImported(target);
});

async function expectImported(data: string): Promise<void> {
  await using restored = await startSample(data);
  // A new sample has neither this user nor a pull request.
  expect(await restored.operator.send('GET', '/users/reviewer')).toMatchObject({ login: 'reviewer' });
  expect(await restored.operator.list(`/repos/${ORDERS}/pulls?state=all`)).not.toEqual([]);
}
