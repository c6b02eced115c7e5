import {
  CHANGE_REASON_CHARACTERS_MAX,
  type CloudEvent,
  EVENT_BYTES_MAX,
  type EventContract,
} from '@whoosh/contracts';
import { type Clock, sha256Hex, uuidFromHash } from '@whoosh/stdx';
import { messageTrace, withRemoteTrace } from '@whoosh/lifecycle/telemetry';
import { encodeFull, type Hlc } from 'hlc-ts';
import { sql } from 'kysely';
import * as z from 'zod';
import { type EntityChange, type RecordedChange } from './entity-change.ts';
import { EntityTraces, type KnownTraces } from './entity-traces.ts';
import { jsonText, storableText } from './json-text.ts';
import { type Executor, historyTable, type OutboxService, outboxTable } from './tables.ts';

export interface OutboxWriterOptions {
  readonly service: OutboxService;
  readonly clock: Clock;
  readonly hlc: Hlc;
  /** Creates the ids of events: UUIDs in the order of their creation. */
  readonly newId: () => string;
}

export interface PlainEvent<Data> {
  /** What the event is about: the last token of its subject. */
  readonly id: string;
  readonly data: Data;
  readonly causationId?: string | undefined;
  /** The id of the event is made from this key, so a repeated event is stored once. */
  readonly dedupeKey?: string | undefined;
}

const CONTENT_TYPE = 'application/cloudevents+json';
const DATA_TYPE = 'application/json';
const EVENTS_STREAM = 'WHOOSH_EVENTS';

/**
 * Writes the history row and the outbox row in the caller's transaction. The database stores both or neither. The relay publishes the
 * event later.
 */
export class OutboxWriter {
  readonly #options: OutboxWriterOptions;
  readonly #traces: EntityTraces;
  readonly #withEvents = new WeakSet<Executor>();

  constructor(options: OutboxWriterOptions) {
    this.#options = options;
    this.#traces = new EntityTraces(options.service);
  }

  /** Whether this transaction has stored an event. Then wake the relay after the commit. */
  hasEvents(trx: Executor): boolean {
    return this.#withEvents.has(trx);
  }

  /** Stores one change of an entity. Returns the id of the event. Throws when the view breaks the contract of the event. */
  async recordChange<Data>(
    trx: Executor,
    event: EventContract<Data>,
    change: EntityChange<Omit<NoInfer<Data>, 'change'>>,
  ): Promise<string> {
    const [id = ''] = await this.recordChanges(trx, [{ event, change }]);
    return id;
  }

  /** As {@link recordChange} for many changes, with one statement. Returns the ids of the events. */
  async recordChanges(trx: Executor, changes: readonly RecordedChange[]): Promise<string[]> {
    if (changes.length === 0) return [];
    const traces = await this.#traces.read(trx, changes);
    const rows = changes.map((change) => this.#rowOfChange(change, traces));
    await this.#append(trx, rows);
    return rows.map(({ id }) => id);
  }

  /** Stores an event without an entity, such as a push to a repository. The same `dedupeKey` is stored once. */
  async recordEvent<Data>(
    trx: Executor,
    event: EventContract<Data>,
    plain: PlainEvent<NoInfer<Data>>,
  ): Promise<string> {
    const { dedupeKey, causationId } = plain;
    const id =
      dedupeKey === undefined
        ? this.#options.newId()
        : uuidFromHash(sha256Hex(`${event.type}\n${dedupeKey}`));
    const data = checked(event, plain.data);
    const { traceparent } = eventTrace(event, id);
    const parts = { id, subject: plain.id, revision: 0, data, causationId, traceparent };
    const envelope = this.#envelope(event, parts);
    await this.#append(trx, [rowOf(event.subject.at({ id: plain.id }), envelope)]);
    return id;
  }

  #rowOfChange(recorded: RecordedChange, traces: KnownTraces): Row {
    const { event } = recorded;
    const { entityId, revision, causationId, input } = recorded.change;
    const reason = storableText(recorded.change.change.reason, CHANGE_REASON_CHARACTERS_MAX);
    const change = { ...recorded.change.change, reason };
    const data = checked(event, { ...recorded.change.data, change });
    const id = this.#options.newId();
    const { traceparent } = withRemoteTrace(recorded.change.traceparent, () =>
      eventTrace(event, id, traces.of(recorded)),
    );
    const parts = { id, subject: entityId, revision, data, causationId, traceparent };
    const envelope = this.#envelope(event, parts);
    const history = {
      life: event.noun,
      revision,
      at: envelope.time,
      hlc: envelope.hlc,
      by: change.by,
      reason: change.reason,
      from_state: change.from,
      to_state: change.to,
      input,
      traceparent: traces.continued(recorded, traceparent) ?? null,
    };
    return rowOf(event.subject.at({ id: entityId }), envelope, history);
  }

  #envelope<Data>(
    event: EventContract<Data>,
    parts: {
      id: string;
      subject: string;
      revision: number;
      data: Data;
      causationId: string | undefined;
      traceparent: string | undefined;
    },
  ): CloudEvent<Data> {
    const { service, clock, hlc } = this.#options;
    const { causationId, traceparent, ...rest } = parts;
    return {
      specversion: '1.0',
      source: `/whoosh/${service}`,
      type: event.type,
      time: new Date(clock.now()).toISOString(),
      datacontenttype: DATA_TYPE,
      dataschema: `${event.type}.schema.json`,
      hlc: encodeFull(hlc.now()),
      ...rest,
      ...(traceparent !== undefined && { traceparent }),
      ...(causationId !== undefined && { causationid: causationId }),
    };
  }

  /** The rows are one JSON parameter, so the statement is the same for any number of them. */
  async #append(trx: Executor, rows: readonly Row[]): Promise<void> {
    const { service } = this.#options;
    this.#withEvents.add(trx);
    await sql`
      with given as (
        select * from jsonb_to_recordset(${`[${rows.map(({ json }) => json).join(',')}]`}::jsonb) as given (
          id uuid, subject text, headers jsonb, body jsonb, life text, life_id text, revision int, at timestamptz, hlc text,
          "by" text, reason text, from_state text, to_state text, input jsonb, traceparent text
        )
      ), history as (
        insert into ${sql.table(historyTable(service))}
          (life, life_id, revision, at, hlc, "by", reason, from_state, to_state, input, traceparent)
        select life, life_id, revision, at, hlc, "by", reason, from_state, to_state, input, traceparent
        from given where life is not null
      )
      insert into ${sql.table(outboxTable(service))} (id, subject, headers, body, life_id)
      select id, subject, headers, body, life_id from given on conflict (id) do nothing`.execute(trx);
  }
}

/** The relay publishes the event later, maybe in another process. Consumers continue this trace. */
function eventTrace({ type }: EventContract, id: string, continued?: string): { traceparent?: string } {
  const attributes = {
    'messaging.system': 'nats',
    'messaging.operation.name': 'create',
    'messaging.operation.type': 'create',
    'messaging.destination.name': EVENTS_STREAM,
    'messaging.message.id': id,
  };
  return messageTrace(`create ${type}`, attributes, continued);
}

/** The columns of an event in the outbox, and those of its change in the history. */
interface Row {
  readonly id: string;
  readonly json: string;
}

function rowOf(subject: string, envelope: CloudEvent, history?: object): Row {
  const { id, subject: entityId, traceparent } = envelope;
  const headers = { 'content-type': CONTENT_TYPE, ...(traceparent !== undefined && { traceparent }) };
  const body = jsonText(envelope);
  const bytes = Buffer.byteLength(body);
  if (bytes > EVENT_BYTES_MAX)
    throw new Error(
      `The event ${envelope.type} of ${entityId} has ${bytes} bytes. The maximum is ${EVENT_BYTES_MAX}.`,
    );
  const others = jsonText({ id, subject, headers, life_id: entityId, ...history });
  return { id, json: `{"body":${body},${others.slice(1)}` };
}

/** Every consumer would reject such an event, so it must not be stored. */
function checked<Data>(event: EventContract<Data>, data: unknown): Data {
  const parsed = event.data.safeParse(data);
  if (parsed.success) return parsed.data;
  throw new Error(`The data breaks the contract of ${event.type}: ${z.prettifyError(parsed.error)}`, {
    cause: parsed.error,
  });
}
