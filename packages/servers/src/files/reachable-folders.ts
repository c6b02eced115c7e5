/** Folders for servers that do not run as root, and so cannot enter root's private folders. */
import { createHash } from 'node:crypto';
import { chmod, chown, lstat, mkdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { isReachableByAll, type UnprivilegedUser } from '../system/unprivileged-user.ts';

type Server = 'postgres' | 'gitea';

/** The cache. If the server's user cannot read the cache, a folder in the temporary directory. */
export async function downloadFolder(cache: string, user: UnprivilegedUser | undefined): Promise<string> {
  await mkdir(cache, { recursive: true });
  if (user === undefined || (await isReachableByAll(cache))) return cache;
  const folder = join(tmpdir(), 'whoosh-programs');
  await mkdir(folder, { recursive: true });
  // Every user can write to the temporary directory. So run programs only from a folder that belongs to this user.
  const status = await lstat(folder);
  if (!status.isDirectory() || status.uid !== process.getuid?.())
    throw new Error(`${folder} belongs to another user. Delete it, or set TMPDIR to another folder.`);
  await chmod(folder, 0o755);
  return folder;
}

/** The requested folder, if the server's user can reach it. Otherwise its substitute in the temporary directory. */
export async function reachableDataDirectory(
  server: Server,
  wished: string,
  user: UnprivilegedUser | undefined,
): Promise<string> {
  await mkdir(dirname(wished), { recursive: true });
  const reachable = user === undefined || (await isReachableByAll(dirname(wished)));
  const dataDir = reachable ? wished : substituteDirectory(server, wished);
  await mkdir(dataDir, { recursive: true, mode: 0o700 });
  if (user === undefined) return dataDir;
  const { uid } = await lstat(dataDir);
  if (uid !== user.uid && uid !== 0) {
    throw new Error(`${dataDir} belongs to user ${uid}, not to the user that ${server} runs as`);
  }
  await chown(dataDir, user.uid, user.gid);
  await chmod(dataDir, 0o700);
  return dataDir;
}

/** Deletes the data of a stopped server, in both places where it can be. */
export async function removeDataDirectory(server: Server, wished: string): Promise<void> {
  await rm(wished, { recursive: true, force: true });
  await rm(substituteDirectory(server, wished), { recursive: true, force: true });
}

export function substituteDirectory(server: Server, wished: string): string {
  const name = createHash('sha256').update(wished).digest('hex').slice(0, 16);
  return join(tmpdir(), `whoosh-${server}-${name}`);
}
