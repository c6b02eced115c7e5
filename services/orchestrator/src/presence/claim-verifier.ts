import {
  askSignature,
  BATCH_SIGNATURES_MAX,
  type HeaderSource,
  SignatureQueue,
  type SignatureQuestion,
  type SignatureSettings,
  type ToVerify,
  type Trust,
  VerifierPool,
} from '@whoosh/beat-signatures/claims';
import { type Instant } from '@whoosh/stdx';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { type ReceivedClaim } from '../agents/domain/received-claim.ts';
import { type PresenceMetrics } from './metrics.ts';

/** One thread verifies about 10,000 claims a second. 10,000 agents send at most half as many that are worth verifying. */
const THREADS = 1;

/** A claim with everything that the check of its signature needs. */
export interface ClaimMessage {
  readonly agentId: string;
  readonly claim: ReceivedClaim;
  /** When it was received or stored, not the time of its beat: keys expire by this. */
  readonly receivedAt: Instant;
  /** The signed bytes. */
  readonly payload: Uint8Array;
  readonly headers: HeaderSource | undefined;
}

export interface ClaimVerifierOptions {
  readonly signatures: SignatureSettings;
  readonly cluster: string;
  readonly metrics: Pick<PresenceMetrics, 'claimsRejected'>;
  readonly log: Pick<Log, 'warn' | 'error'>;
}

export interface VerificationQueueOptions {
  /** Claims that would change nothing are dropped without a verification. */
  readonly isWorthVerifying: (agentId: string, claim: ReceivedClaim) => boolean;
  /** Called for each accepted claim, in the order of {@link VerificationQueue.add}. */
  readonly onAccepted: (agentId: string, claim: ReceivedClaim) => void;
}

export interface VerificationQueue extends Disposable {
  add(message: ClaimMessage): void;
}

/** Accepts the claims that reverb accepts, by the same rule and keys. Verifies signatures in a separate thread. */
export class ClaimVerifier implements AsyncDisposable {
  readonly #options: ClaimVerifierOptions;
  readonly #trust: Trust;
  readonly #pool: VerifierPool;

  constructor(options: ClaimVerifierOptions) {
    this.#options = options;
    this.#trust = { clusterId: options.cluster, publicKeys: options.signatures.keys.publicKeys };
    this.#pool = new VerifierPool(this.#trust, THREADS);
  }

  /** Opens a queue for live claims. A full queue drops claims, because each agent sends another in the next beat. */
  openQueue({ isWorthVerifying, onAccepted }: VerificationQueueOptions): VerificationQueue {
    const { log, metrics } = this.#options;
    const open = (): SignatureQueue<ClaimMessage> =>
      new SignatureQueue({
        pool: this.#pool,
        trust: this.#trust,
        log,
        deliver: ({ agentId, claim }, isGenuine) => {
          if (isGenuine) onAccepted(agentId, claim);
          else metrics.claimsRejected.inc({ reason: 'signature' });
        },
        onFailure: (cause) => {
          log.error({ err: cause }, 'claims lost, the verifier thread ended');
          queue = open();
        },
      });
    let queue = open();
    return {
      add: (message) => {
        const question = this.#question(message);
        if (question === 'rejected') return;
        const { agentId, claim, payload } = message;
        if (question !== undefined && !isWorthVerifying(agentId, claim)) return;
        if (queue.hasRoomFor(payload.byteLength)) queue.put(message, payload, question);
        else metrics.claimsRejected.inc({ reason: 'overrun' });
      },
      [Symbol.dispose]: () => queue.close(),
    };
  }

  /**
   * Returns the accepted claims in their order. Sends one batch at a time, so that live claims are verified in between.
   *
   * @throws when the thread ends; the next call starts another
   */
  async filterGenuine(message: readonly ClaimMessage[]): Promise<ReceivedClaim[]> {
    const asked = message.flatMap((one) => {
      const question = this.#question(one);
      return question === 'rejected' ? [] : [{ claim: one.claim, payload: one.payload, question }];
    });
    const accepted: ReceivedClaim[] = [];
    for (let from = 0; from < asked.length; from += BATCH_SIGNATURES_MAX) {
      const batch = asked.slice(from, from + BATCH_SIGNATURES_MAX);
      const verdicts = await this.#verify(batch);
      for (const { claim, question } of batch) {
        if (question === undefined || verdicts.next().value === 1) accepted.push(claim);
        else this.#options.metrics.claimsRejected.inc({ reason: 'signature' });
      }
    }
    return accepted;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#pool[Symbol.asyncDispose]();
  }

  /** What the thread must verify. Undefined when there is nothing to verify. */
  #question({ agentId, receivedAt, headers }: ClaimMessage): SignatureQuestion | 'rejected' | undefined {
    const { signatures, metrics } = this.#options;
    const asked = askSignature(signatures, { owner: agentId, atMs: receivedAt }, headers);
    if (asked === 'none') return undefined;
    if (typeof asked !== 'string') return asked;
    metrics.claimsRejected.inc({ reason: asked });
    return 'rejected';
  }

  async #verify(
    batch: readonly { payload: Uint8Array; question: SignatureQuestion | undefined }[],
  ): Promise<ArrayIterator<number>> {
    const questions = batch.flatMap(({ payload, question }): ToVerify[] =>
      question === undefined ? [] : [{ ...question, payload }],
    );
    return questions.length === 0 ? [].values() : (await this.#pool.verify(questions)).values();
  }
}
