import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type FileChange, isFile } from '@whoosh/workspace/domain';
import { usesLfs } from '@whoosh/workspace/git';
import { type WorkRepository } from './work-repository.ts';

/** Each pointer is smaller, says the specification of Git LFS. */
const POINTER_BYTES = 1_024;
const POINTER =
  /^version https:\/\/git-lfs\.github\.com\/spec\/v1\n(?:ext-.*\n)*oid sha256:([0-9a-f]{64})$/gm;

const STORE = 'lfs/objects';

/** Whether this round has stored a file of Git LFS. */
export function hasLfsObjects(repository: WorkRepository): boolean {
  return existsSync(join(repository.folder, STORE));
}

/** Changed files of a tree that belong into Git LFS, but are no pointers. This happens on a machine without git-lfs. */
export async function filesOutsideLfs(
  repository: WorkRepository,
  tree: string,
  changes: readonly FileChange[],
): Promise<readonly string[]> {
  const written = changes.filter(({ after }) => isFile(after));
  if (written.length === 0 || !(await usesLfs(repository, tree))) return [];
  const output = await repository.run(['check-attr', '--cached', '--stdin', '-z', 'filter'], {
    env: await repository.index(tree),
    input: written.map(({ path }) => `${path}\0`).join(''),
  });
  // Path, attribute and value of each file.
  const parts = output.split('\0');
  const found: string[] = [];
  for (const [index, { path, after }] of written.entries()) {
    if (parts[3 * index + 2] !== 'lfs') continue;
    const bytes = Number(await repository.line(['cat-file', '-s', after.id]));
    const isPointer =
      bytes < POINTER_BYTES && (await repository.run(['cat-file', 'blob', after.id])).search(POINTER) === 0;
    // Git LFS stores an empty file as it is.
    if (!isPointer && bytes > 0) found.push(path);
  }
  return found;
}

/** The contents that the commits between `without` and `tip` point to, and that this round has stored. */
export async function newLfsObjects(
  repository: WorkRepository,
  tip: string,
  without: Iterable<string>,
): Promise<readonly { readonly id: string; readonly file: string }[]> {
  if (!hasLfsObjects(repository)) return [];
  const store = join(repository.folder, STORE);
  const filters = [
    `--filter=blob:limit=${POINTER_BYTES}`,
    '--filter=object:type=blob',
    '--filter-provided-objects',
  ];
  const range = [tip, ...[...without].map((commit) => `^${commit}`), ''].join('\n');
  const input = await repository.run(['rev-list', '--objects', '--no-object-names', ...filters, '--stdin'], {
    input: range,
  });
  const pointers = (await repository.run(['cat-file', '--batch'], { input })).matchAll(POINTER);
  return [...new Set([...pointers].map(([, id = '']) => id))]
    .map((id) => ({ id, file: join(store, id.slice(0, 2), id.slice(2, 4), id) }))
    .filter(({ file }) => existsSync(file));
}
