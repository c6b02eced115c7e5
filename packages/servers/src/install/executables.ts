import { access, constants } from 'node:fs/promises';
import { delimiter, join } from 'node:path';

/** The folders of a PATH variable. */
export function pathFolders(path: string | undefined): string[] {
  return (path ?? '').split(delimiter).filter((folder) => folder !== '');
}

/** The programs with this name, in the order of the folders. */
export async function findExecutables(name: string, folders: readonly string[]): Promise<string[]> {
  const files = folders.map((folder) => join(folder, name));
  const found = await Promise.all(files.map(isExecutable));
  return files.filter((_, index) => found[index]);
}

async function isExecutable(file: string): Promise<boolean> {
  return await access(file, constants.X_OK).then(
    () => true,
    () => false,
  );
}
