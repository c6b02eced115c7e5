/** In the short form, the rows of one process share their started systems, because a start takes longer than a row. */
import { type RunningWhoosh } from '../../main-workflow/running-whoosh.ts';

const started = new Map<string, Promise<RunningWhoosh>>();

/** Starts the system on its first use. Disposing the result leaves it running. */
export async function sharedSystem(
  name: string,
  start: () => Promise<RunningWhoosh>,
): Promise<RunningWhoosh> {
  const system = started.get(name) ?? start();
  started.set(name, system);
  return { ...(await system), [Symbol.asyncDispose]: () => Promise.resolve() };
}

export async function stopSharedSystems(): Promise<void> {
  for (const result of await Promise.allSettled(started.values()))
    if (result.status === 'fulfilled') await result.value[Symbol.asyncDispose]();
  started.clear();
}
