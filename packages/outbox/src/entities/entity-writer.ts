import { type Connection, transaction } from '@whoosh/db';
import {
  idempotent,
  type IdempotentCall,
  type InboxMessage,
  type OutboxService,
  type OutboxWriter,
} from '../index.ts';
import { UnitOfWork } from './unit-of-work.ts';

export interface EntityWriterOptions {
  readonly service: OutboxService;
  readonly db: Connection;
  readonly outbox: OutboxWriter;
  /** Called after each commit that has stored an event. */
  readonly onCommit: () => void;
}

/** What makes the effect of a transaction happen once. */
export interface Once {
  /** Marked as done in the same transaction. */
  readonly message?: InboxMessage | undefined;
  /** Its reply is stored in the same transaction. A repeated call gets that reply, and `work` does not run. */
  readonly call?: IdempotentCall | undefined;
}

/** The one way to change entities. */
export class EntityWriter {
  readonly #options: EntityWriterOptions;

  constructor(options: EntityWriterOptions) {
    this.#options = options;
  }

  /**
   * Runs `work` in one transaction and commits it. `work` only uses the database: calls and requests come before. PostgreSQL may
   * abort a transaction that competes with others; then `work` runs again, up to five times.
   */
  async transaction<T>(work: (unit: UnitOfWork) => Promise<T>, { message, call }: Once = {}): Promise<T> {
    const { db, outbox, service, onCommit } = this.#options;
    let actions: readonly (() => void)[] = [];
    let hasEvents = false;
    const result = await transaction(db, async (trx) => {
      const unit = new UnitOfWork(trx);
      const done = call ? await idempotent(trx, service, call, () => work(unit)) : await work(unit);
      await outbox.recordChanges(trx, unit.changes);
      await message?.lease.complete(trx);
      hasEvents = outbox.hasEvents(trx);
      ({ actions } = unit);
      return done;
    });
    message?.lease.committed();
    if (hasEvents) onCommit();
    for (const action of actions) action();
    return result;
  }
}
