import { type Connection, type DB, transaction } from '@whoosh/db';
import { type FailureClass } from '@whoosh/contracts/failures';
import { sql, type Transaction } from 'kysely';
import { jsonText, storableText } from '../json-text.ts';
import { storedError } from '../stored-error.ts';
import { inboxEntitiesTable, inboxTable, type OutboxService, WITHOUT_FLUSH } from '../tables.ts';
import { LeaseLostError } from './inbox-message.ts';
import { type FailureRecord } from './next-step.ts';

/** A message as the reader got it. */
export interface ReceivedMessage {
  readonly messageId: string;
  readonly entity: string;
  readonly subject: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array;
}

export interface StoredMessage extends ReceivedMessage {
  readonly position: string;
}

/** An entity that this process may handle. */
export interface TakenEntity extends FailureRecord {
  readonly entity: string;
}

export interface Appended {
  /** The entities that this process may handle now, each with all its open messages. */
  readonly claimed: ReadonlyMap<string, StoredMessage[]>;
  /** Whether a message belongs to an entity that this process does not have. */
  readonly hasOthers: boolean;
}

export interface FailingEntity {
  readonly consumer: string;
  readonly entity: string;
  readonly failure: FailureClass;
  readonly error: string;
  readonly attempts: number;
  readonly failing_since: Date;
}

/** A process that renews nothing for this long has lost its entities. */
export const LEASE_MS = 5_000;
/** No entity waits longer, whatever a dependency asks for. */
const WAIT_MAX_MS = 10 * 60_000;
/** One query gets this many messages of an entity. */
const MESSAGES_AT_ONCE = 10;

interface InboxStoreOptions {
  readonly db: Connection;
  readonly service: OutboxService;
  /** Names this process in the column `owner`. */
  readonly owner: string;
  /** Messages that this version has deferred are left to other versions. */
  readonly version: string;
}

/** The SQL of the tables `<service>_inbox` and `<service>_inbox_entities`. */
export class InboxStore {
  readonly #db: Connection;
  readonly #owner: string;
  readonly #version: string;
  readonly #messages: ReturnType<typeof sql.table>;
  readonly #entities: ReturnType<typeof sql.table>;

  constructor({ db, service, owner, version }: InboxStoreOptions) {
    this.#db = db;
    this.#owner = owner;
    this.#version = version;
    this.#messages = sql.table(inboxTable(service));
    this.#entities = sql.table(inboxEntitiesTable(service));
  }

  /**
   * Stores messages in their order. A message that is stored already changes nothing. Takes those of the entities `wanted` that have no
   * older open message.
   */
  async append(
    consumer: string,
    messages: readonly ReceivedMessage[],
    wanted: readonly string[],
  ): Promise<Appended> {
    const column = <T>(pick: (message: ReceivedMessage) => T) => messages.map(pick);
    const ids = column(({ messageId }) => storableText(messageId));
    // The update of an entity always writes its row. So `complete` and `release` notice the new message.
    const { rows } = await sql<{ position: string; id: string; isMine: boolean | null; isNew: boolean }>`
      with stored as (
        insert into ${this.#messages} (consumer, message_id, entity, subject, headers, body)
        select ${consumer}, m.id, m.entity, m.subject, m.headers::jsonb, m.body
        from unnest(
          ${ids}::text[], ${column(({ entity }) => entity)}::text[], ${column(({ subject }) => subject)}::text[],
          ${column(({ headers }) => jsonText(headers))}::text[],
          ${column(({ body }) => Buffer.from(body))}::bytea[]
        ) with ordinality as m (id, entity, subject, headers, body, position)
        order by m.position
        on conflict (consumer, message_id) do nothing returning position, message_id, entity
      ), touched as (
        insert into ${this.#entities} as e (consumer, entity, owner, next_at)
        select ${consumer}, entity, case when is_wanted then ${this.#owner} end,
          case when is_wanted then now() + ${this.#lease} else now() end
        from (select distinct entity, entity = any(${wanted}::text[]) as is_wanted from stored) as open
        order by entity
        on conflict (consumer, entity) do update set next_at = case
          when e.owner is null and e.failing_since is null then least(e.next_at, now()) else e.next_at
        end
        returning entity, owner = ${this.#owner} as is_mine, e.xmax = 0 as is_new
      )
      select position, message_id as id, is_mine as "isMine", is_new as "isNew"
      from stored join touched using (entity) order by position`.execute(this.#db);
    const claimed = rows.flatMap(({ position, id, isMine, isNew }) => {
      const message = messages[ids.indexOf(id)];
      return isMine === true && isNew && message !== undefined
        ? [{ ...message, messageId: id, position }]
        : [];
    });
    return {
      claimed: Map.groupBy(claimed, ({ entity }) => entity),
      hasOthers: rows.some(({ isMine }) => isMine !== true),
    };
  }

  /** The consumers that have an open message. Without any, the other queries of the inbox find nothing. */
  async busyConsumers(): Promise<string[]> {
    const { rows } = await sql<{ consumer: string }>`select distinct consumer from ${this.#entities}`.execute(
      this.#db,
    );
    return rows.map(({ consumer }) => consumer);
  }

  /** Deletes entities whose messages were given up, or that an earlier version has left behind. See `complete` for `xmin`. */
  async deleteEmptyEntities(): Promise<void> {
    await sql`
      delete from ${this.#entities} as e using (
        select consumer, entity, xmin as version from ${this.#entities} as e where owner is null and not exists (
          select from ${this.#messages} as m where m.consumer = e.consumer and m.entity = e.entity and done_at is null
        )
      ) as empty
      where e.consumer = empty.consumer and e.entity = empty.entity and e.xmin = empty.version`.execute(
      this.#db,
    );
  }

  /** Those of the messages that are stored, done or not. */
  async findStored(consumer: string, messageIds: readonly string[]): Promise<Set<string>> {
    const { rows } = await sql<{ id: string }>`
      select message_id as id from ${this.#messages}
      where consumer = ${consumer} and message_id = any(${messageIds.map(storableText)}::text[])`.execute(
      this.#db,
    );
    return new Set(rows.map(({ id }) => id));
  }

  /** Open messages, counted up to `max`. */
  async countOpen(consumer: string, max: number): Promise<number> {
    const { rows } = await sql<{ count: number }>`
      select count(*)::int as count from (
        select from ${this.#messages} where consumer = ${consumer} and done_at is null limit ${max}
      ) as open`.execute(this.#db);
    return rows[0]?.count ?? 0;
  }

  /**
   * Takes entities that are due, at most `max`. Two processes never get the same one. `dueInMs` is the time until the next wait or lease
   * ends.
   */
  async take(consumer: string, max: number): Promise<{ taken: TakenEntity[]; dueInMs: number | null }> {
    const { rows } = await sql<FailureRecord & { entity: string | null; dueInMs: number | null }>`
      with due as materialized (
        select entity from ${this.#entities} as e
        where consumer = ${consumer} and next_at <= now() and exists (
          select from ${this.#messages} as m
          where m.consumer = e.consumer and m.entity = e.entity and done_at is null and ${this.#isForThisVersion}
        )
        order by next_at limit ${max} for update skip locked
      ), taken as (
        update ${this.#entities} as e set owner = ${this.#owner}, next_at = now() + ${this.#lease}
        where consumer = ${consumer} and entity = any(array(select entity from due))
        returning e.entity, e.failure, e.attempts, e.failing_since as "failingSince"
      ), later as (
        select extract(epoch from min(next_at) - now())::float8 * 1000 as "dueInMs" from ${this.#entities}
        where consumer = ${consumer} and next_at > now()
      )
      select * from later left join taken on true where ${WITHOUT_FLUSH}`.execute(this.#db);
    const taken = rows.flatMap(({ entity, failure, attempts, failingSince }) =>
      entity === null ? [] : [{ entity, failure, attempts, failingSince }],
    );
    return { taken, dueInMs: rows[0]?.dueInMs ?? null };
  }

  /**
   * Keeps entities for another {@link LEASE_MS}. Only those that a worker handles: an entity that was not given back, because the database
   * failed, must become free.
   */
  async renewLeases(consumer: string, entities: readonly string[]): Promise<void> {
    await sql`
      update ${this.#entities} as e set next_at = now() + ${this.#lease}
      from (
        select entity from ${this.#entities}
        where consumer = ${consumer} and entity = any(${entities}::text[]) and owner = ${this.#owner}
        for no key update skip locked
      ) as mine
      where e.consumer = ${consumer} and e.entity = mine.entity and ${WITHOUT_FLUSH}`.execute(this.#db);
  }

  /**
   * Shortens waits that are longer than any wait can be, because the clock of PostgreSQL was set back. Leaves time for another process
   * to renew its lease.
   */
  async shortenWaits(): Promise<void> {
    await sql`
      update ${this.#entities} as e set next_at = now() + ${this.#lease}
      from (
        select consumer, entity from ${this.#entities}
        where next_at > now() + make_interval(secs => ${WAIT_MAX_MS / 1_000}) for no key update skip locked
      ) as late
      where e.consumer = late.consumer and e.entity = late.entity`.execute(this.#db);
  }

  /** The oldest messages of an entity that are not done and that this version knows, in their order. */
  async next(consumer: string, entity: string): Promise<StoredMessage[]> {
    const { rows } = await sql<StoredMessage>`
      select position, message_id as "messageId", entity, subject, headers, body from ${this.#messages}
      where consumer = ${consumer} and entity = ${entity} and done_at is null and ${this.#isForThisVersion}
      order by position limit ${MESSAGES_AT_ONCE}`.execute(this.#db);
    return rows;
  }

  /**
   * Marks a message as done, in the transaction of its effect or by itself. The next message of the entity begins without failures.
   * Returns true when there is none, and the entity is given back.
   */
  async complete(
    consumer: string,
    { entity, position }: StoredMessage,
    trx?: Transaction<DB>,
  ): Promise<boolean> {
    const isEntity = sql`consumer = ${consumer} and entity = ${entity}`;
    const isMine = sql`${isEntity} and owner = ${this.#owner} and exists (select from done)`;
    // The statement cannot see a message that is committed while it runs. But that commit changes `xmin` of the entity's row.
    const { rows } = await sql<{ isReleased: boolean; isKept: boolean }>`
      with done as (
        update ${this.#messages} set done_at = now(), body = null
        where position = ${position} and done_at is null returning position
      ), released as (
        delete from ${this.#entities}
        where ${isMine} and xmin = (select xmin from ${this.#entities} where ${isEntity}) and not exists (
          select from ${this.#messages} where ${isEntity} and done_at is null and position <> ${position}
        ) returning entity
      ), kept as (
        update ${this.#entities} set failure = null, attempts = 0, error = null, failing_since = null
        where ${isMine} and not exists (select from released) returning entity
      )
      select exists (select from released) as "isReleased", exists (select from kept) as "isKept"
      where ${trx === undefined ? WITHOUT_FLUSH : sql`true`}`.execute(trx ?? this.#db);
    const { isReleased = false, isKept = false } = rows[0] ?? {};
    if (!isReleased && !isKept) throw new LeaseLostError(consumer, entity);
    return isReleased;
  }

  /** Gives an entity back. Another process may take it at once when messages are left. */
  async release(consumer: string, entity: string): Promise<void> {
    await transaction(this.#db, async (trx) => {
      // Lock the entity before looking for further messages: a message that was committed in between is seen.
      const { rows } = await sql`
        update ${this.#entities} set owner = null, next_at = now()
        where consumer = ${consumer} and entity = ${entity} and owner = ${this.#owner} returning entity`.execute(
        trx,
      );
      if (rows.length === 0) return;
      await sql`
        delete from ${this.#entities} where consumer = ${consumer} and entity = ${entity} and not exists (
          select from ${this.#messages} where consumer = ${consumer} and entity = ${entity} and done_at is null
        )`.execute(trx);
    });
  }

  /** Gives an entity back that may be taken again after `delayMs`, and stores why its message failed. */
  async postpone(
    consumer: string,
    entity: string,
    { delayMs, ...failed }: { delayMs: number; failure?: FailureClass; attempts?: number; error?: string },
  ): Promise<void> {
    const { failure = null, attempts = null, error = null } = failed;
    await sql`
      update ${this.#entities} set
        owner = null, next_at = now() + make_interval(secs => ${Math.min(delayMs, WAIT_MAX_MS) / 1_000}),
        failure = coalesce(${failure}::text, failure), attempts = coalesce(${attempts}::int, attempts),
        error = coalesce(${error === null ? null : storedError(error)}::text, error),
        failing_since = case when ${failure}::text is null then failing_since else coalesce(failing_since, now()) end
      where consumer = ${consumer} and entity = ${entity} and owner = ${this.#owner}`.execute(this.#db);
  }

  /** Leaves a message to a process with another version. */
  async defer(message: StoredMessage): Promise<void> {
    await sql`
      update ${this.#messages} set deferred_by = array_append(deferred_by, ${this.#version})
      where position = ${message.position} and ${this.#isForThisVersion}`.execute(this.#db);
  }

  /** Entities whose present message fails, the oldest failure first. */
  async failing(max: number): Promise<FailingEntity[]> {
    const { rows } = await sql<FailingEntity>`
      select consumer, entity, failure, error, attempts, failing_since from ${this.#entities}
      where failing_since is not null order by failing_since limit ${max}`.execute(this.#db);
    return rows;
  }

  async countFailing(): Promise<number> {
    const { rows } = await sql<{ count: number }>`
      select count(*)::int as count from ${this.#entities} where failing_since is not null`.execute(this.#db);
    return rows[0]?.count ?? 0;
  }

  async countDeferred(): Promise<number> {
    const { rows } = await sql<{ count: number }>`
      select count(*)::int as count from ${this.#messages} where done_at is null and deferred_by <> '{}'`.execute(
      this.#db,
    );
    return rows[0]?.count ?? 0;
  }

  get #isForThisVersion() {
    return sql`not deferred_by @> array[${this.#version}]::text[]`;
  }

  get #lease() {
    return sql`make_interval(secs => ${sql.lit(LEASE_MS / 1_000)})`;
  }
}
