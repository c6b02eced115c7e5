/**
 * WHOOSH keeps events, histories and logs for days. Until then they grow, and a leak would hide in this growth. So the soak shortens these
 * times, and everything reaches its final size during the warm-up.
 */
import { jetstreamManager } from '@nats-io/jetstream';
import { nanos } from '@nats-io/transport-node';
import { STREAMS, SUBSCRIBERS } from '@whoosh/contracts';
import { connectAs, type RunningWhoosh } from '../../main-workflow/running-whoosh.ts';

/** The settings that keep rows, checkouts and logs for this many seconds. */
export function retentionSettings(seconds: number): Record<string, string> {
  return {
    WHOOSH_DATABASE_KEEP_EVENTS: `${seconds}s`,
    WHOOSH_DATABASE_KEEP_MESSAGES: `${seconds}s`,
    WHOOSH_DATABASE_KEEP_HISTORY: `${seconds}s`,
    WHOOSH_WORK_RETENTION: `${seconds}s`,
    WHOOSH_AGENT_LOG_RETENTION: `${seconds}s`,
  };
}

/** Services must empty these streams themselves. A short age would hide that they fail to. */
const EMPTIED_BY_SERVICES: ReadonlySet<string> = new Set([
  STREAMS.BACKBEAT_CLAIMS.name,
  STREAMS.WHOOSH_INBOX.name,
  STREAMS.WHOOSH_DEAD.name,
]);

/** Lets the streams keep their messages for at most this many seconds. A stream without an age limit gets none, so it still grows. */
export async function shortenStreams({ run }: RunningWhoosh, seconds: number): Promise<void> {
  const connection = await connectAs('setup', run.file());
  try {
    const { streams } = await jetstreamManager(connection, { checkAPI: false });
    const age = nanos(seconds * 1_000);
    for (const name of [...Object.keys(STREAMS), SUBSCRIBERS.copy].filter(
      (stream) => !EMPTIED_BY_SERVICES.has(stream),
    )) {
      const { config } = await streams.info(name);
      await streams.update(name, {
        max_age: Math.min(config.max_age, age),
        duplicate_window: Math.min(config.duplicate_window, age),
      });
    }
  } finally {
    await connection.close();
  }
}
