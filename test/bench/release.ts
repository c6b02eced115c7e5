/** The releases that rows compare this checkout with. Each is installed once, into the cache or into `BENCH_RELEASE_DIR`. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { cacheDirectory, repositoryRoot, withFileLock } from '@whoosh/servers';
import { IS_SHORT } from './row.ts';
import { type CommandOptions, startCommand, type StartedCommand, UP } from './systems/start-command.ts';
import { startTeamGitea } from './systems/team-gitea.ts';
import { startWorkingWhoosh, type WorkingWhoosh } from './systems/working-whoosh.ts';

/** The arguments of Node that start each. */
const COMMANDS = { '2d83196c': ['packages/devkit/src/run-dev.ts'], '070a2473': UP } as const;
type Release = keyof typeof COMMANDS;

/** False in the short form and in a trial with `BENCH_RELEASE=false`. Rows that have another baseline or aim then leave the release out. */
export const HAS_RELEASE: boolean = !IS_SHORT && process.env['BENCH_RELEASE'] !== 'false';

/** What `startRelease` starts, as the name of a baseline. */
export function baselineOf(release: Release): string {
  return IS_SHORT ? 'this checkout again' : `release ${release}`;
}

const run = promisify(execFile);

/** Returns the folder of the installed checkout. */
async function installRelease(release: Release): Promise<string> {
  const parent = resolve(process.env['BENCH_RELEASE_DIR'] || cacheDirectory);
  const checkout = join(parent, `release-${release}`);
  const installed = join(checkout, 'node_modules', '.whoosh-installed');
  await withFileLock(`${checkout}.lock`, async () => {
    if (existsSync(installed)) return;
    await rm(checkout, { recursive: true, force: true });
    await run('git', ['clone', '--quiet', '--no-checkout', repositoryRoot, checkout]);
    await run('git', ['checkout', '--quiet', release], { cwd: checkout }).catch((cause: unknown) => {
      throw new Error(`The history has no commit ${release}. In a shallow clone: git fetch --unshallow`, {
        cause,
      });
    });
    await run(process.execPath, ['packages/devkit/bootstrap.mjs'], { cwd: checkout });
  });
  return checkout;
}

export async function startReleaseOn(release: Release, options: CommandOptions): Promise<StartedCommand> {
  return await startCommand(await installRelease(release), COMMANDS[release], options);
}

/** Starts a Gitea and the release. The short form compares no figures, so it takes the running system of this checkout. */
export function startRelease(
  release: Release,
  env: Readonly<Record<string, string>> = {},
): Promise<WorkingWhoosh> {
  return IS_SHORT ? startWorkingWhoosh() : start(release, env);
}

async function start(release: Release, env: Readonly<Record<string, string>>): Promise<WorkingWhoosh> {
  await using resources = new AsyncDisposableStack();
  const gitea = resources.use(await startTeamGitea());
  const whoosh = resources.use(await startReleaseOn(release, { gitea, env }));
  const owned = resources.move();
  return { ...whoosh, giteaServer: gitea, [Symbol.asyncDispose]: () => owned.disposeAsync() };
}
