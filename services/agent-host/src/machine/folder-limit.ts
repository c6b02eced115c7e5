import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { pause } from '@whoosh/lifecycle';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { sizeMib } from '@whoosh/workspace';
import { type TemporaryFolders } from '@whoosh/workspace/isolation';
import { AgentUnusable } from '../coding-agent/coding-agent.ts';

const INTERVAL_MS = 10_000;
export interface FolderLimitOptions {
  readonly folder: string;
  readonly mibMax: number;
  readonly log: Log;
  readonly intervalMs?: number;
  /** Removes what the work can do without. Returns whether there was any. */
  readonly makeRoom?: () => Promise<boolean>;
}

/** Measures a folder and its temporary files again and again. Aborts `full` when it is too large, with the reason that people at the issue read. */
export class FolderLimit implements AsyncDisposable {
  readonly #full = new AbortController();
  readonly #stop = new AbortController();
  readonly #options: FolderLimitOptions;
  readonly #measuring: Promise<void>;
  #temporaryRoot: string | undefined;

  constructor(options: FolderLimitOptions) {
    this.#options = options;
    this.#measuring = this.#measure();
  }

  get full(): AbortSignal {
    return this.#full.signal;
  }

  include({ root }: TemporaryFolders): void {
    this.#temporaryRoot = root;
  }

  /** Deletes a folder that is too large. The next round begins with the pushed work. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort();
    await this.#measuring;
    if (this.full.aborted) await rm(this.#options.folder, { recursive: true, force: true });
  }

  async #measure(): Promise<void> {
    const { folder, mibMax, log, intervalMs = INTERVAL_MS, makeRoom } = this.#options;
    const { signal } = this.#stop;
    while (!signal.aborted && !this.full.aborted) {
      let mib = 0;
      for (const path of [folder, this.#temporaryRoot])
        if (path !== undefined && existsSync(path)) mib += await sizeMib(path, signal);
      if (mib > mibMax) {
        if (await makeRoom?.()) continue;
        log.warn({ folder, mib, mib_max: mibMax }, 'work folder is too large');
        this.#full.abort(
          new AgentUnusable(
            `The files of the agent needed more than ${mibMax} MiB, so its work was ended. An operator can raise WHOOSH_AGENT_DISK_MAX_MIB.`,
          ),
        );
      }
      await pause(intervalMs, signal);
    }
  }
}
