import { execFile } from 'node:child_process';
import { lstat, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { type CheckoutSource, type Workspace } from '../environment/types.ts';

const LIST_BYTES_MAX = 64 * 1024 * 1024;
const KEPT_BYTES_MAX = 64 * 1024 * 1024;

export interface TrackedFiles {
  /** The files that the preparation has changed. Every check sees them, as it would for a developer. */
  readonly prepared: readonly string[];
  /** Undoes what a check has changed, and returns the paths. */
  readonly restore: () => Promise<readonly string[]>;
}

/** Call it after the preparation. */
export async function rememberTrackedFiles(
  source: CheckoutSource,
  workspace: Workspace,
): Promise<TrackedFiles> {
  const { checkout } = workspace;
  const args = ['diff', '--name-only', '--no-renames', '--ignore-submodules', '-z', 'HEAD'];
  const read = (path: string) => readFile(join(checkout, path)).catch(() => undefined);
  // Undefined stands for a deleted file.
  const kept = new Map<string, Buffer | undefined>();
  let bytes = 0;
  for (const path of await listPaths(workspace, args)) {
    const stats = await lstat(join(checkout, path)).catch(() => undefined);
    bytes += stats?.size ?? 0;
    if (stats?.isFile() !== false && bytes <= KEPT_BYTES_MAX) kept.set(path, await read(path));
  }
  const restore = async (): Promise<readonly string[]> => {
    const changed: string[] = [];
    for (const [path, content] of kept) {
      const now = await read(path);
      if (now === undefined ? content !== undefined : content?.equals(now) !== true) changed.push(path);
    }
    const restored = await source.restore(checkout);
    for (const [path, content] of kept) {
      if (content === undefined) await rm(join(checkout, path), { force: true });
      else await writeFile(join(checkout, path), content);
    }
    return [...changed, ...restored.filter((path) => !kept.has(path))];
  };
  return { prepared: [...kept.keys()], restore };
}

export function listTrackedFiles(workspace: Workspace): Promise<string[]> {
  return listPaths(workspace, ['ls-files', '-z']);
}

async function listPaths({ checkout, variables }: Workspace, args: readonly string[]): Promise<string[]> {
  const options = { cwd: checkout, env: variables, maxBuffer: LIST_BYTES_MAX };
  const { stdout } = await promisify(execFile)('git', args, options);
  return stdout.split('\0').filter((each) => each !== '');
}
