/** Changes the clock of the services while they run, with libfaketime. Timers are not affected, as with a real clock that is set. */
import { readdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const LIBRARIES = '/usr/lib';
const LIBRARY = 'faketime/libfaketimeMT.so.1';

/** Undefined when the library is not installed. */
export function findFakeTime(): string | undefined {
  const folders = readdirSync(LIBRARIES, { withFileTypes: true }).filter((entry) => entry.isDirectory());
  for (const { name } of folders) {
    const directory = join(LIBRARIES, name);
    try {
      if (readdirSync(join(directory, 'faketime')).length > 0) return join(directory, LIBRARY);
    } catch {
      // Another library.
    }
  }
  return undefined;
}

export class FakeClock {
  /** For the processes with this clock. */
  readonly env: Readonly<Record<string, string>>;
  /** By how much the clock was set, each time. */
  readonly stepsMs: number[] = [];
  readonly #file: string;
  #aheadS = 0;

  constructor(library: string, directory: string) {
    this.#file = join(directory, 'clock');
    this.env = {
      LD_PRELOAD: library,
      FAKETIME_TIMESTAMP_FILE: this.#file,
      // Seconds until a change has its effect.
      FAKETIME_CACHE_DURATION: '1',
      DONT_FAKE_MONOTONIC: '1',
      FAKETIME_DONT_FAKE_MONOTONIC: '1',
    };
    this.set(0);
  }

  /** Sets the clock this many seconds ahead of the real time. */
  set(seconds: number): void {
    if (seconds !== this.#aheadS) this.stepsMs.push((seconds - this.#aheadS) * 1_000);
    this.#aheadS = seconds;
    const next = `${this.#file}.next`;
    writeFileSync(next, `${seconds < 0 ? '' : '+'}${seconds}`);
    // Renamed, so that no process reads half a file.
    renameSync(next, this.#file);
  }
}
