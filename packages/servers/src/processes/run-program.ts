import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { promisify } from 'node:util';
import { type UnprivilegedUser } from '../system/unprivileged-user.ts';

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
    const {
      stdout = '',
      stderr = '',
      killed,
    } = cause as { stdout?: string; stderr?: string; killed?: boolean };
    const output = `${stdout}${stderr}`.trim().slice(-ERROR_CHARS_MAX);
    const reason = output === '' ? (cause as Error).message : output;
    const end = killed === true ? `was stopped after ${timeoutMs / 1_000} s` : 'failed';
    throw new Error(`${file} ${args.slice(0, 3).join(' ')} ${end}: ${reason}`, { cause });
  }
}

/** Runs a program of WHOOSH that prints its own result. Throws when it fails. */
export async function runInherited(args: readonly string[], env: NodeJS.ProcessEnv): Promise<void> {
  const child = spawn(process.execPath, args, { env, stdio: ['ignore', 'inherit', 'inherit'] });
  const [code] = (await once(child, 'close')) as [number | null];
  if (code !== 0) throw new Error('The command has failed.');
}
