/**
 * Returns the garbage of a start to the system. V8 keeps a heap of twice the needed size while a process allocates a little all the time.
 * It blocks the thread for about 100 ms.
 */
export async function releaseMemory(): Promise<void> {
  if (!process.features.inspector) return;
  const { Session } = await import('node:inspector/promises');
  // A session inside the process opens no port.
  const session = new Session();
  session.connect();
  try {
    await session.post('HeapProfiler.collectGarbage');
  } finally {
    session.disconnect();
  }
}
