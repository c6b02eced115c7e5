/** The release that rows compare this checkout with. It is installed once, into the cache or into `BENCH_RELEASE_DIR`. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { cacheDirectory, repositoryRoot, withFileLock } from '@whoosh/devkit';
import { type CommandOptions, startCommand, type StartedCommand } from './systems/start-command.ts';

export const RELEASE = '2d83196c';

const run = promisify(execFile);

/** Returns the folder of the installed checkout. */
export async function installRelease(): Promise<string> {
  const parent = resolve(process.env['BENCH_RELEASE_DIR'] || cacheDirectory);
  const checkout = join(parent, `release-${RELEASE}`);
  const installed = join(checkout, 'node_modules', '.whoosh-installed');
  await withFileLock(`${checkout}.lock`, async () => {
    if (existsSync(installed)) return;
    await rm(checkout, { recursive: true, force: true });
    await run('git', ['clone', '--quiet', '--no-checkout', repositoryRoot, checkout]);
    await run('git', ['checkout', '--quiet', RELEASE], { cwd: checkout }).catch((cause: unknown) => {
      throw new Error(`The history has no commit ${RELEASE}. In a shallow clone: git fetch --unshallow`, {
        cause,
      });
    });
    await run(process.execPath, ['packages/devkit/bootstrap.mjs'], { cwd: checkout });
  });
  return checkout;
}

/** `make run-dev` of the release. */
export async function startRelease(options: CommandOptions): Promise<StartedCommand> {
  return await startCommand(await installRelease(), ['packages/devkit/src/run-dev.ts'], options);
}
