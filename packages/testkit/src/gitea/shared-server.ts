/** One Gitea server for all tests of a worker. A start costs seconds of processor time, and emptying it a tenth of one. */
import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { chown, mkdir, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { type GiteaServer, type GiteaSettings, startGitea } from '@whoosh/servers';
import { inject } from 'vitest';
import { flushQueues } from './flush-queues.ts';
import { GiteaPerson } from './person.ts';
import { useQuickHooks } from './quick-hooks.ts';
import { revokeQuickTokens } from './quick-token.ts';

const run = promisify(execFile);

const SETTINGS = { attachment: { ALLOWED_TYPES: '*/*' } };

export interface SharedServer {
  readonly server: GiteaServer;
  /** The administrator with a password, which Gitea requires for the management of tokens. */
  readonly signedIn: GiteaPerson;
  /** A bare repository with one commit, once a test has needed it. */
  template?: string;
}

let idle: { readonly kept: SharedServer; readonly isFlushed: Promise<boolean> } | undefined;

/** Returns a server that has only its administrator. The orphan reaper stops it when the worker ends. */
export async function takeServer(): Promise<SharedServer> {
  const { kept, isFlushed } = idle ?? {};
  idle = undefined;
  // When a repository is deleted while Gitea handles a push to it, the queue of pushes can hang for good.
  if (kept === undefined || !(await isFlushed)) {
    await kept?.server[Symbol.asyncDispose]();
    return startServer();
  }
  try {
    await deleteEverything(kept);
    return kept;
  } catch (error) {
    await kept.server[Symbol.asyncDispose]();
    throw error;
  }
}

export async function returnServer(shared: SharedServer): Promise<void> {
  if (idle === undefined) idle = { kept: shared, isFlushed: flushQueues(shared.server) };
  else await shared.server[Symbol.asyncDispose]();
}

export async function startServer(settings?: GiteaSettings, isQuick = true): Promise<SharedServer> {
  const directory = join(inject('temporaryDirectory'), `gitea-${randomUUID()}`);
  const server = await startGitea({ directory, settings: { ...SETTINGS, ...settings } });
  if (isQuick) await useQuickHooks(server.directory);
  const authorization = `Basic ${btoa(`${server.admin.login}:${server.admin.password}`)}`;
  return { server, signedIn: new GiteaPerson(server.url, { authorization }) };
}

async function deleteEverything({ server, signedIn }: SharedServer): Promise<void> {
  const { login: admin } = server.admin;
  const deleteEach = async (list: string, pathOf: (item: Record<string, string>) => string | undefined) => {
    for (const path of (await signedIn.list<Record<string, string>>(list)).map(pathOf))
      if (path !== undefined) await signedIn.send('DELETE', path);
  };
  await deleteEach('/repos/search', (repository) => `/repos/${repository['full_name']}`);
  await deleteEach('/admin/orgs', ({ name }) => `/orgs/${name}`);
  await deleteEach('/admin/users', ({ login }) =>
    login === admin ? undefined : `/admin/users/${login}?purge=true`,
  );
  await deleteEach(`/users/${admin}/tokens`, ({ id }) => `/users/${admin}/tokens/${id}`);
  revokeQuickTokens(server);
}

/**
 * Creates a private repository with one commit on `main`. Gitea adopts a copy of a repository that it has initialized
 * once, which takes a tenth of the time of `auto_init`.
 */
export async function adoptRepository(shared: SharedServer, fullName: string): Promise<void> {
  const { repositoriesDirectory, admin } = shared.server;
  if (shared.template === undefined) {
    const name = 'first-commit';
    const template = join(dirname(repositoriesDirectory), `${name}.git`);
    await shared.signedIn.send('POST', '/user/repos', { name, auto_init: true, default_branch: 'main' });
    await run('cp', ['-Rp', join(repositoriesDirectory, admin.login, `${name}.git`), template]);
    await shared.signedIn.send('DELETE', `/repos/${admin.login}/${name}`);
    shared.template = template;
  }
  const directory = join(repositoriesDirectory, `${fullName.toLowerCase()}.git`);
  const { uid, gid } = await stat(shared.template);
  await mkdir(dirname(directory), { recursive: true });
  await chown(dirname(directory), uid, gid);
  await run('cp', ['-Rp', shared.template, directory]);
  await shared.signedIn.send('POST', `/admin/unadopted/${fullName}`);
}
