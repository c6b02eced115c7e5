/**
 * The TMPDIR of the agent, of each install and of each run of checks. Programs open Unix sockets there, whose paths have at most 103 bytes
 * on macOS and 107 on Linux, so it cannot lie in the folder of the round. A link would not do: pytest and others resolve it.
 */
import { existsSync } from 'node:fs';
import * as fs from 'node:fs/promises';
import { join } from 'node:path';
import { deleteFolder } from '@whoosh/lifecycle';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { isInside } from './isolation.ts';

/** `stableLine` knows this name. */
const PREFIX = 'whoosh-tmp-';
/** This file has the path of the round's folder. */
const OWNER = 'owner';

/** `/tmp` is the second choice, because many systems keep it in memory. */
export const SYSTEM_FOLDERS = ['/var/tmp', '/tmp'] as const;

export interface TemporaryFolder extends AsyncDisposable {
  readonly path: string;
}

interface Root {
  readonly path: string;
  /** The folder of the round, as it is given and as it really is. */
  readonly owners: readonly string[];
  readonly folders: Set<{ readonly owner: string; readonly path: string }>;
  count: number;
}

const roots = new Set<Root>();

/**
 * Creates the folder that holds all temporary folders of a round. Dispose deletes it.
 *
 * @param parents the first one in which programs can be written and run gets it
 */
export async function openTemporaryRoot(
  round: string,
  parents: readonly string[],
  log: Log,
): Promise<AsyncDisposable | undefined> {
  await fs.mkdir(round, { recursive: true, mode: 0o700 });
  const real = await fs.realpath(round);
  const remove = (path: string) =>
    deleteFolder(path).catch((err: unknown) => log.warn({ err, path }, 'temporary folder not deleted'));
  for (const parent of parents) {
    for (const path of await findAbandoned(parent, real)) await remove(path);
    const path = await createRoot(parent, real).catch(() => undefined);
    if (path === undefined) continue;
    const root: Root = { path, owners: [round, real], folders: new Set(), count: 0 };
    roots.add(root);
    return {
      async [Symbol.asyncDispose]() {
        roots.delete(root);
        await remove(path);
      },
    };
  }
  log.warn({ parents }, 'no short folder allows programs, so TMPDIR can be too long for sockets');
  return undefined;
}

/** Creates the TMPDIR of the home folders below `owner`. Returns undefined outside of a round's folder. */
export async function createTemporaryFolder(owner: string): Promise<TemporaryFolder | undefined> {
  const root = findRoot(owner);
  if (root === undefined) return undefined;
  const folder = { owner, path: join(root.path, String((root.count += 1))) };
  await fs.mkdir(folder.path, { recursive: true, mode: 0o700 });
  root.folders.add(folder);
  return {
    path: folder.path,
    async [Symbol.asyncDispose]() {
      root.folders.delete(folder);
      // The end of the round tries again, and reports a failure.
      await deleteFolder(folder.path).catch(() => undefined);
    },
  };
}

/** Without sandboxes, the agent's folder contains those of the checks. So the newest match counts. */
export function temporaryFolder(home: string): string {
  const folders = [...(findRoot(home)?.folders ?? [])];
  return folders.findLast(({ owner }) => isInside(home, owner))?.path ?? join(home, 'tmp');
}

export function temporaryRoot(round: string): string | undefined {
  return findRoot(round)?.path;
}

function findRoot(path: string): Root | undefined {
  return roots.values().find(({ owners }) => owners.some((owner) => isInside(path, owner)));
}

async function createRoot(parent: string, round: string): Promise<string> {
  await using unfinished = new AsyncDisposableStack();
  const { path } = unfinished.use(await fs.mkdtempDisposable(join(await fs.realpath(parent), PREFIX)));
  await fs.writeFile(join(path, OWNER), round, { mode: 0o700 });
  // This fails on a mount with `noexec`, where `go test` could not run what it builds.
  await fs.access(join(path, OWNER), fs.constants.X_OK);
  unfinished.move();
  return path;
}

/** Finds what killed hosts have left: of this round, and of rounds whose folder is deleted. */
async function findAbandoned(parent: string, round: string): Promise<string[]> {
  const isAbandoned = async (path: string): Promise<boolean> => {
    if ((await fs.lstat(path)).uid !== process.getuid?.()) return false;
    const owner = await fs.readFile(join(path, OWNER), 'utf8');
    // The file is empty while another host writes it.
    return owner === round || (owner !== '' && !existsSync(owner));
  };
  const found: string[] = [];
  for (const name of await fs.readdir(parent).catch(() => [])) {
    const path = join(parent, name);
    if (name.startsWith(PREFIX) && (await isAbandoned(path).catch(() => false))) found.push(path);
  }
  return found;
}
