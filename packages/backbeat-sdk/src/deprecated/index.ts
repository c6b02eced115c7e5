/** Exports of the main entry point that only programs written against an earlier release use. */
import { BeatClock, type BeatClockEvent, type BeatClockFrame } from '@whoosh/beat-rules';

export * from './rules.ts';
export {
  type Bar,
  barOf,
  beatAt,
  /** @deprecated Use `BeatClockEvent` of `@whoosh/beat-rules`. */
  type BeatClockEvent as MetronomeEvent,
  /** @deprecated Use `BeatClockFrame` of `@whoosh/beat-rules`. */
  type BeatClockFrame as MetronomeFrame,
  /** @deprecated Use `BeatClockMode` of `@whoosh/beat-rules`. */
  type BeatClockMode as MetronomeMode,
  claimSlot,
  type OwnGrid,
  /** @deprecated Use `ReceivedFrame` of `@whoosh/beat-rules`. */
  type ReceivedFrame as HeardFrame,
} from '@whoosh/beat-rules';
export {
  addSignature,
  checkSignature,
  isOwner,
  KEY_HEADER,
  KeyFileError,
  newPrivateKey,
  PULSE_OWNER,
  readSigner,
  readTrustedKeys,
  ROTATION_OWNER,
  SIGNATURE_HEADER,
  type SignaturePolicy,
  type SignatureVerdict,
  type Signer,
  type TrustedKey,
  trustedKeyLine,
} from '@whoosh/beat-signatures';
export { type LinkOptions } from '../beat-link.ts';
export {
  /** @deprecated Use `{ agentId, signer }`. */
  type AgentIdentity as Speaker,
  /** @deprecated Use `Fleet.publisherOf`, which returns a `ClaimPublisher`. */
  ClaimPublisher as ClaimVoice,
} from '../claim-publisher.ts';
export { BATCH_CLAIMS_MAX } from '../claim-sender.ts';
export { type FrameProblem, type FrameReading, readFrame } from '../frame-reader.ts';

/** @deprecated Use `BeatClock` of `@whoosh/beat-rules`, and its method `receive`. */
export class Metronome<Frame extends BeatClockFrame> extends BeatClock<Frame> {
  hear(frame: Frame, nowMs: number): BeatClockEvent<Frame>[] {
    return this.receive(frame, nowMs);
  }
}
