import { setTimeout as wait } from 'node:timers/promises';
import { type Agent } from '@whoosh/backbeat-sdk';
import { type AgentSession } from '@whoosh/deployed-agent';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { type Activity } from './domain/activity.ts';

/** An agent counts as silent after 15 s. */
const INTERVAL_MS = 5_000;

interface HeartbeatOptions {
  readonly session: AgentSession;
  readonly beats: Pick<Agent, 'currentBeat'>;
  readonly activity: () => Activity;
  readonly log: Log;
}

/**
 * An agent sends StatusClaims with the beat. Until the first live beat, heartbeats over REST show that it works. Later, the SDK continues
 * the beat itself, also without a pulse.
 */
export async function sendHeartbeats(
  { session, beats, activity, log }: HeartbeatOptions,
  signal: AbortSignal,
): Promise<void> {
  for (;;) {
    await wait(INTERVAL_MS, undefined, { signal });
    // NATS also returns the last stored beat of a pulse that has stopped.
    if (beats.currentBeat()?.replayed === false) return;
    const isWorking = activity().state !== 'idle';
    await session.rest
      .setStatus(session.agentId, 'online', isWorking ? 'working' : 'idle')
      .catch((cause: unknown) => log.warn({ err: cause }, 'heartbeat not sent'));
  }
}
