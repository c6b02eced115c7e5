import { randomBytes, randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { type ClientRequest, request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CallError, gitea as connections, work as contract } from '@whoosh/contracts';
import { viewFields } from '@whoosh/contracts/testing';
import { WORK_KINDS, type WorkKind } from '@whoosh/contracts/work-kinds';
import { openTestGitea, type TestGitea, until } from '@whoosh/testkit';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { agentToken, type AgentWork, serveAgentWork } from './agent-work.ts';
import { proxyBelow } from '@whoosh/testkit/path-proxy';
import { gitAt } from './run-git.ts';
import { runGateway, type RunningGateway, token } from './running-gateway.ts';

const BRANCH = 'whoosh/7-add-retry';
/** Every kind of work that is not named here, apart from a fix, must be refused. */
const WITH_OWN_BRANCH: WorkKind[] = ['change', 'setup', 'branch_repair', 'update_repair', 'schedule'];
const WITHOUT_PUSH = (Object.keys(WORK_KINDS) as WorkKind[]).filter(
  (kind) => kind !== 'fix' && !WITH_OWN_BRANCH.includes(kind),
);
const MIB = 1024 * 1024;

const resources = new AsyncDisposableStack();
const folder = mkdtempSync(join(tmpdir(), 'whoosh-checkout-'));
const checkout = join(folder, 'checkout');
const git = gitAt(folder);
let gitea: TestGitea;
let giteaToken: string;
let run: RunningGateway;
let work: AgentWork;
let agent: string;

beforeAll(async () => {
  gitea = resources.use(await openTestGitea());
  await gitea.createUser('acme');
  for (const name of ['orders', 'vault']) await gitea.createRepository(`acme/${name}`, { private: true });
  giteaToken = await gitea.createToken('acme', ['write:repository', 'read:issue']);
  run = resources.use(await runGateway({ gitea: { baseUrl: gitea.url, token: giteaToken } }));
  work = await serveAgentWork(run);
  agent = await agentToken();
  await git(folder, agent, 'clone', '-q', `${run.url}/git/acme/orders.git`, 'checkout');
  await commit('first.txt', 'first');
});
beforeEach(() => {
  work.seat = { ...work.seat, has_ended: false, generation: 2 };
  work.task = { ...work.task, branch: BRANCH, status: 'in_progress', ...viewFields('change') };
  work.submodules = [];
});
afterAll(async () => {
  rmSync(folder, { recursive: true, force: true });
  await resources.disposeAsync();
});

async function commit(name: string, content: string | Buffer): Promise<string> {
  writeFileSync(join(checkout, name), content);
  await git(checkout, '', 'add', '.');
  await git(checkout, '', 'commit', '-qm', name);
  return (await git(checkout, '', 'rev-parse', 'HEAD')).output.trim();
}

/** All branches and their commits, from Gitea itself. */
const refs = async () => (await git(folder, giteaToken, 'ls-remote', `${gitea.url}/acme/orders.git`)).output;

const push = async (to: string, password = agent, ...options: string[]) =>
  git(checkout, password, 'push', ...options, 'origin', `HEAD:${to}`);

describe('an agent', () => {
  test('pushes to the branch of its task, and fetches it again', async () => {
    const head = await commit('small.txt', 'small');
    expect(await push(`refs/heads/${BRANCH}`)).toMatchObject({ code: 0 });
    expect(await refs()).toContain(`${head}\trefs/heads/${BRANCH}`);
    expect(await git(checkout, agent, 'fetch', 'origin', BRANCH)).toMatchObject({ code: 0 });
  });

  test('pushes more than git sends in one piece', async () => {
    const head = await commit('large.bin', randomBytes(3 * MIB));
    expect(await push(`refs/heads/${BRANCH}`)).toMatchObject({ code: 0 });
    expect(await refs()).toContain(`${head}\trefs/heads/${BRANCH}`);
  });

  test.each([
    ['another branch', ['refs/heads/main'], `(agents of this task push only to ${BRANCH})`],
    ['a pull request of its own', ['refs/for/main'], `(agents of this task push only to ${BRANCH})`],
    ['options', [`refs/heads/${BRANCH}`, '-o', 'repo.private=false'], '(push options are not allowed)'],
  ])('cannot push %s', async (_name, [to, ...options], reason) => {
    await commit('other.txt', randomBytes(8));
    const before = await refs();
    const { code, output } = await push(to ?? '', agent, ...options);
    expect(code).toBe(1);
    expect(output).toContain('[remote rejected]');
    expect(output).toContain(reason);
    expect(await refs()).toBe(before);
  });

  test.each(WITH_OWN_BRANCH)('with the work %s pushes only to its own branch', async (kind) => {
    work.task = { ...work.task, ...viewFields(kind) };
    const head = await commit(`${kind}.txt`, kind);
    expect((await push('refs/heads/main')).code).toBe(1);
    await push(`refs/heads/${BRANCH}`);
    expect(await refs()).toContain(`${head}\trefs/heads/${BRANCH}`);
  });

  test.each(WITHOUT_PUSH)('with the work %s cannot push at all', async (kind) => {
    work.task = { ...work.task, ...viewFields(kind) };
    const { code, output } = await push(`refs/heads/${BRANCH}`);
    expect([code, output]).toEqual([128, expect.stringContaining('the agent cannot push')]);
  });

  test("pushes a fix to a person's branch only while the monitor agrees", async () => {
    work.task = { ...work.task, goal: 'fix', branch: 'mine' };
    const head = await commit('fix.txt', 'fix');
    work.pushRefusal = 'It is protected now.';
    expect((await push('refs/heads/mine')).output).toContain('(It is protected now.)');
    expect(await refs()).not.toContain('refs/heads/mine');
    work.pushRefusal = undefined;
    await push('refs/heads/mine');
    expect(await refs()).toContain(`${head}\trefs/heads/mine`);
  });

  test('cannot delete its branch', async () => {
    expect((await push(`refs/heads/${BRANCH}`)).code).toBe(0);
    const { code, output } = await git(checkout, agent, 'push', 'origin', `:${BRANCH}`);
    expect([code, output]).toEqual([1, expect.stringContaining('(agents delete no branches)')]);
  });

  test('reads no other repository', async () => {
    const { code, output } = await git(folder, agent, 'clone', `${run.url}/git/acme/vault.git`);
    expect(code).toBe(128);
    expect(output).toContain('remote: This agent may not read acme/vault.');
  });

  test('reads a submodule that the monitor allows, and cannot push to it', async () => {
    work.submodules = ['acme/vault'];
    const url = `${run.url}/git/acme/vault.git`;
    expect(await git(folder, agent, 'clone', url, 'submodule')).toMatchObject({ code: 0 });
    const { code, output } = await git(checkout, agent, 'push', url, `HEAD:refs/heads/${BRANCH}`);
    expect([code, output]).toEqual([128, expect.stringContaining('acme/vault is a submodule')]);
    const headers = { Authorization: `Basic ${btoa(`agent:${agent}`)}` };
    const sent = { method: 'POST', headers, body: '0000' };
    expect((await run.fetch('/git/acme/vault.git/git-receive-pack', sent)).status).toBe(403);
  });

  test('makes a partial clone, gets a missing file later, and rewrites its branch', async () => {
    const partial = join(folder, 'partial');
    await git(folder, agent, 'clone', '-n', '--filter=blob:none', `${run.url}/git/acme/orders.git`, partial);
    expect((await git(partial, '', 'rev-list', '--objects', '--missing=print', 'HEAD')).output).toMatch(
      /^\?/m,
    );
    expect((await git(partial, agent, 'show', 'HEAD:README.md')).output).toContain('first-commit');
    expect(await git(partial, agent, 'push', '-f', 'origin', `HEAD:refs/heads/${BRANCH}`)).toMatchObject({
      code: 0,
    });
  });

  test.each([
    ['was cancelled', () => (work.seat = { ...work.seat, has_ended: true }), 'has ended'],
    ['was replaced', () => (work.seat = { ...work.seat, generation: 3 }), 'has replaced'],
    ['has an ended task', () => (work.task = { ...work.task, status: 'cancelled' }), 'has ended'],
    [
      'belongs to an earlier attempt',
      () => (work.seat = { ...work.seat, owner_id: work.task.id }),
      'Other agents work on this task now',
    ],
  ])('that %s can neither fetch nor push', async (_name, change, reason) => {
    const { owner_id } = work.seat;
    change();
    for (const words of [['fetch'], ['push', 'origin', `HEAD:${BRANCH}`]]) {
      const { code, output } = await git(checkout, agent, ...words);
      expect([code, output]).toEqual([128, expect.stringContaining(reason)]);
    }
    work.seat = { ...work.seat, owner_id };
  });
});

test('a push that is too large for the proxy in front of Gitea is rejected with the reason', async () => {
  await using proxy = await proxyBelow('/', gitea.url, MIB);
  await using other = await runGateway({ gitea: { baseUrl: proxy.url, token: giteaToken } });
  await serveAgentWork(other);
  await commit('larger.bin', randomBytes(3 * MIB));
  const url = `${other.url}/git/acme/orders.git`;
  const { code, output } = await git(checkout, agent, 'push', url, `HEAD:refs/heads/${BRANCH}`);
  expect([code, output]).toEqual([1, expect.stringMatching(/\[remote rejected\].*too large for the proxy/)]);
});

test('a repository that Gitea does not show is unavailable, because Gitea can hide one for a moment', async () => {
  work.task = { ...work.task, repository: 'acme/hidden' };
  const { output } = await git(folder, agent, 'ls-remote', `${run.url}/git/acme/hidden.git`);
  work.task = { ...work.task, repository: 'acme/orders' };
  expect(output).toMatch(/Gitea shows WHOOSH no repository acme\/hidden\.[^]*returned error: 503/);
});

describe('a file of an issue', () => {
  const content = randomBytes(2_000);
  const read = async (id: string, repository = 'acme/orders') =>
    fetch(`${run.url}/git/${repository}.git/attachments/${id}`, {
      headers: { Authorization: `Basic ${btoa(`agent:${agent}`)}` },
    });
  const attach = async (repository: string) => {
    const { number } = await gitea.admin.createIssue(repository, { title: 'With a file' });
    return gitea.admin.attach(repository, { issue: number }, { name: 'a.png', content });
  };

  test('reaches the agent of this issue, until its work has ended', async () => {
    const id = await attach('acme/orders');
    work.attachments = [{ id, name: 'a.png', bytes: content.length }];
    const answer = await read(id);
    expect(answer.status).toBe(200);
    expect(Buffer.from(await answer.arrayBuffer()).equals(content)).toBe(true);
    expect((await read(id, 'acme/vault')).status).toBe(403);
    work.seat = { ...work.seat, has_ended: true };
    expect((await read(id)).status).toBe(403);
  });

  test('reaches the agent when it belongs to a later comment', async () => {
    const id = await attach('acme/orders');
    const common = { kind: 'comment', author: 'dev', body: 'See.', path: null, line: null } as const;
    const first = { ...common, number: 1, created_at: '2026-01-01T00:00:00.000Z' };
    work.feedback = [
      first,
      { ...first, number: 2, attachments: [{ id, name: 'a.png', bytes: content.length }] },
    ];
    expect((await read(id)).status).toBe(200);
  });

  test('reaches no agent of another issue, although the token of WHOOSH can read it', async () => {
    const id = await attach('acme/vault');
    const headers = { authorization: `token ${giteaToken}` };
    expect((await fetch(`${gitea.url}/attachments/${id}`, { headers })).status).toBe(200);
    expect((await read(id)).status).toBe(403);
  });

  test.each([
    { name: 'is too large', bytes: contract.ATTACHMENT_BYTES_MAX + 1, status: 413, reason: '10 MiB' },
    { name: 'is incomplete', bytes: content.length + 1, status: 503, reason: 'the whole attachment' },
  ])('that $name is not sent', async ({ bytes, status, reason }) => {
    const id = await attach('acme/orders');
    work.attachments = [{ id, name: 'a.png', bytes }];
    const answer = await read(id);
    expect([answer.status, await answer.text()]).toEqual([status, expect.stringContaining(reason)]);
  });

  test('reaches no agent whose result only names it as a screenshot', async () => {
    const id = await attach('acme/vault');
    const result = {
      round: 1,
      head: null,
      summary: '',
      checks: [],
      findings: [],
      submitted_at: work.task.created_at,
    };
    work.rounds = [{ ...result, outcome: 'done', screenshots: [{ id, name: 'a.png' }] }];
    expect((await read(id)).status).toBe(403);
  });

  test('that was deleted in Gitea is not found', async () => {
    work.attachments = [{ id: 'gone', name: 'a.png', bytes: 1 }];
    expect((await read('gone')).status).toBe(404);
  });
});

test('a trial uploads pictures, and an answer does not', async () => {
  const upload = async (kind: WorkKind) => {
    work.task = { ...work.task, ...viewFields(kind) };
    const headers = { Authorization: `Basic ${btoa(`agent:${agent}`)}` };
    return (
      await fetch(`${run.url}/git/acme/orders.git/screenshots/a`, { method: 'PUT', headers, body: 'a' })
    ).status;
  };
  expect(await upload('trial')).toBe(200);
  expect(await upload('answer')).toBe(403);
});

test('an agent has at most 8 requests at once, and another agent is not affected', async () => {
  const headersOf = (bearer: string) => ({
    Authorization: `Basic ${Buffer.from(`agent:${bearer}`).toString('base64')}`,
  });
  const read = async (bearer: string) => {
    const path = '/git/acme/orders.git/info/refs?service=git-upload-pack';
    return (await run.fetch(path, { headers: headersOf(bearer) })).status;
  };
  const pushes: ClientRequest[] = [];
  const startPush = () => {
    const url = `${run.url}/git/acme/orders.git/git-receive-pack`;
    const push = request(url, { method: 'POST', headers: headersOf(agent), agent: false });
    push.on('error', () => {});
    // One of the reads below can take the last place before this push.
    push.on('response', startPush);
    // The gateway waits for the rest of the commands.
    push.write('00');
    pushes.push(push);
  };
  for (let started = 0; started < 8; started += 1) startPush();
  await until(async () => (await read(agent)) === 429, { describe: 'the limit' });
  const other = await token('agent', { user_id: 'agent-2', deployment_id: randomUUID(), generation: 2 });
  expect(await read(other)).toBe(200);
  for (const push of pushes) push.destroy();
  await until(async () => (await read(agent)) === 200, { describe: 'the next request' });
});

test('only the token of an agent is accepted', async () => {
  const path = '/git/acme/orders.git/info/refs?service=git-upload-pack';
  const ask = async (password: string) =>
    run.fetch(path, { headers: { Authorization: `Basic ${btoa(`a:${password}`)}` } });
  const [admin, model] = await Promise.all([token('admin'), agentToken('model')]);
  expect((await ask(agent)).status).toBe(200);
  expect((await ask(admin)).status).toBe(403);
  expect((await ask(model)).status).toBe(401);
  expect((await run.fetch(path)).headers.get('www-authenticate')).toBe('Basic realm="WHOOSH"');
});

test('other paths of git do not exist', async () => {
  expect((await run.fetch('/git/acme/orders.git/HEAD')).status).toBe(404);
});

test('without a token of its own, the gateway uses the present connection of the monitor', async () => {
  await using other = await runGateway();
  await serveAgentWork(other);
  let credentials: { base_url: string; token: string } | undefined;
  other.other.serve(connections.readCredentials, async () => {
    if (credentials === undefined) throw new CallError('disabled', 'WHOOSH is not connected to Gitea.');
    return Promise.resolve(credentials);
  });
  await other.other.flush();
  const list = () => git(folder, agent, 'ls-remote', `${other.url}/git/acme/orders.git`);
  expect(await list()).toMatchObject({ code: 128, output: expect.stringContaining('503') as string });
  credentials = { base_url: gitea.url, token: giteaToken };
  expect(await list()).toMatchObject({
    code: 0,
    output: expect.stringContaining('refs/heads/main') as string,
  });
});

test('a push can be repeated when the monitor does not answer in time', async () => {
  await using other = await runGateway();
  await serveAgentWork(other);
  let calls = 0;
  other.other.serve(connections.readCredentials, async () => {
    calls += 1;
    // Git first reads the branches, and then sends the push.
    if (calls > 1) throw new CallError('deadline_exceeded', 'The service monitor did not answer.');
    return Promise.resolve({ base_url: gitea.url, token: giteaToken });
  });
  await other.other.flush();
  await commit('repeated.txt', randomBytes(8));
  const url = `${other.url}/git/acme/orders.git`;
  const { output } = await git(checkout, agent, 'push', url, `HEAD:refs/heads/${BRANCH}`);
  expect(output).toContain('HTTP 504');
});
