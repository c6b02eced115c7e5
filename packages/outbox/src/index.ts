export { Inbox, type InboxConsumeOptions, type InboxHealth, type InboxOptions } from './inbox/inbox.ts';
export {
  inboxEvent,
  LeaseLostError,
  type InboxHandler,
  type InboxMessage,
  type MessageLease,
} from './inbox/inbox-message.ts';
export { type EntityOf } from './inbox/inbox-reader.ts';
export { type Probe, type Probes } from './inbox/probe.ts';
export { idempotent, idempotentCall, type IdempotentCall, storeReplies } from './idempotent.ts';
export { OutboxWriter, type PlainEvent, type OutboxWriterOptions } from './outbox-writer.ts';
export { type EntityChange } from './entity-change.ts';
export { type RecordedChange } from './entity-change.ts';
export { inTraceOf, traceOf } from './entity-traces.ts';
export { jsonText } from './json-text.ts';
export { storedError } from './stored-error.ts';
export { type HistoryRange, type HistoryRow, readHistory } from './history.ts';
export { OutboxRelay, type OutboxRelayOptions } from './outbox-relay.ts';
export {
  deleteOldRows,
  RETENTION_DEFAULT,
  type OldRows,
  cleanPauseMs,
  type Retention,
} from './table-cleaner.ts';
export { type Executor, type OutboxService } from './tables.ts';
