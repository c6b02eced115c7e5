/** For programs that receive the claims of many agents: verifies signatures in worker threads. */
export { KeyRing, type RingKey, VOUCHERS_MAX } from './key-ring.ts';
export { SignatureQueue, type SignatureQueueOptions } from './signature-queue.ts';
export {
  askSignature,
  claimSignatures,
  type HeaderSource,
  type MessageSender,
  SIGNATURE_BYTES,
  type SignatureAsked,
  type SignatureQuestion,
  type SignatureSettings,
} from './signature-rule.ts';
export { VerifierPool } from './verifier-pool.ts';
export { BATCH_SIGNATURES_MAX, type ToVerify, type Trust } from './verify-batch.ts';
