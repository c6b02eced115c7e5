/**
 * Finds a server that is one file and is new enough. Order: its variable, the PATH, the cache. If none has one, it is
 * installed into the cache from the first source that works. Every file that is found has to print its version first.
 */
import { execFile } from 'node:child_process';
import { rename, rm } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { findExecutables, pathFolders } from './executables.ts';
import { withFileLock } from '../files/file-lock.ts';
import { cacheDirectory } from '../paths.ts';
import { type ProgramSource, SourceUnavailable, thisPlatform } from './program-source.ts';
import { printOnStderr, type PrintLine } from '../messages/progress.ts';
import { downloadFolder } from '../files/reachable-folders.ts';
import { type UnprivilegedUser } from '../system/unprivileged-user.ts';
import { ANSWER_MS_MAX } from '../limits.ts';

const run = promisify(execFile);

export interface Program {
  readonly name: string;
  /** The environment variable that names the file. */
  readonly variable: string;
  readonly versionMinimum: readonly [major: number, minor: number];
  readonly sources: readonly ProgramSource[];
  /** Ends the error message when nothing is found. */
  readonly advice: string;
  readonly Missing: new (message: string) => Error;
  /** The user that must be able to run it, when that is not the user of this process. */
  readonly user?: UnprivilegedUser | undefined;
}

export interface ProgramSearch {
  readonly env?: Readonly<Record<string, string | undefined>>;
  readonly cache?: string;
  readonly print?: PrintLine;
  readonly sources?: readonly ProgramSource[];
}

/** Remembers what `find` found, so that each process searches only once. A failed search is repeated. */
export function findOnce(find: () => Promise<string>): () => Promise<string> {
  let found: Promise<string> | undefined;
  return () =>
    (found ??= find().catch((cause: unknown) => {
      found = undefined;
      throw cause;
    }));
}

export async function findProgram(program: Program, search: ProgramSearch): Promise<string> {
  const { env = process.env, cache = cacheDirectory } = search;
  const rejected: string[] = [];
  const named = env[program.variable];
  if (named !== undefined && named !== '') {
    // A server runs in its own folder, where a relative path would name another file.
    const file = named.includes('/') ? resolve(named) : named;
    if (await isUsable(program, file, rejected)) return file;
    throw new program.Missing(`${program.variable} is set, but ${rejected.join('; ')}`);
  }
  for (const file of await findExecutables(program.name, pathFolders(env['PATH']))) {
    if (await isUsable(program, file, rejected)) return file;
  }
  const cached = join(await downloadFolder(cache, program.user), `${program.name}-${thisPlatform}`);
  if (await isUsable(program, cached, [])) return cached;
  return await withFileLock(`${cached}.lock`, async () => {
    // Another process may have installed it while this one waited for the lock.
    if (!(await isUsable(program, cached, []))) await install(program, cached, rejected, search);
    return cached;
  });
}

async function install(
  program: Program,
  target: string,
  rejected: string[],
  { env = process.env, print = printOnStderr, sources = program.sources }: ProgramSearch,
): Promise<void> {
  const unfinished = `${target}.${process.pid}`;
  for (const source of sources) {
    try {
      await source.install(unfinished, { env, print });
      // Renaming makes the complete file appear at once: no other process can run half a program.
      if (await isUsable(program, unfinished, rejected)) return await rename(unfinished, target);
    } catch (cause) {
      if (!(cause instanceof SourceUnavailable)) throw cause;
      rejected.push(`${source.name}: ${cause.message}`);
    } finally {
      await rm(unfinished, { force: true });
    }
  }
  throw new program.Missing(
    `No ${program.name} >= ${program.versionMinimum.join('.')} was found, and none could be installed:\n` +
      rejected.map((reason) => `  - ${reason}\n`).join('') +
      program.advice,
  );
}

/** Adds the reason to `rejected` when the file does not run or is too old. */
async function isUsable(
  { versionMinimum, user }: Program,
  file: string,
  rejected: string[],
): Promise<boolean> {
  try {
    const { stdout } = await run(file, ['--version'], { timeout: ANSWER_MS_MAX, cwd: '/', ...user });
    const [, major, minor] = /(?:v|version )(\d+)\.(\d+)\.\d+/.exec(stdout) ?? [];
    if (major === undefined || minor === undefined) throw new Error('it prints no version');
    const [wantedMajor, wantedMinor] = versionMinimum;
    const isNewEnough =
      Number(major) > wantedMajor || (Number(major) === wantedMajor && Number(minor) >= wantedMinor);
    if (!isNewEnough) rejected.push(`${file} is ${stdout.trim()}, older than ${versionMinimum.join('.')}`);
    return isNewEnough;
  } catch (cause) {
    const isMissing = (cause as NodeJS.ErrnoException).code === 'ENOENT';
    const byWhom = user === undefined || isMissing ? '' : ' by the user nobody';
    rejected.push(
      `${file} cannot be used${byWhom} (${cause instanceof Error ? cause.message : String(cause)})`,
    );
    return false;
  }
}
