/** In the short form, the rows of one process share their started systems, because a start takes longer than a row. */
const started = new Map<string, Promise<AsyncDisposable>>();

/** Starts the system on its first use. Disposing the result leaves it running. */
export async function sharedSystem<System extends AsyncDisposable>(
  name: string,
  start: () => Promise<System>,
): Promise<System> {
  const system = (started.get(name) as Promise<System> | undefined) ?? start();
  started.set(name, system);
  return { ...(await system), [Symbol.asyncDispose]: () => Promise.resolve() };
}

export async function stopSharedSystems(): Promise<void> {
  for (const result of await Promise.allSettled(started.values()))
    if (result.status === 'fulfilled') await result.value[Symbol.asyncDispose]();
  started.clear();
}
