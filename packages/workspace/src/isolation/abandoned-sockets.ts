import { once } from 'node:events';
import { lstat, readdir, rm, rmdir } from 'node:fs/promises';
import { connect } from 'node:net';
import { join } from 'node:path';

/** Each sandbox has a folder with one socket. */
export const SOCKET_PREFIX = 'whoosh-sandbox-';
export const SOCKET_NAME = 'socket';
/** In a newer folder, another process may be about to listen. */
const AGE_MS_MIN = 60_000;

/** Deletes the folders that killed processes of this user have left. */
export async function deleteAbandonedSockets(parent: string): Promise<void> {
  for (const name of await readdir(parent).catch(() => []))
    if (name.startsWith(SOCKET_PREFIX)) await deleteIfAbandoned(join(parent, name)).catch(() => undefined);
}

async function deleteIfAbandoned(folder: string): Promise<void> {
  const found = await lstat(folder);
  if (!found.isDirectory() || found.uid !== process.getuid?.() || Date.now() - found.mtimeMs < AGE_MS_MIN)
    return;
  const path = join(folder, SOCKET_NAME);
  const probe = connect(path);
  const code = await once(probe, 'connect').catch((cause: unknown) => (cause as NodeJS.ErrnoException).code);
  probe.destroy();
  if (code !== 'ECONNREFUSED' && code !== 'ENOENT') return;
  await rm(path, { force: true });
  await rmdir(folder);
}
