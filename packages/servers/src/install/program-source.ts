/** A place from which a server program can be installed. The finders try their sources in the given order. */
import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { type PrintLine } from '../messages/progress.ts';

export interface SourceContext {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly print: PrintLine;
}

export interface ProgramSource {
  readonly name: string;
  /**
   * Writes the program, or the folder of the programs, to `target`. Throws {@link SourceUnavailable} when this source
   * cannot serve this machine, so that the next one is tried. Every other error ends the search.
   */
  install(target: string, context: SourceContext): Promise<void>;
}

export class SourceUnavailable extends Error {
  override readonly name = 'SourceUnavailable';
}

/** Names this machine as the pinned checksums do, for example `linux-x64`. */
export const thisPlatform = `${process.platform}-${process.arch}`;

/** Throws when the file is not the one that was pinned, as SHA-256 in hexadecimal digits. */
export async function checkSha256(file: string, expected: string): Promise<void> {
  const actual = createHash('sha256')
    .update(await readFile(file))
    .digest('hex');
  requireSame(actual, expected);
}

/** Throws when the file is not the one that was pinned, in the form of npm's lock files: `sha512-…`. */
export async function checkIntegrity(file: string, expected: string): Promise<void> {
  const hash = createHash('sha512').update(await readFile(file));
  requireSame(`sha512-${hash.digest('base64')}`, expected);
}

function requireSame(actual: string, expected: string): void {
  if (actual !== expected) {
    throw new SourceUnavailable(`the checksum is ${actual}, expected ${expected}`);
  }
}
