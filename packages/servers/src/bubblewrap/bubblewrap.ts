/** Finds bubblewrap, which makes the sandboxes of agents, and tries it. */
import { existsSync, readFileSync } from 'node:fs';
import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { withFileLock } from '../files/file-lock.ts';
import { cacheDirectory } from '../paths.ts';
import { runProgram } from '../processes/run-program.ts';
import { bubblewrapAdvice } from './bubblewrap-advice.ts';
import { installFromCondaForge } from '../install/conda-forge.ts';
import { findExecutables, pathFolders } from '../install/executables.ts';
import { type SourceContext, SourceUnavailable } from '../install/program-source.ts';

const PACKAGE = { title: 'bubblewrap', name: 'bubblewrap', version: '0.11.1' };
const TRIAL = [
  '--unshare-all',
  '--unshare-user',
  '--ro-bind',
  '/',
  '/',
  '--proc',
  '/proc',
  '--dev',
  '/dev',
  'true',
];
const TRIAL_TIMEOUT_MS = 30_000;

/** Its message says why, and how to repair it. */
export class NoSandbox extends Error {
  override readonly name = 'NoSandbox';
}

/** The machine's program, or a pinned one from conda-forge. */
export async function workingBubblewrap(context: SourceContext): Promise<string> {
  const { env } = context;
  if (process.platform !== 'linux') throw new NoSandbox('The sandbox needs Linux.');
  const [own] = await findExecutables('bwrap', pathFolders(env['PATH']));
  const program = env['WHOOSH_SANDBOX_PROGRAM'] || own || (await install(context));
  try {
    await runProgram(program, TRIAL, { env, timeoutMs: TRIAL_TIMEOUT_MS });
    return program;
  } catch (cause) {
    const repair =
      program.includes('/') && !existsSync(program)
        ? 'This program does not exist. Correct WHOOSH_SANDBOX_PROGRAM, or remove that setting.'
        : bubblewrapAdvice(program, readSystemFile);
    throw new NoSandbox(`This machine cannot start a sandbox: ${(cause as Error).message}\n${repair}`, {
      cause,
    });
  }
}

async function install(context: SourceContext): Promise<string> {
  const prefix = join(cacheDirectory, `bubblewrap-${PACKAGE.version}`);
  const program = join(prefix, 'bin/bwrap');
  await mkdir(cacheDirectory, { recursive: true });
  await withFileLock(`${prefix}.lock`, async () => {
    if (existsSync(program)) return;
    await installFromCondaForge(PACKAGE, prefix, context).catch(async (cause: unknown) => {
      await rm(prefix, { recursive: true, force: true });
      if (!(cause instanceof SourceUnavailable)) throw cause;
      const advice = 'Install the package bubblewrap, for example with `apt install bubblewrap`.';
      throw new NoSandbox(
        `The sandbox needs bubblewrap, and conda-forge did not provide it: ${cause.message}. ${advice}`,
        { cause },
      );
    });
  });
  return program;
}

function readSystemFile(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8').trim();
  } catch {
    return undefined;
  }
}
