import { setTimeout as delay } from 'node:timers/promises';
import { STEP_MS_MAX } from '@whoosh/servers/limits';
import { RestFailure } from './rest.ts';

const PAUSE_MS = 1_000;

/** Whether the gateway or a service runs, and is too busy to answer. */
export function isBusy(cause: unknown): boolean {
  if (cause instanceof RestFailure) return cause.status === 429 || cause.status === 504;
  return cause instanceof Error && cause.name === 'TimeoutError';
}

/** This also covers a service that has lost a connection, and a gateway that restarts. */
export function isAway(cause: unknown): boolean {
  return !(cause instanceof RestFailure) || cause.status === 503 || isBusy(cause);
}

/** The request must have no second effect. */
export async function repeatWhile<Reply>(
  isTransient: (cause: unknown) => boolean,
  request: () => Promise<Reply>,
  signal?: AbortSignal,
): Promise<Reply> {
  for (const endMs = performance.now() + STEP_MS_MAX; ; await delay(PAUSE_MS)) {
    try {
      return await request();
    } catch (cause) {
      if (!isTransient(cause) || signal?.aborted || performance.now() > endMs) throw cause;
    }
  }
}
