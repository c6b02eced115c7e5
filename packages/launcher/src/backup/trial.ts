/** A trial restore: into a new folder, with own servers, never into those that `.env` names. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { removeServerData } from '../run/data-directory.ts';
import { type Env } from '../run/dev-settings.ts';

const NAMES_SERVERS_OR_DATA = /^(STACK|DEV_|BACKBEAT_|WHOOSH_(?!SECRET_KEY)|NATS_(?!SERVER_BIN))/;

export interface Trial extends AsyncDisposable {
  readonly env: Env;
}

/** Disposing deletes everything that the trial has written. */
export async function startTrial(env: Env): Promise<Trial> {
  const directory = await mkdtemp(join(tmpdir(), 'whoosh-trial-'));
  return {
    env: { ...withoutServers(env), DEV_DIRECTORY: directory },
    async [Symbol.asyncDispose]() {
      await removeServerData(directory);
      await rm(directory, { recursive: true, force: true });
    },
  };
}

/** The variables that say where programs are, and the key to check. */
function withoutServers(env: Env): Env {
  return Object.fromEntries(Object.entries(env).filter(([name]) => !NAMES_SERVERS_OR_DATA.test(name)));
}
