/**
 * One WHOOSH for all tests that use the same settings at the same time, also in other workers. This file is also the program that keeps it,
 * because each worker may end before the others. Each user holds a connection to that program, and the last one to leave stops WHOOSH.
 */
import { spawn } from 'node:child_process';
import { hash } from 'node:crypto';
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { type Readable } from 'node:stream';
import { type DevFile } from '@whoosh/launcher';
import { withFileLock } from '@whoosh/servers/files';
import { cloneDatabase, timed } from '@whoosh/testkit';
import { inject } from 'vitest';
import { Gitea } from './gitea.ts';
import { Rest } from './rest.ts';
import { startWhoosh, type WhooshOptions } from './running-whoosh.ts';

/** It has nothing with which a test could stop or pause WHOOSH for the others. */
export interface SharedWhoosh extends AsyncDisposable {
  readonly rest: Rest;
  readonly gitea: Gitea;
  readonly directory: string;
  readonly run: { file(): DevFile };
}

type SharedOptions = Pick<WhooshOptions, 'env' | 'hasMachineNode'>;

interface Greeting {
  readonly directory: string;
  readonly file: DevFile;
  readonly giteaToken: string;
}

/** As `startWhoosh` with `inOneProcess`. Give each repository a name that no other test with these options uses. */
export function shareWhoosh(options: SharedOptions): Promise<SharedWhoosh> {
  const path = join(inject('temporaryDirectory'), hash('sha256', JSON.stringify(options)).slice(0, 8));
  const enter = async () => (await useKeeper(path)) ?? (await startKeeper(path, options));
  return timed('shared WHOOSH', () => withFileLock(`${path}.lock`, enter));
}

/** Returns undefined when no keeper runs, or when its last user has just left. */
async function useKeeper(path: string): Promise<SharedWhoosh | undefined> {
  const socket = connect(path).on('error', () => {});
  const closed = new Promise((resolve) => socket.once('close', resolve));
  const line = await firstLine(socket);
  if (line === undefined) return undefined;
  const { directory, file, giteaToken } = JSON.parse(line) as Greeting;
  return {
    directory,
    run: { file: () => file },
    rest: new Rest(file.gateway, file.tokens.admin),
    gitea: new Gitea(file.gitea, giteaToken),
    async [Symbol.asyncDispose]() {
      socket.end();
      await closed;
    },
  };
}

async function startKeeper(path: string, options: SharedOptions): Promise<SharedWhoosh> {
  // The database is deleted with the server of the run.
  const env = { ...options.env, WHOOSH_DATABASE_URL: (await cloneDatabase()).url };
  const args = [import.meta.filename, path, JSON.stringify({ ...options, env })];
  const keeper = spawn(process.execPath, args, { stdio: ['pipe', 'pipe', 'pipe'] });
  let errors = '';
  keeper.stderr.on('data', (chunk) => (errors += String(chunk)));
  const ended = once(keeper, 'close');
  await firstLine(keeper.stdout);
  const whoosh = await useKeeper(path);
  keeper.stdin.on('error', () => {}).end();
  if (whoosh !== undefined) return whoosh;
  await ended;
  throw new Error(`The shared WHOOSH has not started:\n${errors}`);
}

function firstLine(input: Readable): Promise<string | undefined> {
  return new Promise((resolve) => {
    input.once('close', () => resolve(undefined));
    createInterface({ input })
      .once('line', resolve)
      .on('error', () => {});
  });
}

async function keepWhoosh(path: string, options: SharedOptions): Promise<void> {
  // The worker that has started this program can end first.
  for (const output of [process.stdout, process.stderr]) output.on('error', () => {});
  await using whoosh = await startWhoosh({ ...options, inOneProcess: true });
  const unused = Promise.withResolvers<void>();
  // Until it has connected, the first user holds the standard input.
  const users = new Set<Readable>([process.stdin]);
  const leave = (user: Readable): void => {
    users.delete(user);
    if (users.size > 0) return void user.destroy();
    // The connection of the last user ends with this process, so that its test waits for the stop.
    server.close();
    unused.resolve();
  };
  const server = createServer({ allowHalfOpen: true }, (user: Socket) => {
    users.add(user);
    for (const event of ['end', 'error']) user.on(event, () => leave(user));
    const { directory, run, gitea } = whoosh;
    const greeting: Greeting = { directory, file: run.file(), giteaToken: gitea.token };
    user.resume().write(`${JSON.stringify(greeting)}\n`);
  });
  await once(server.listen(path), 'listening');
  process.stdin.resume().once('end', () => leave(process.stdin));
  process.stdout.write('ready\n');
  await unused.promise;
}

if (import.meta.main) {
  await keepWhoosh(process.argv[2] ?? '', JSON.parse(process.argv[3] ?? '') as SharedOptions);
  process.exit();
}
