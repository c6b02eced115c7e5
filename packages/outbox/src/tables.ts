import { type Connection } from '@whoosh/db';
import { sql } from 'kysely';

/** The services that own entities. Each one is the only writer of its tables. */
export const OUTBOX_SERVICES = ['monitor', 'council', 'composer', 'orchestrator'] as const;
export type OutboxService = (typeof OUTBOX_SERVICES)[number];

/** A transaction, or the pool when one statement is enough. */
export type Executor = Connection;

// The tables of all services have the same columns, so the types of one service fit all.
export const outboxTable = (service: OutboxService) => `${service}_outbox` as 'monitor_outbox';
export const historyTable = (service: OutboxService) => `${service}_history` as 'monitor_history';
export const processedTable = (service: OutboxService) => `${service}_processed` as 'monitor_processed';

export const inboxTable = (service: OutboxService) => `${service}_inbox` as 'monitor_inbox';
export const inboxEntitiesTable = (service: OutboxService) =>
  `${service}_inbox_entities` as 'monitor_inbox_entities';

/**
 * A condition that is always true, and lets the commit of its transaction return before the disk has it. Only for bookkeeping whose loss
 * repeats idempotent work. A later durable commit makes it durable too, so the order is kept.
 */
export const WITHOUT_FLUSH = sql`(select set_config('synchronous_commit', 'off', true)) = 'off'`;
