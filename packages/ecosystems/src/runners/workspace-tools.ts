/** Turborepo, Nx, pnpm and Yarn start the runners of several packages, and stand between them and WHOOSH. */
import { type PreloadContext } from './preload.ts';
import { type RunnerRequest, type Variables } from './runner.ts';

/** Matches the first line of a task: `api:test: cache miss`, `apps/api test$ jest` and `[api]: Process started`. */
const TASK_START = /^(\S+(?=: (?:cache (?:miss|bypass|hit)|Process started))|\S+ [\w:.-]+(?=\$ ))/gm;
const PREFIXED = /^(\S+?|\S+ [\w:.-]+):(?: |\r?$)/;

/** By default, Turborepo hides most variables from its tasks. A repeat must not be a replay from a cache. */
export function workspaceToolVariables({ isRepeat }: RunnerRequest, present: Variables): Variables {
  return {
    TURBO_ENV_MODE: present['TURBO_ENV_MODE'] ?? 'loose',
    TURBO_TELEMETRY_DISABLED: '1',
    ...(isRepeat && { TURBO_FORCE: 'true', NX_SKIP_NX_CACHE: 'true' }),
  };
}

/** After one failure, Turborepo would stop the tests of the other packages, which then have no result to compare with the base. */
export function preloadTurbo({ program, process: { argv }, hasOption }: PreloadContext): void {
  if (program === 'turbo' && /^(run$|test)/.test(argv[2] || '') && !hasOption(/^--continue/))
    argv.splice(argv.includes('--') ? argv.indexOf('--') : argv.length, 0, '--continue');
}

/** Tasks print side by side, each line with the name of its task. This joins the lines of each task, below its name. */
export function separateTasks(output: string): string {
  const names = new Set(output.match(TASK_START));
  if (names.size === 0) return output;
  const blocks = new Map<string | number, string[]>();
  for (const [index, line] of output.split('\n').entries()) {
    const [prefix = '', name = ''] = PREFIXED.exec(line) ?? [];
    if (names.has(name)) blocks.getOrInsert(name, [`> Task ${name}`]).push(line.slice(prefix.length));
    else blocks.set(index, [line]);
  }
  return [...blocks.values()].flat().join('\n');
}
