import { type Bus } from '@whoosh/bus';
import { type EventContract, readEvent } from '@whoosh/contracts';
import { type Connection } from '@whoosh/db';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { sql } from 'kysely';
import { inboxEntitiesTable, inboxTable, type OutboxService } from '../tables.ts';
import { type StoredMessage } from './inbox-store.ts';

/** No newer version came within this time. */
const DEFERRED_MAX_HOURS = 24;
const BATCH_MAX = 500;
/** A running process of another version takes an entity within this time. */
const TAKEN_WITHIN_S = 10;
const PARKED_S = 60;

interface DeferredMessagesOptions {
  readonly db: Connection;
  readonly bus: Bus;
  readonly service: OutboxService;
  readonly version: string;
  readonly contractOf: ((type: string) => EventContract | undefined) | undefined;
  readonly log: Log;
}

/** Messages that this version does not know, and that wait for a process with a newer one. */
export class DeferredMessages {
  readonly #options: DeferredMessagesOptions;
  readonly #messages: ReturnType<typeof sql.table>;
  readonly #entities: ReturnType<typeof sql.table>;

  constructor(options: DeferredMessagesOptions) {
    this.#options = options;
    this.#messages = sql.table(inboxTable(options.service));
    this.#entities = sql.table(inboxEntitiesTable(options.service));
  }

  /** At the start of a process: it may know what the former version did not. */
  async offer(): Promise<void> {
    await sql`
      update ${this.#entities} as e set next_at = now()
      where owner is null and failing_since is null and next_at > now() and exists (
        select from ${this.#messages} as m
        where m.consumer = e.consumer and m.entity = e.entity and done_at is null and deferred_by <> '{}'
          and not deferred_by @> array[${this.#options.version}]::text[]
      )`.execute(this.#options.db);
  }

  /**
   * Sets entities aside that only have deferred messages. Otherwise every worker would look at them first, each time.
   */
  async park(): Promise<void> {
    await sql`
      update ${this.#entities} as e set next_at = now() + make_interval(secs => ${PARKED_S})
      where owner is null and next_at < now() - make_interval(secs => ${TAKEN_WITHIN_S}) and not exists (
        select from ${this.#messages} as m
        where m.consumer = e.consumer and m.entity = e.entity and done_at is null
          and not deferred_by @> array[${this.#options.version}]::text[]
      )`.execute(this.#options.db);
  }

  /** Ends the wait after a day: an unknown value becomes a dead letter, an unknown type is deleted. */
  async expire(): Promise<void> {
    const { db, bus, contractOf, log } = this.#options;
    const { rows } = await sql<StoredMessage & { consumer: string }>`
      select consumer, position, message_id as "messageId", entity, subject, headers, body from ${this.#messages}
      where done_at is null and deferred_by <> '{}' and received_at < now() - make_interval(hours => ${DEFERRED_MAX_HOURS})
      order by position limit ${BATCH_MAX}`.execute(db);
    for (const { consumer, position, messageId, entity, ...message } of rows) {
      const reading = readEvent(message.body, contractOf);
      if (reading.kind !== 'newer') continue;
      const { reason } = reading;
      if (reading.unknown === 'value') {
        await bus.storeDeadLetter({ ...message, consumer, entity, reason, attempts: 0, key: messageId });
      }
      await sql`update ${this.#messages} set done_at = now(), body = null where position = ${position}`.execute(
        db,
      );
      log.warn({ consumer, entity, reason }, 'no newer version took the message, given up after a day');
    }
  }
}
