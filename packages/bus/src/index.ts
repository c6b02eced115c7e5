export { type CallContext, type CallHandler, type EndpointStats } from './call-server.ts';
export { Bus, connectBus } from './bus.ts';
export { type CallOptions } from './caller.ts';
export { type BusOptions } from './connect.ts';
export {
  dropDeadLetter,
  getDeadLetter,
  isReplayable,
  listDeadLetters,
  ORIGINAL_SUBJECT_HEADER,
  replayDeadLetter,
  type DeadLetter,
  type DeadLetterPage,
  type NewDeadLetter,
} from './dead-letters.ts';
export { recordOf as headersOfMessage } from './nats-headers.ts';
export { ServiceStats, type DiscoveryOptions, type HealthReport } from './discovery.ts';
export {
  type PublishResult,
  type PublishOptions,
  type PublishRejection,
  PublishRejected,
} from './publish-to-stream.ts';
export { readConsumer, type ReadConsumerOptions } from './read-consumer.ts';
export { type SharedWakeUps } from './shared-wake-ups.ts';
