import { setTimeout as wait } from 'node:timers/promises';
import { RestError } from '@whoosh/deployed-agent';
import { type Backoff, backoffMs } from '@whoosh/stdx';
import { type Log } from '@whoosh/lifecycle/telemetry';

const RETRY: Backoff = { baseMs: 250, maxMs: 10_000 };

/** Repeats a request while the gateway, or a service behind it, is unavailable. */
export async function withRetry<Reply>(
  request: () => Promise<Reply>,
  signal: AbortSignal,
  log: Log,
  attemptsMax = Number.POSITIVE_INFINITY,
): Promise<Reply> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await request();
    } catch (cause) {
      if (!(cause instanceof RestError) || !cause.isRetryable || attempt >= attemptsMax) throw cause;
      const waitMs = cause.retryAfterMs ?? backoffMs(RETRY, attempt, Math.random());
      log.info({ err: cause, attempt, wait_ms: waitMs }, 'request failed, trying again');
      await wait(waitMs, undefined, { signal });
    }
  }
}
