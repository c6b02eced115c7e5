import { type ProposeRefusal, type ProposeResult } from '../raft.ts';
import { type ProposalFailure } from './pending-proposals.ts';

/** Proposals per append. */
const BATCH_MAX = 1_024;

/** Problems of a single proposal. The others of the batch may still be accepted. */
const OF_ONE: ReadonlySet<ProposeRefusal> = new Set(['empty', 'too_large', 'overloaded']);

/** The position of the proposal in the log, or why it was rejected. */
export type Placed =
  | Extract<ProposeResult, { ok: true }>
  | { readonly ok: false; readonly reason: ProposalFailure };

interface QueuedProposal {
  readonly data: Uint8Array;
  readonly settle: (placed: Placed) => void;
}

/** Collects proposals while the disk is busy, and adds them to the log in one append. */
export class ProposalQueue {
  readonly #waiting: QueuedProposal[] = [];

  add(data: Uint8Array, settle: (placed: Placed) => void): void {
    this.#waiting.push({ data, settle });
  }

  /** Appends the waiting proposals. Each caller gets its own position. */
  flush(proposeAll: (data: readonly Uint8Array[]) => ProposeResult): void {
    if (this.#waiting.length === 0) return;
    const batch = this.#waiting.splice(0, BATCH_MAX);
    const result = proposeAll(batch.map(({ data }) => data));
    for (const [at, { data, settle }] of batch.entries()) {
      if (result.ok) settle({ ...result, index: result.index + at });
      else settle(batch.length > 1 && OF_ONE.has(result.reason) ? proposeAll([data]) : result);
    }
  }

  drop(reason: ProposalFailure): void {
    for (const { settle } of this.#waiting.splice(0)) settle({ ok: false, reason });
  }
}
