import { join } from 'node:path';
import { files } from '../sandbox/files.ts';

const BYTES_MAX = 64 * 1024;

/** The commit of `HEAD`, if plain files name it. Otherwise only git knows it. */
export async function readHead(gitFolder: string): Promise<string | undefined> {
  const head = await readSmallFile(join(gitFolder, 'HEAD'));
  const [, ref] = /^ref: (refs\/heads\/(?!.*\.\.).+)\n$/.exec(head ?? '') ?? [];
  return /^([0-9a-f]{40})\n$/.exec(
    (ref === undefined ? head : await readSmallFile(join(gitFolder, ref))) ?? '',
  )?.[1];
}

export function readSmallFile(path: string): Promise<string | undefined> {
  return files.readText(path, BYTES_MAX);
}
