import { lstatSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const BYTES_MAX = 64 * 1024;

/** The commit of `HEAD`, if plain files name it. Otherwise only git knows it. */
export function readHead(gitFolder: string): string | undefined {
  const head = readSmallFile(join(gitFolder, 'HEAD'));
  const [, ref] = /^ref: (refs\/heads\/(?!.*\.\.).+)\n$/.exec(head ?? '') ?? [];
  return /^([0-9a-f]{40})\n$/.exec(
    (ref === undefined ? head : readSmallFile(join(gitFolder, ref))) ?? '',
  )?.[1];
}

/** Undefined for anything but a small regular file. The agent can have put a pipe in its place. */
export function readSmallFile(path: string): string | undefined {
  try {
    const found = lstatSync(path);
    return found.isFile() && found.size <= BYTES_MAX ? readFileSync(path, 'utf8') : undefined;
  } catch {
    return undefined;
  }
}
