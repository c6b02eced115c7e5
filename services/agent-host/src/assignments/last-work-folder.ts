import { rmdir } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { deleteFolder } from '@whoosh/lifecycle';
import { type Log } from '@whoosh/lifecycle/telemetry';

/** An agent that works on one task after another keeps only the files of its last task. Otherwise checkouts would fill its disk. */
export class LastWorkFolder {
  readonly #log: Log;
  #path: string | undefined;

  constructor(log: Log) {
    this.#log = log;
  }

  /** Deletes the folder of the work before, unless the work continues there. A failure is only logged. */
  async replaceWith(path: string): Promise<void> {
    const folder = this.#path;
    this.#path = resolve(path);
    if (folder === undefined || folder === this.#path) return;
    await deleteFolder(folder).catch((cause: unknown) =>
      this.#log.warn({ err: cause, folder }, 'old work folder not deleted'),
    );
    // The folder of the attempt stays while other agents have files in it.
    await rmdir(dirname(folder)).catch(() => undefined);
  }
}
