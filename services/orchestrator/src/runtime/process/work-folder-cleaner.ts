import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { type Bus } from '@whoosh/bus';
import { CallError, environments, tasks } from '@whoosh/contracts';
import { deleteFolder, pause } from '@whoosh/lifecycle';
import { cleanPauseMs } from '@whoosh/outbox';
import { type Clock } from '@whoosh/stdx';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { isExpired, parseFolderName, runOfFolder } from './domain/expired-folder.ts';

/** Where agent processes have their checkouts. */
export interface WorkFolders {
  readonly directory: string;
  /** The files of an ended attempt stay this long, so that an operator can look at them. */
  readonly keptMs: number;
}

interface WorkFolderCleanerOptions extends WorkFolders {
  readonly bus: Pick<Bus, 'call'>;
  readonly clock: Clock;
  readonly log: Log;
}

/** Deletes the checkouts of ended attempts. Agents cannot do it, because an agent may only read its own task. */
export class WorkFolderCleaner {
  readonly #options: WorkFolderCleanerOptions;

  constructor(options: WorkFolderCleanerOptions) {
    this.#options = options;
  }

  /** Cleans until the signal aborts. A folder that fails stays until the next cleaning. */
  async run(signal: AbortSignal): Promise<void> {
    const { directory, keptMs, log } = this.#options;
    while (!signal.aborted) {
      for (const folder of await readdir(directory)) {
        if (signal.aborted) return;
        try {
          if (!(await this.#isExpired(folder))) continue;
          await deleteFolder(join(directory, folder));
          log.info({ folder }, 'old work folder deleted');
        } catch (cause) {
          log.warn({ err: cause, folder }, 'old work folder not deleted');
        }
      }
      await pause(cleanPauseMs(keptMs), signal);
    }
  }

  async #isExpired(name: string): Promise<boolean> {
    const { directory, keptMs, bus, clock } = this.#options;
    const runId = runOfFolder(name);
    if (runId !== undefined)
      return (
        (await bus.call(environments.getRun, { id: runId }).catch(undefinedIfNotFound))?.ended_at !== null
      );
    const folder = parseFolderName(name);
    if (folder === undefined) return false;
    const keptSince = clock.now() - keptMs;
    if ((await stat(join(directory, name))).mtimeMs >= keptSince) return false;
    const task = await bus.call(tasks.getTask, { id: folder.taskId }).catch(undefinedIfNotFound);
    return isExpired(folder.attempt, task && { ...task, updatedAt: Date.parse(task.updated_at) }, keptSince);
  }
}

function undefinedIfNotFound(cause: unknown): undefined {
  if (cause instanceof CallError && cause.code === 'not_found') return undefined;
  throw cause;
}
