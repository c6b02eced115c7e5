import { type BeatListener } from '@whoosh/backbeat-sdk';
import { beatMsOf } from '@whoosh/beat-rules';
import { type SignatureSettings } from '@whoosh/beat-signatures/claims';
import { type Bus } from '@whoosh/bus';
import { claimedWork } from '@whoosh/contracts';
import { supervise } from '@whoosh/lifecycle';
import { type Registry } from '@whoosh/lifecycle/telemetry';
import { TimeGaps } from '../time/time-gaps.ts';
import { ClaimSubscriber } from './claim-subscriber.ts';
import { ClaimVerifier } from './claim-verifier.ts';
import { PresenceMetrics } from './metrics.ts';
import { readMissedClaims } from './missed-claims.ts';
import { Presence, type PresenceOptions } from './presence.ts';

export interface StartPresenceOptions extends Omit<
  PresenceOptions,
  'timeGaps' | 'metrics' | 'isConnected' | 'missedClaims'
> {
  readonly bus: Bus;
  readonly cluster: string;
  readonly beat: BeatListener | undefined;
  readonly self: { readonly agentId: string } | undefined;
  readonly signatures: SignatureSettings | undefined;
  readonly clockOffsetMs: () => number;
  readonly registry: Registry;
}

/** Follows the StatusClaims of agents, and marks silent agents as stale or offline. */
export function startPresence(options: StartPresenceOptions, resources: AsyncDisposableStack): Presence {
  const { bus, cluster, beat, signatures, log } = options;
  const metrics = new PresenceMetrics(options.registry);
  const verifier = signatures && resources.use(new ClaimVerifier({ signatures, cluster, metrics, log }));
  const timeGaps = new TimeGaps(options.clockOffsetMs);
  resources.use(supervise('time gaps', (signal) => timeGaps.run(signal), { log }));
  const presence = new Presence({
    ...options,
    metrics,
    timeGaps,
    isConnected: () => bus.isConnected(),
    missedClaims: (agentId, since) => readMissedClaims({ bus, cluster, agentId, since, verifier }),
  });
  resources.use(supervise('presence', (signal) => presence.run(signal), { log }));
  // The claims of the last seconds are only in memory, and the database is still open at this point.
  resources.defer(() =>
    presence.saveLastSeen().catch((cause: unknown) => log.warn({ err: cause }, 'last claims not saved')),
  );
  resources.use(
    new ClaimSubscriber({ ...options, metrics, verifier, presence, currentBeat: () => currentBeat(beat) }),
  );
  bus.serve(claimedWork.listSharedFiles, ({ agent_id: agentId, others }) =>
    Promise.resolve({ items: presence.sharedFiles(agentId, others) }),
  );
  return presence;
}

/** Undefined before the first live beat: the stored one can be minutes old, and agents have counted on since. */
function currentBeat(beat: BeatListener | undefined): { index: number; beatMs: number } | undefined {
  const now = beat?.currentBeat();
  return now && !now.replayed ? { index: now.index, beatMs: beatMsOf(now.tempoBpm) } : undefined;
}
