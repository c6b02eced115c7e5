import { readFile } from 'node:fs/promises';

/** Returns undefined only for a missing file. Callers replace a missing file, and that must not happen to one that they cannot read. */
export async function readIfExists(file: string): Promise<string | undefined> {
  try {
    return await readFile(file, 'utf8');
  } catch (cause) {
    const { code, message } = cause as NodeJS.ErrnoException;
    if (code === 'ENOENT') return undefined;
    throw new Error(`Cannot read ${file}, so it is left unchanged: ${message}`, { cause });
  }
}

/** Returns undefined when the file cannot be read, or is not JSON. */
export async function tryReadJson<Content>(file: string): Promise<Content | undefined> {
  try {
    return JSON.parse(await readFile(file, 'utf8')) as Content;
  } catch {
    return undefined;
  }
}
