import { join } from 'node:path';
import { type Files } from '@whoosh/workspace/isolation';

const BYTES_MAX = 64 * 1024;

/** The commit of `HEAD`, if plain files name it. Otherwise only git knows it. */
export async function readHead(files: Files, gitFolder: string): Promise<string | undefined> {
  const head = await readSmallFile(files, join(gitFolder, 'HEAD'));
  const [, ref] = /^ref: (refs\/heads\/(?!.*\.\.).+)\n$/.exec(head ?? '') ?? [];
  return /^([0-9a-f]{40})\n$/.exec(
    (ref === undefined ? head : await readSmallFile(files, join(gitFolder, ref))) ?? '',
  )?.[1];
}

export function readSmallFile(files: Files, path: string): Promise<string | undefined> {
  return files.readText(path, BYTES_MAX);
}
