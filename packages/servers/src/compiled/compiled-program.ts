/** In a checkout, services and agents run compiled code too. Loading the sources would take most of the time of a start. */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join, relative } from 'node:path';
import { cacheDirectory, inCheckout, isSourceCheckout, repositoryRoot } from '../paths.ts';
import { useBuild } from './build-cache.ts';
import { INSTALL_MS_MAX } from '../limits.ts';

let build: string | undefined;

/** Returns the compiled form of a program, or the file itself if the build does not have it. The first call may compile. */
export function compiledProgram(file: string): string {
  const folder = currentBuild();
  if (folder === undefined || !file.endsWith('.ts')) return file;
  const compiled = join(folder, relative(repositoryRoot, file).replace(/\.ts$/, '.js'));
  return existsSync(compiled) ? compiled : file;
}

/** The folder for `NODE_COMPILE_CACHE` of compiled programs. In a checkout, it is removed with their build. */
export function compileCacheDirectory(): string | undefined {
  const folder = currentBuild();
  return folder === undefined ? process.env['NODE_COMPILE_CACHE'] : join(folder, 'compiled-modules');
}

function currentBuild(): string | undefined {
  // An installation without the packages for development has no compiler.
  if (!isSourceCheckout || !existsSync(inCheckout('node_modules/rolldown'))) return undefined;
  build ??= useBuild({ root: repositoryRoot, directory: join(cacheDirectory, 'programs'), compile });
  return build;
}

function compile(folder: string): void {
  const compiler = inCheckout('packages/devkit/compile-checkout.mjs');
  const { status, stderr, error } = spawnSync(process.execPath, [compiler, folder], {
    encoding: 'utf8',
    timeout: INSTALL_MS_MAX,
  });
  if (status !== 0) throw new Error(`Compiling the sources failed:\n${error?.message ?? stderr.trim()}`);
}
