import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { git as contract, repositories, tasks, work } from '@whoosh/contracts';
import { ON_GITEA, until } from '@whoosh/testkit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { REPO } from './running-monitor.ts';
import { BRANCH, openWorkEnvironment, type WorkEnvironment } from './running-work.ts';

const folder = mkdtempSync(join(tmpdir(), 'whoosh-submodules-'));
let on: WorkEnvironment;
let task: tasks.TaskView;

/** Pushes a commit with these submodules, each given by its address and commit. Returns the commit. */
async function push(repository: string, branch: string, modules: Record<string, string>): Promise<string> {
  const { gitea } = on.environment;
  const cwd = mkdtempSync(join(folder, 'clone-'));
  const git = async (...words: string[]) =>
    (await promisify(execFile)('git', words, { cwd, env: { PATH: process.env['PATH'] } })).stdout.trim();
  const url = `${gitea.url.replace('//', `//a:${await gitea.createToken('operator')}@`)}/${repository}.git`;
  await git('clone', url, '.');
  const entries = Object.entries(modules);
  const sections = entries.map(
    ([address], at) => `[submodule "m${at}"]\n\tpath = m/${at}\n\turl = ${address}\n`,
  );
  writeFileSync(join(cwd, '.gitmodules'), `\uFEFF${sections.join('')}`);
  await git('add', '.');
  for (const [at, [, commit]] of entries.entries())
    await git('update-index', '--add', '--cacheinfo', `160000,${commit},m/${at}`);
  await git('-c', 'user.name=a', '-c', 'user.email=a@example.com', 'commit', '-m', 'Add submodules');
  await git('push', 'origin', `HEAD:refs/heads/${branch}`);
  return git('rev-parse', 'HEAD');
}

beforeAll(async () => {
  on = await openWorkEnvironment(ON_GITEA);
  const { gitea, admin } = on.environment;
  await gitea.createUser('tools');
  for (const name of ['lib', 'nested', 'vault', 'below', 'late', 'own', 'hidden']) {
    await gitea.createRepository(`tools/${name}`, { private: true });
    if (name !== 'hidden') await admin.addCollaborator(`tools/${name}`, 'whoosh', 'read');
    if (name !== 'vault' && name !== 'late') await admin.addCollaborator(`tools/${name}`, 'dev', 'read');
  }
  await gitea.createRepository('acme/open');
  const any = '1'.repeat(40);
  await push(REPO, 'main', {
    '../../tools/lib.git': await push('tools/lib', 'pinned', { '../nested': any }),
    'git@127.0.0.1:tools/vault.git': await push('tools/vault', 'main', { '../below': any }),
    [`${gitea.url}/tools/late`]: any,
    '../../tools/hidden': any,
    '../open': any,
  });
  await admin.editRepository('acme/open', { name: 'renamed' });
  task = await on.newTask();
}, 120_000);
afterAll(async () => {
  rmSync(folder, { recursive: true, force: true });
  await on[Symbol.asyncDispose]();
});

async function ask(name: string, taskId: string | null = task.id): Promise<string> {
  const request = { name, repository_id: task.repository_id!, task_id: taskId, branch: 'base' } as const;
  return (await on.environment.bus.call(contract.getSubmodule, request, { timeoutMs: 30_000 })).repository;
}

const refusal = (reason: string) => ({
  code: 'permission_denied',
  message: expect.stringContaining(reason) as string,
});

test('an agent reads the submodules that its starter reads, also nested and renamed ones', async () => {
  expect(await ask('Tools/Lib')).toBe('tools/lib');
  expect(await ask('tools/nested')).toBe('tools/nested');
  expect(await ask('acme/open')).toBe('acme/renamed');
});

test('a refusal says what to grant, and the grant counts at once', async () => {
  await expect(ask('tools/hidden')).rejects.toMatchObject(refusal('Give that user read access'));
  await expect(ask('tools/late')).rejects.toMatchObject(refusal('Give dev read access'));
  await on.environment.admin.addCollaborator('tools/late', 'dev', 'read');
  expect(await ask('tools/late')).toBe('tools/late');
});

test('neither the working branch nor a refused submodule adds a repository', async () => {
  await push(REPO, BRANCH, { '../../tools/own': '1'.repeat(40) });
  for (const name of ['tools/own', 'tools/below'])
    await expect(ask(name)).rejects.toMatchObject(refusal('.gitmodules names on its branch main'));
});

test('for an administrator of WHOOSH, the rights of its user count', async () => {
  const { bus } = on.environment;
  const issue = { id: task.repository_id!, kind: 'work', title: 'Requested', body: 'Do it.' } as const;
  const { number } = await bus.call(repositories.createIssue, issue);
  const find = async () =>
    (await bus.call(tasks.listTasks, { number, limit: 1 })).items.find(({ kind }) => kind === 'work');
  const requested = await until(find, { describe: 'the requested task' });
  expect(await ask('tools/vault', requested.id)).toBe('tools/vault');
  expect(await ask('tools/vault', null)).toBe('tools/vault');
  await expect(ask('tools/own', null)).rejects.toMatchObject(refusal('may not read tools/own'));
  await expect(ask('tools/vault')).rejects.toMatchObject(refusal('dev, who started this task'));
});

test('work that a limited caller requests reads no private submodule with the rights of WHOOSH', async () => {
  const { bus } = on.environment;
  const issue = { id: task.repository_id!, kind: 'work', title: 'Requested', body: 'Do it.' } as const;
  for (const [isLogin, reason] of [
    [true, 'dev, who started this task'],
    [false, 'is private'],
  ] as const) {
    const principal = { kind: 'user', id: 'dev', role: 'user', is_gitea_login: isLogin } as const;
    const { number } = await bus.call(repositories.createIssue, issue, { principal });
    const find = async () =>
      (await bus.call(tasks.listTasks, { number, limit: 1 })).items.find(({ kind }) => kind === 'work');
    const requested = await until(find, { describe: 'the requested task' });
    await expect(ask('tools/vault', requested.id)).rejects.toMatchObject(refusal(reason));
  }
});

test('the code of a fork reads only public submodules, also when a maintainer has started the task', async () => {
  const request = {
    goal: 'suggestion',
    gesture: 'mention',
    by: 'dev',
    pull: { head_commit: '1'.repeat(40), is_trusted: false },
  };

  const { sql } = on.environment;
  // The monitor remembers what it has granted.
  await on.restart({});
  await sql.query('update task_attempts set request = $1 where task_id = $2', [
    JSON.stringify(request),
    task.id,
  ]);
  await expect(ask('tools/lib')).rejects.toMatchObject(refusal('is not trusted'));
  expect(await ask('acme/open')).toBe('acme/renamed');
  await sql.query('update task_attempts set request = null where task_id = $1', [task.id]);
});

test('the work has the facts for git also after a restart during an outage, which is no refusal', async () => {
  const { bus, gitea, proxy } = on.environment;
  const { git } = await bus.call(work.getWork, { id: task.id });
  expect(git).toMatchObject({
    repository_id: task.repository_id,
    default_branch: 'main',
    author: { name: 'whoosh', email: 'whoosh@example.com' },
  });
  expect(git?.server_urls.slice(0, 2)).toEqual([`${gitea.url}/`, `${proxy.url}/`]);
  proxy.setFaults({ disconnects: true });
  await on.restart({ filesMax: 500 });
  expect(await bus.call(work.getWork, { id: task.id })).toMatchObject({ git, files_max: 500 });
  await expect(ask('tools/lib')).rejects.toMatchObject({ code: 'unavailable' });
});
