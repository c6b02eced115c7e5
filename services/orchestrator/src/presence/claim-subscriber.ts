import { type Msg } from '@nats-io/nats-core';
import { type Bus } from '@whoosh/bus';
import { backbeat } from '@whoosh/contracts';
import { type Clock } from '@whoosh/stdx';
import { claimTime, type CurrentBeat, isCurrent } from './domain/claim-age.ts';
import { type Presence } from './presence.ts';
import { type PresenceMetrics } from './metrics.ts';
import { type ClaimVerifier, type VerificationQueue } from './claim-verifier.ts';
import { readStatusClaim, receivedClaim } from './status-claim.ts';

export interface ClaimSubscriberOptions {
  readonly bus: Pick<Bus, 'connection'>;
  readonly cluster: string;
  /** WHOOSH as an agent. It is in no table. */
  readonly self?: { readonly agentId: string } | undefined;
  readonly clock: Clock;
  readonly metrics: PresenceMetrics;
  /** Undefined without a beat: then the beat of a claim is not checked. */
  readonly currentBeat: () => CurrentBeat | undefined;
  /** Undefined: claims are accepted without checking signatures. */
  readonly verifier?: ClaimVerifier | undefined;
  readonly presence: Pick<Presence, 'isWorthVerifying' | 'receiveClaim'>;
}

/**
 * Receives every StatusClaim of the cluster. Each replica receives all claims, so an agent stays online when one replica hangs. Claims
 * that were sent while no replica ran are read from the stream (`missed-claims.ts`).
 */
export class ClaimSubscriber implements Disposable {
  readonly #options: ClaimSubscriberOptions;
  readonly #queue: VerificationQueue | undefined;
  readonly #subscription: ReturnType<Bus['connection']['subscribe']>;

  constructor(options: ClaimSubscriberOptions) {
    const { presence, verifier, cluster, bus } = options;
    this.#options = options;
    this.#queue = verifier?.openQueue({
      isWorthVerifying: (agentId, claim) => presence.isWorthVerifying(agentId, claim),
      onAccepted: (agentId, claim) => presence.receiveClaim(agentId, claim),
    });
    // The wildcard of the contract also covers other clusters.
    const subject = backbeat.claims.subject.at({ cluster, agent: 'any' }).replace(/any$/, '*');
    this.#subscription = bus.connection.subscribe(subject, {
      callback: (failure, message) => {
        if (failure === null) this.#receive(message);
      },
    });
  }

  [Symbol.dispose](): void {
    this.#subscription.unsubscribe();
    this.#queue?.[Symbol.dispose]();
  }

  /** A message parses its headers when they are first read. That is a sixth of the cost of a claim, and only signatures need them. */
  #receive(message: Msg): void {
    const { subject, data: payload } = message;
    const { clock, metrics, presence, currentBeat } = this.#options;
    const claim = readStatusClaim(payload);
    const beat = currentBeat();
    if (claim === undefined || (beat !== undefined && !isCurrent(claim.beat_index, beat))) {
      metrics.claims.inc({ verdict: 'invalid' });
      return;
    }
    const { agent_id: agentId } = claim;
    if (backbeat.claims.subject.match(subject)?.agent !== agentId) {
      metrics.claims.inc({ verdict: 'foreign' });
      return;
    }
    metrics.claims.inc({ verdict: 'valid' });
    if (agentId === this.#options.self?.agentId) return;
    const now = clock.now();
    const received = receivedClaim(claim, beat === undefined ? now : claimTime(claim.beat_index, beat, now));
    if (this.#queue === undefined) presence.receiveClaim(agentId, received);
    else this.#queue.add({ agentId, claim: received, receivedAt: now, payload, headers: message.headers });
  }
}
