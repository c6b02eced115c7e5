/**
 * No file of a repository says whether one of its packages will compile. So a checkout gets a launcher for each build tool that the machine
 * lacks. A sandbox may not write the tools, so the launcher leaves a request, and waits until this process has installed them.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ON_DEMAND_TOOLS } from '@whoosh/ecosystems';
import { shellWord } from '@whoosh/stdx';
import { type Isolation } from '../../isolation/isolation.ts';
import { endOfOutput } from '../domain/end-of-output.ts';
import { findProgram } from '../programs.ts';
import { type Step } from '../types.ts';
import { ACTIVATION_FILE, type Prefixes } from './prefixes.ts';

/** No cache stores this folder, and the runs in one checkout share it. */
const FOLDER = 'tmp/.whoosh';
const POLL_MS = 500;
const WAIT_SECONDS_MAX = 1_800;

type Install = (specs: readonly string[]) => Promise<readonly Step[]>;

export class OnDemandTools implements Disposable {
  readonly #prefixes: Prefixes;
  readonly #isolation: Isolation;
  /** By the folder in which they look for a request. */
  readonly #timers = new Map<string, NodeJS.Timeout>();

  constructor(prefixes: Prefixes, isolation: Isolation) {
    this.#prefixes = prefixes;
    this.#isolation = isolation;
  }

  /** Writes the launchers of the programs that `path` lacks, and returns their folders for the end of the PATH. */
  async offer(home: string, path: string, install: Install): Promise<string[]> {
    const { files } = this.#isolation;
    const folders: string[] = [];
    for (const [index, { specs, programs }] of ON_DEMAND_TOOLS.entries()) {
      const missing = Object.entries(programs).filter(([name]) => findProgram(name, path) === undefined);
      if (missing.length === 0 || process.platform !== 'linux') continue;
      const folder = join(home, FOLDER, String(index));
      const prefix = await this.#prefixes.reserve(specs);
      this.#isolation.share({ readable: [prefix] });
      await files.remove(folder);
      const seen = this.#isolation.sandboxOf(home).translate(folder);
      for (const [name, line] of missing)
        await files.write(join(folder, name), launcher(name, line, prefix, seen), { mode: 0o755 });
      this.#watch(folder, () => install(specs));
      folders.push(folder);
    }
    if (folders.length > 0) await this.#isolation.sandboxOf(home).includeShared();
    return folders;
  }

  [Symbol.dispose](): void {
    for (const timer of this.#timers.values()) clearInterval(timer);
  }

  /** It only asks whether files exist, and does so outside of the sandbox, because each call would start a stopped one again. */
  #watch(folder: string, install: () => ReturnType<Install>): void {
    const stop = (): void => clearInterval(this.#timers.get(folder));
    const answer = async (): Promise<void> => {
      const failure = await install().then(
        (steps) => steps.find(({ status }) => status === 'failed')?.output,
        String,
      );
      if (failure !== undefined)
        await this.#isolation.files.write(join(folder, 'failed'), `${endOfOutput(failure)}\n`);
    };
    const look = (): void => {
      const isWanted = existsSync(join(folder, 'wanted'));
      if (isWanted || !existsSync(folder)) stop();
      // The checkout can end before the answer.
      if (isWanted) answer().catch(() => undefined);
    };
    stop();
    this.#timers.set(folder, setInterval(look, POLL_MS).unref());
  }
}

function launcher(name: string, line: string, prefix: string, folder: string): string {
  return `#!/bin/sh
_prefix=${shellWord(prefix)} _folder=${shellWord(folder)} _seconds=0
until [ -f "$_prefix/${ACTIVATION_FILE}" ]; do
  if [ -s "$_folder/failed" ] || [ $((_seconds += 1)) -gt ${WAIT_SECONDS_MAX} ]; then
    { echo 'sh: 1: ${name}: not found'; echo 'WHOOSH could not install it from conda-forge.'; cat "$_folder/failed"; } >&2 2>/dev/null
    exit 127
  fi
  : >"$_folder/wanted"
  sleep 1
done
exec "$_prefix"/bin/${line} "$@"
`;
}
