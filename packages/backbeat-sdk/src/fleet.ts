import { ClaimPublisher, type EmitOptions } from './claim-publisher.ts';
import { type BeatLink, type LinkListener } from './beat-link.ts';
import { type StoredClaim } from './claim-sender.ts';
import { type ClaimInput } from './domain/claim-body.ts';
import { BeatListener } from './listener.ts';
import { type Signer } from '@whoosh/beat-signatures';

/**
 * Many agents that share one link: one callback per beat for all of them, and one publisher for each agent.
 * Claims that are due together are stored as one atomic batch of at most 256.
 */
export class Fleet extends BeatListener {
  /** Signs the claims of all agents. Undefined: they are not signed. */
  readonly signer: Signer | undefined;
  readonly #publishers = new Map<string, ClaimPublisher>();

  constructor(link: BeatLink, { signer }: { signer?: Signer | undefined }, release: () => Promise<void>) {
    super(link, release);
    this.signer = signer;
  }

  /** See {@link ClaimPublisher.emit}. The agent needs no registration. */
  emitStatusClaim(agentId: string, input: ClaimInput, options?: EmitOptions): Promise<StoredClaim> {
    return this.publisherOf(agentId).emit(input, options);
  }

  /** The publisher of one agent. It is kept until {@link forget}. */
  publisherOf(agentId: string): ClaimPublisher {
    const known = this.#publishers.get(agentId);
    if (known !== undefined) return known;
    const publisher = new ClaimPublisher(this.link, { agentId, signer: this.signer });
    this.#publishers.set(agentId, publisher);
    return publisher;
  }

  /** @deprecated Use {@link publisherOf}. */
  voice(agentId: string): ClaimPublisher {
    return this.publisherOf(agentId);
  }

  forget(agentId: string): void {
    this.#publishers.delete(agentId);
  }

  /** Adds a listener that is called synchronously, without a callback queue. It must return quickly. */
  tap(listener: LinkListener): () => void {
    return this.link.add(listener);
  }
}
