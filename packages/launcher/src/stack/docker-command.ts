import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

const run = promisify(execFile);
const OUTPUT_BYTES_MAX = 64 * 1024 * 1024;
const TIMEOUT_MS = 60_000;

/** Runs `docker` and returns its output. The error has the message of Docker. */
export async function dockerCommand(
  docker: string,
  args: readonly string[],
  { env = process.env, timeoutMs = TIMEOUT_MS }: { env?: NodeJS.ProcessEnv; timeoutMs?: number } = {},
): Promise<string> {
  try {
    const { stdout } = await run(docker, args, { env, maxBuffer: OUTPUT_BYTES_MAX, timeout: timeoutMs });
    return stdout.trim();
  } catch (cause) {
    const { stderr = '', killed } = cause as { stderr?: string; killed?: boolean };
    const reason =
      killed === true ? `no answer within ${timeoutMs / 1_000} s` : stderr.trim() || String(cause);
    throw new Error(`docker ${args.slice(0, 2).join(' ')}: ${reason}`, { cause });
  }
}

/** The lines of the output, without empty ones. */
export async function dockerLines(docker: string, args: readonly string[]): Promise<string[]> {
  return (await dockerCommand(docker, args)).split('\n').filter((line) => line !== '');
}
