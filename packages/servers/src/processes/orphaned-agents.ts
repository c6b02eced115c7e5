/**
 * Stops the agents that the orchestrator started. They survive the orchestrator, because a restarted one adopts them.
 * At the end of the whole run nothing adopts them. Each agent has a file `{pid, started_at, nonce}`. The command line
 * shows whether the pid still belongs to that agent.
 */
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { stopProcessGroup } from './stop-process-group.ts';
import { commandLineOf, identityOf } from '../system/process-identity.ts';
import { tryReadJson } from '../files/read-if-exists.ts';

const agentProgram = /agent-(sim|host)/;

/** Stops every agent that has a file in the folder, and deletes the files. Returns how many agents were running. */
export async function stopOrphanedAgents(directory: string): Promise<number> {
  const names = await readdir(directory).catch(() => []);
  const ended = await Promise.all(
    names.filter((name) => name.endsWith('.json')).map((name) => endAgent(join(directory, name))),
  );
  return ended.filter(Boolean).length;
}

async function endAgent(file: string): Promise<boolean> {
  const pid = await notedPid(file);
  const identity = pid === undefined ? undefined : await identityOf(pid);
  const isAgent = identity !== undefined && agentProgram.test((await commandLineOf(identity.pid)) ?? '');
  const ended = isAgent && (await stopProcessGroup(identity, 'SIGTERM'));
  await rm(file, { force: true });
  return ended;
}

async function notedPid(file: string): Promise<number | undefined> {
  const pid = (await tryReadJson<{ pid?: unknown }>(file))?.pid;
  return typeof pid === 'number' && pid > 1 ? pid : undefined;
}
