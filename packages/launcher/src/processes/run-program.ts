import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { type UnprivilegedUser } from './unprivileged-user.ts';

const OUTPUT_BYTES_MAX = 10_000_000;
const ERROR_CHARS_MAX = 4_000;

/** Runs a program to its end. The error contains the last part of what the program printed. */
export async function runProgram(
  file: string,
  args: readonly string[],
  {
    cwd,
    env,
    timeoutMs = 0,
    user,
  }: {
    cwd?: string;
    env?: Readonly<Record<string, string | undefined>>;
    timeoutMs?: number;
    user?: UnprivilegedUser | undefined;
  } = {},
): Promise<void> {
  try {
    await promisify(execFile)(file, [...args], {
      maxBuffer: OUTPUT_BYTES_MAX,
      timeout: timeoutMs,
      ...user,
      ...(cwd !== undefined && { cwd }),
      ...(env !== undefined && { env }),
    });
  } catch (cause) {
    const { stdout = '', stderr = '' } = cause as { stdout?: string; stderr?: string };
    const output = `${stdout}${stderr}`.trim().slice(-ERROR_CHARS_MAX);
    const reason = output === '' ? (cause as Error).message : output;
    throw new Error(`${file} ${args.slice(0, 3).join(' ')} failed: ${reason}`, { cause });
  }
}
