/** The release that rows compare this checkout with. It is installed once, into the cache or into `BENCH_RELEASE_DIR`. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { cacheDirectory, repositoryRoot, withFileLock } from '@whoosh/devkit';
import { IS_SHORT } from './row.ts';
import { type CommandOptions, startCommand, type StartedCommand } from './systems/start-command.ts';
import { startTeamGitea } from './systems/team-gitea.ts';
import { startWorkingWhoosh } from './systems/working-whoosh.ts';

export const RELEASE = '2d83196c';
/** What `startRelease` starts, as the name of a baseline. */
export const BASELINE = IS_SHORT ? 'this checkout again' : 'the release';

const run = promisify(execFile);

/** Returns the folder of the installed checkout. */
async function installRelease(): Promise<string> {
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

/** Starts a Gitea and `make run-dev` of the release. The short form compares no figures, so it takes the running system of this checkout. */
export function startRelease(env: CommandOptions['env'] = {}): Promise<StartedCommand> {
  return IS_SHORT ? startWorkingWhoosh() : start(env);
}

async function start(env: NonNullable<CommandOptions['env']>): Promise<StartedCommand> {
  const checkout = await installRelease();
  await using resources = new AsyncDisposableStack();
  const gitea = resources.use(await startTeamGitea());
  const whoosh = resources.use(
    await startCommand(checkout, ['packages/devkit/src/run-dev.ts'], { gitea, env }),
  );
  const owned = resources.move();
  return { ...whoosh, [Symbol.asyncDispose]: () => owned.disposeAsync() };
}
