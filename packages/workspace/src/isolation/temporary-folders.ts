/**
 * The TMPDIR of each workspace, of each install and of each run of checks. Programs open Unix sockets there, whose paths have at most 103 bytes
 * on macOS and 107 on Linux, so it cannot lie in the work folder. A link would not do: some test runners resolve it.
 */
import { existsSync } from 'node:fs';
import * as fs from 'node:fs/promises';
import { join } from 'node:path';
import { deleteFolder } from '@whoosh/lifecycle';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { isInside } from './backend.ts';

/** `stableLine` knows this name. */
const PREFIX = 'whoosh-tmp-';
/** This file has the path of the work folder. */
const OWNER = 'owner';

/** `/tmp` is the second choice, because many systems keep it in memory. */
export const SYSTEM_FOLDERS = ['/var/tmp', '/tmp'] as const;

export interface TemporaryFolder extends AsyncDisposable {
  readonly path: string;
}

interface Root extends TemporaryFolder {
  /** The work folder, as it is given and as it really is. */
  readonly owners: readonly string[];
}

/** The temporary folders that belong to one work folder. Without a root, each lies in its home folder. Dispose deletes them. */
export class TemporaryFolders implements AsyncDisposable {
  readonly #root: Root | undefined;
  readonly #folders = new Set<{ readonly owner: string; readonly path: string }>();
  #count = 0;

  constructor(root?: Root) {
    this.#root = root;
  }

  /** @param parents the first folder in which programs can be written and run gets the root */
  static async open(workFolder: string, parents: readonly string[], log: Log): Promise<TemporaryFolders> {
    await fs.mkdir(workFolder, { recursive: true, mode: 0o700 });
    const real = await fs.realpath(workFolder);
    const remove = (path: string) =>
      deleteFolder(path).catch((err: unknown) => log.warn({ err, path }, 'temporary folder not deleted'));
    for (const parent of parents) {
      for (const path of await findAbandoned(parent, real)) await remove(path);
      const path = await createRoot(parent, real).catch(() => undefined);
      if (path !== undefined)
        return new TemporaryFolders({
          path,
          owners: [workFolder, real],
          [Symbol.asyncDispose]: () => remove(path),
        });
    }
    log.warn({ parents }, 'no short folder allows programs, so TMPDIR can be too long for sockets');
    return new TemporaryFolders();
  }

  get root(): string | undefined {
    return this.#root?.path;
  }

  /** Creates the TMPDIR of the home folders below `owner`. Returns undefined outside of the work folder. */
  async create(owner: string): Promise<TemporaryFolder | undefined> {
    if (!this.#root?.owners.some((each) => isInside(owner, each))) return undefined;
    const folder = { owner, path: join(this.#root.path, String((this.#count += 1))) };
    await fs.mkdir(folder.path, { recursive: true, mode: 0o700 });
    this.#folders.add(folder);
    return {
      path: folder.path,
      [Symbol.asyncDispose]: async () => {
        this.#folders.delete(folder);
        // The deletion of the root tries again, and reports a failure.
        await deleteFolder(folder.path).catch(() => undefined);
      },
    };
  }

  /** Returns the TMPDIR of a home folder. Without sandboxes, one owner can contain another, so the newest match counts. */
  find(home: string): string {
    return [...this.#folders].findLast(({ owner }) => isInside(home, owner))?.path ?? join(home, 'tmp');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#root?.[Symbol.asyncDispose]();
  }
}

async function createRoot(parent: string, workFolder: string): Promise<string> {
  await using unfinished = new AsyncDisposableStack();
  const { path } = unfinished.use(await fs.mkdtempDisposable(join(await fs.realpath(parent), PREFIX)));
  await fs.writeFile(join(path, OWNER), workFolder, { mode: 0o700 });
  // This fails on a mount with `noexec`, where a compiler could not run what it builds.
  await fs.access(join(path, OWNER), fs.constants.X_OK);
  unfinished.move();
  return path;
}

/** Finds what killed processes have left: for this work folder, and for deleted ones. */
async function findAbandoned(parent: string, workFolder: string): Promise<string[]> {
  const isAbandoned = async (path: string): Promise<boolean> => {
    if ((await fs.lstat(path)).uid !== process.getuid?.()) return false;
    const owner = await fs.readFile(join(path, OWNER), 'utf8');
    // The file is empty while another process writes it.
    return owner === workFolder || (owner !== '' && !existsSync(owner));
  };
  const found: string[] = [];
  for (const name of await fs.readdir(parent).catch(() => [])) {
    const path = join(parent, name);
    if (name.startsWith(PREFIX) && (await isAbandoned(path).catch(() => false))) found.push(path);
  }
  return found;
}
