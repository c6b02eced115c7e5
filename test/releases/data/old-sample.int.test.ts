/** The import of the old sample into a real Gitea. The fixture has every kind of object, and what the old server answered about them. */
import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { type GiteaServer, repositoryRoot, startGitea } from '@whoosh/servers';
import { prepareSample, type SampleOptions } from '@whoosh/sample-gitea';
import { until } from '@whoosh/testkit';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { describeServer } from './describe-server.ts';
import { hashOldSample, unpackFixture } from './unpack-fixture.ts';

const TOKENS = { operator: 'a'.repeat(40), dev: 'b'.repeat(40) };
const ORDERS = '/repos/acme/orders';

let directory: string;
let gitea: GiteaServer;
let printed: string[] = [];

async function start(): Promise<void> {
  directory = await mkdtemp(join(tmpdir(), 'whoosh-old-sample-'));
  gitea = await startGitea();
}

async function stop(): Promise<void> {
  await gitea[Symbol.asyncDispose]();
  await rm(directory, { recursive: true, force: true });
}

function prepare(options: Partial<SampleOptions> = {}): Promise<void> {
  printed = [];
  const oldStateFile = join(directory, 'gitea.json');
  const print = (line: string) => void printed.push(line);
  return prepareSample({
    ...gitea,
    password: gitea.admin.password,
    tokens: TOKENS,
    oldStateFile,
    print,
    ...options,
  });
}

function request(
  method: string,
  path: string,
  body?: object,
  authorization = `token ${TOKENS.operator}`,
): Promise<Response> {
  const headers = { authorization, 'content-type': 'application/json' };
  return fetch(`${gitea.url}/api/v1${path}`, {
    method,
    headers,
    ...(body && { body: JSON.stringify(body) }),
  });
}

async function send<Data = Record<string, unknown>>(
  method: string,
  path: string,
  body?: object,
): Promise<Data> {
  const response = await request(method, path, body);
  const text = await response.text();
  if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${text}`);
  return JSON.parse(text || 'null') as Data;
}

const basic = (login: string, password: string) => `Basic ${btoa(`${login}:${password}`)}`;
const statusFor = async (authorization: string) =>
  (await request('GET', '/user', undefined, authorization)).status;

// The tests of each group share one server, and each continues where the one before has ended.
describe('with an old sample', () => {
  beforeAll(start);
  afterAll(stop);

  test.each([
    ['is cut off', '{"version":2,"state":{"users":[', 'JSON'],
    ['has an unknown version', '{"version":3,"state":{}}', 'version'],
    ['lacks a part', '{"version":2,"state":{"counters":{}}}', 'state.users'],
  ])(
    'a file that %s is named and stays unchanged, and no new sample hides it',
    async (_, content, reason) => {
      const file = join(directory, 'gitea.json');
      await writeFile(file, content);
      await expect(prepare()).rejects.toThrow(
        new RegExp(`^Cannot import the earlier sample from .*gitea.json: .*${reason}`),
      );
      expect(await readFile(file, 'utf8')).toBe(content);
      expect((await fetch(`${gitea.url}/api/v1/orgs/acme`)).status).toBe(404);
    },
  );

  test('a file that cannot be opened is not taken for a missing one', async () => {
    await expect(prepare({ oldStateFile: directory })).rejects.toThrow('EISDIR');
  });

  test('a repository that somebody has created meanwhile stops the import and stays', async () => {
    await unpackFixture('old-sample', directory);
    const person = basic('operator', gitea.admin.password);
    await request('POST', '/user/repos', { name: 'own' }, person);
    await expect(prepare()).rejects.toThrow('Gitea has the repository operator/own already');
    expect((await request('DELETE', '/repos/operator/own', undefined, person)).status).toBe(204);
  });

  test('after an import that stops halfway, the tokens do not work yet', async () => {
    const fork = join(directory, 'gitea.json.repositories', '6.git');
    await rename(fork, `${fork}.away`);
    await expect(prepare()).rejects.toThrow('6.git is missing');
    await rename(`${fork}.away`, fork);
    expect((await fetch(`${gitea.url}/api/v1${ORDERS}`)).status).toBe(200);
    expect(await statusFor(`token ${TOKENS.operator}`)).toBe(401);
  });

  test('the next import continues, names what it leaves out, and keeps the old files', async () => {
    const before = await hashOldSample(directory);
    await prepare();
    expect(Object.keys(before).length).toBeGreaterThan(30);
    expect(await hashOldSample(directory)).toEqual(before);
    expect(printed.filter((line) => line.includes('!'))).toEqual(
      [
        'the password of reader',
        'the user api',
        'the pin of acme/orders#1',
        'the history of the due date of acme/orders#1',
      ].map((what) => expect.stringContaining(`Not imported: ${what}`)),
    );
  });

  test('Gitea answers as the old server did, also after another start', async () => {
    await prepare();
    expect(printed).toEqual([]);
    const answers: unknown = JSON.parse(await readFile(join(directory, 'answers.json'), 'utf8'));
    expect(await describeServer((path) => send('GET', path))).toEqual(answers);
    expect(await send('GET', `${ORDERS}/hooks`)).toMatchObject([{ id: 2, active: false, events: ['push'] }]);
    expect(await send('GET', `${ORDERS}/branch_protections`)).toMatchObject([
      { rule_name: 'release/*', required_approvals: 1 },
    ]);
    expect(await send('GET', `${ORDERS}/issues/1/comments`)).toMatchObject([{ user: { login: 'Ghost' } }]);
  });

  test('users keep their passwords, tokens and teams; the token from the old secret ends', async () => {
    expect(await statusFor(basic('reviewer', 'reviewer-password'))).toBe(200);
    const asReviewer = await request('GET', ORDERS, undefined, `token ${'1'.repeat(40)}`);
    expect(await asReviewer.json()).toMatchObject({ permissions: { pull: true } });
    expect(await send('GET', '/orgs/acme/teams')).toContainEqual(
      expect.objectContaining({
        name: 'reviewers',
        units_map: expect.objectContaining({ 'repo.code': 'write' }),
      }),
    );
    expect((await request('GET', '/orgs/acme/members/reviewer')).status).toBe(204);
    expect(await statusFor(`token ${'0'.repeat(40)}`)).toBe(401);
  });

  test.each([
    ['', 'README.md'],
    ['/issues', 'Add the notes'],
    ['/issues/2', 'Edited'],
    ['/milestones', 'First'],
    ['/pulls/3', 'Merged'],
    ['/pulls/4', 'A reply'],
    ['/pulls/4/files', 'On a line'],
    ['/pulls/6', 'From a fork'],
    ['/branches', 'notes'],
  ])('the page acme/orders%s shows "%s"', async (path, text) => {
    const page = await (await fetch(`${gitea.url}/acme/orders${path}`)).text();
    expect(page).toContain(text);
    // Gitea has sent the status 200 already when a template fails.
    expect(page).not.toMatch(/status-page-500|Render failed/);
  });

  test('new objects get no id or number of a deleted one', async () => {
    expect(await send('POST', `${ORDERS}/issues`, { title: 'New' })).toMatchObject({ id: 9, number: 8 });
    expect(await send('POST', `${ORDERS}/issues/8/comments`, { body: 'New' })).toMatchObject({ id: 33 });
    expect(await send('POST', '/orgs/acme/repos', { name: 'new' })).toMatchObject({ id: 8 });
  });

  test('an imported pull request can be merged, which closes its issue', async () => {
    expect(await send('GET', `${ORDERS}/pulls/4`)).toMatchObject({ mergeable: true });
    await send('POST', `${ORDERS}/pulls/4/merge`, { Do: 'merge' });
    await until(async () => (await send('GET', `${ORDERS}/issues/2`))['state'] === 'closed', {
      everyMs: 200,
    });
    expect(await send('GET', `${ORDERS}/contents/notes.md`)).toMatchObject({ content: btoa('one\ntwo\n') });
  });

  test('an old file that changes afterwards is named, and not imported again', async () => {
    await writeFile(join(directory, 'gitea.json'), '{}');
    await prepare();
    expect(printed).toEqual([expect.stringContaining('is not imported')]);
  });
});

describe('without an old sample', () => {
  beforeAll(start);
  afterAll(stop);

  async function runJob(password: string, token: string): Promise<void> {
    const env = {
      SAMPLE_GITEA_URL: gitea.url,
      SAMPLE_GITEA_DATABASE_FILE: gitea.databaseFile,
      SAMPLE_GITEA_REPOSITORIES: gitea.repositoriesDirectory,
      SAMPLE_GITEA_OLD_STATE_FILE: join(directory, 'gitea.json'),
      SAMPLE_GITEA_PASSWORD_FILE: join(directory, 'password'),
      SAMPLE_GITEA_TOKEN_FILE: join(directory, 'token'),
      SAMPLE_GITEA_DEV_TOKEN_FILE: join(directory, 'dev-token'),
    };
    await writeFile(env.SAMPLE_GITEA_PASSWORD_FILE, `${password}\n`);
    await writeFile(env.SAMPLE_GITEA_TOKEN_FILE, `${TOKENS.operator}\n`);
    await writeFile(env.SAMPLE_GITEA_DEV_TOKEN_FILE, `${token}\n`);
    await promisify(execFile)(process.execPath, [join(repositoryRoot, 'packages/sample-gitea/src/main.ts')], {
      env,
    });
  }

  test('the job creates the sample', async () => {
    await runJob('first-password', TOKENS.dev);
    expect(await send('GET', '/orgs/acme/repos')).toMatchObject([
      { name: 'orders', empty: false },
      { name: 'storefront' },
    ]);
    expect(await send('GET', `${ORDERS}/issues`)).toMatchObject([
      { user: { login: 'dev' }, labels: [{ name: 'bug' }] },
    ]);
    expect(await statusFor(`token ${TOKENS.dev}`)).toBe(200);
  });

  test('later runs change the password and the token, and do not restore what was deleted', async () => {
    await send('DELETE', '/repos/acme/storefront');
    const tokens = [TOKENS.dev, 'c'.repeat(40), 'd'.repeat(40)];
    for (const token of tokens.slice(1)) await runJob('second-password', token);
    expect(await Promise.all(tokens.map((token) => statusFor(`token ${token}`)))).toEqual([401, 200, 200]);
    for (const login of ['operator', 'dev']) {
      expect(await statusFor(basic(login, 'first-password'))).toBe(401);
      expect(await statusFor(basic(login, 'second-password'))).toBe(200);
    }
    expect(await send('GET', '/orgs/acme/repos')).toHaveLength(1);
  });

  test('the job fails with the reason when a token has the wrong form', async () => {
    await expect(runJob('second-password', 'unset')).rejects.toThrow(
      'token of dev must be 40 hexadecimal digits',
    );
  });
});
