/** The deprecated entry point `/claim-signatures`. New programs import `@whoosh/beat-signatures/claims`. */
export * from '@whoosh/beat-signatures/claims';
export {
  /** @deprecated Use `MessageSender`. */
  type MessageSender as Said,
  /** @deprecated Use `SignatureQueue`. */
  SignatureQueue as SignatureLane,
  /** @deprecated Use `SignatureQueueOptions`. */
  type SignatureQueueOptions as SignatureLaneOptions,
} from '@whoosh/beat-signatures/claims';
