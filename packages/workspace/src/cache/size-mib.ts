import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

const KIB_PER_MIB = 1_024;

const run = promisify(execFile);

/** What the folder occupies on the disk. `du` fails for files that disappear meanwhile, but still prints the sum. */
export async function sizeMib(folder: string, signal: AbortSignal): Promise<number> {
  const { stdout } = await run('du', ['-sk', folder], { signal }).catch((cause: unknown) => ({
    stdout: (cause as { stdout?: string }).stdout ?? '',
  }));
  return (Number.parseInt(stdout, 10) || 0) / KIB_PER_MIB;
}
