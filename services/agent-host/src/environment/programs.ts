import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { delimiter, isAbsolute, join } from 'node:path';
import { isInstalled } from '@whoosh/lifecycle';

const OUTPUT_BYTES_MAX = 256 * 1024 * 1024;

/** The file that a shell with this PATH starts for a name. Relative folders do not count. */
export function findProgram(name: string, path = ''): string | undefined {
  return path
    .split(delimiter)
    .filter((folder) => isAbsolute(folder))
    .map((folder) => join(folder, name))
    .find((file) => isInstalled(file));
}

/** Runs one of the host's helper programs, such as tar, and returns its output. Rejects when it fails. */
export async function runProgram(
  program: string,
  args: readonly string[],
  options: {
    readonly cwd?: string;
    readonly env?: NodeJS.ProcessEnv;
    readonly signal: AbortSignal;
    readonly timeout?: number;
  },
): Promise<string> {
  const env = options.env ?? { PATH: process.env['PATH'] };
  return (await promisify(execFile)(program, args, { ...options, env, maxBuffer: OUTPUT_BYTES_MAX })).stdout;
}

/** One word for `sh`. */
export function shellWord(text: string): string {
  return `'${text.replaceAll("'", String.raw`'\''`)}'`;
}
