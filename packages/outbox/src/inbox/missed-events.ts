/** Finds what a consumer should have received, without NATS: its store can be lost, and a stream discards events at its limits. */
import { type Bus } from '@whoosh/bus';
import { type CloudEvent, type ConsumerDecl, tasks } from '@whoosh/contracts';
import { type DB } from '@whoosh/db';
import { sha256Hex, uuidFromHash } from '@whoosh/stdx';
import { type Kysely, sql } from 'kysely';
import { inboxTable, OUTBOX_SERVICES, type OutboxService, outboxTable } from '../tables.ts';
import { type ReceivedMessage } from './inbox-store.ts';

export type MissedEvent = Omit<ReceivedMessage, 'entity'>;

const BATCH_MAX = 200;
/** `published_at` is the start of a statement, so a row can become visible after rows with a later time. */
const OVERLAP_MS = 60_000;
/** The event of a younger task is probably on its way. */
const OPEN_TASK_AGE_MS = 30_000;

/** The events that the outboxes have published for a consumer, and that its inbox has never stored. */
export class MissedEvents {
  readonly #db: Kysely<DB>;
  readonly #service: OutboxService;
  readonly #consumer: ConsumerDecl;
  /** The inbox has all events that were published before this time. */
  #checkedUntil = new Date(0);

  constructor(db: Kysely<DB>, service: OutboxService, consumer: ConsumerDecl) {
    this.#db = db;
    this.#service = service;
    this.#consumer = consumer;
  }

  /** Passes the oldest ones to `store`, in their order. Returns whether there can be more. */
  async next(store: (events: readonly MissedEvent[]) => Promise<void>): Promise<boolean> {
    const { name, filters } = this.#consumer;
    const subjects = `^(${filters.join('|').replaceAll('.', '\\.').replaceAll('*', '[^.]+').replaceAll('>', '.+')})$`;
    const outboxes = OUTBOX_SERVICES.map((service) => sql`select * from ${sql.table(outboxTable(service))}`);
    const horizon = sql`(select complete_since from inbox_horizons where service = ${this.#service})`;
    // The result always has a row, with the clock of PostgreSQL.
    const { rows: found } = await sql<MissedEvent & { publishedAt: Date | null; now: Date }>`
      select now(), missed.* from (select) as clock left join (
      select seq, id as "messageId", subject, headers, convert_to(body::text, 'UTF8') as body, published_at as "publishedAt"
      from (${sql.join(outboxes, sql` union all `)}) as event
      where published_at >= greatest(${this.#checkedUntil}, ${horizon}) and created_at > ${horizon} and subject ~ ${subjects}
        and not exists (
          select from ${sql.table(inboxTable(this.#service))} where consumer = ${name} and message_id = event.id::text
        )
      order by published_at, seq limit ${BATCH_MAX}
      ) as missed on true order by "publishedAt", seq`.execute(this.#db);
    const rows = found.filter(({ publishedAt }) => publishedAt !== null);
    await store(rows);
    const last = rows[BATCH_MAX - 1];
    this.#checkedUntil = last?.publishedAt ?? new Date((found[0]?.now.getTime() ?? 0) - OVERLAP_MS);
    return last !== undefined;
  }
}

/**
 * One event for each task that nobody has taken up, whatever has become of its real events. Its id depends on the revision, so the inbox
 * handles it once. The handler must do nothing for a task that it knows.
 */
export async function* openTaskEvents(bus: Bus, kind: tasks.TaskView['kind']): AsyncGenerator<MissedEvent[]> {
  let cursor: string | null = null;
  do {
    const request = { status: 'open', kind, limit: 50, ...(cursor !== null && { cursor }) } as const;
    const page: { items: tasks.TaskView[]; next_cursor: string | null } = await bus.call(
      tasks.listTasks,
      request,
    );
    yield page.items
      .filter((task) => Date.now() - Date.parse(task.updated_at) > OPEN_TASK_AGE_MS)
      .map(openTaskEvent);
    cursor = page.next_cursor;
  } while (cursor !== null);
}

function openTaskEvent(task: tasks.TaskView): MissedEvent {
  const { type, subject } = tasks.taskChanged;
  const event: CloudEvent = {
    specversion: '1.0',
    id: uuidFromHash(sha256Hex(`open task ${task.id} ${task.revision}`)),
    source: '/whoosh/monitor',
    type,
    subject: task.id,
    time: task.updated_at,
    datacontenttype: 'application/json',
    dataschema: `${type}.schema.json`,
    hlc: '',
    revision: task.revision,
    data: { ...task, change: { from: 'open', to: 'open', reason: 'the task is still open', by: 'monitor' } },
  };
  const body = Buffer.from(JSON.stringify(event));
  return { messageId: event.id, subject: subject.at({ id: task.id }), headers: {}, body };
}
