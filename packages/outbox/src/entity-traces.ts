import { inSpan, isTracingOn, withRemoteTrace, type WorkKind } from '@whoosh/lifecycle/telemetry';
import { type RecordedChange } from './entity-change.ts';
import { type Executor, historyTable, type OutboxService } from './tables.ts';

/** The writer forgets all traces at this number. */
const ENTITIES_MAX = 5_000;

/**
 * The traces of entities. All events of a task, team or deployment belong to the trace in which it was created, so that one trace shows
 * the work from the issue to the merge. The previous row of the history has its context. It never changes, so it is read only once.
 */
export class EntityTraces {
  readonly #service: OutboxService;
  #traces = new Map<string, string | undefined>();

  constructor(service: OutboxService) {
    this.#service = service;
  }

  /** Returns the traces of these entities, and of others. */
  async read(trx: Executor, changes: readonly RecordedChange[]): Promise<KnownTraces> {
    if (this.#traces.size >= ENTITIES_MAX) this.#traces = new Map();
    const traces = this.#traces;
    const unknown = changes.filter(
      (each) => each.change.continuesTrace === true && each.change.revision > 1 && !traces.has(keyOf(each)),
    );
    if (unknown.length === 0) return new KnownTraces(traces);
    const rows = await trx
      .selectFrom(historyTable(this.#service))
      .select(['life', 'life_id', 'traceparent'])
      .where((where) =>
        where.or(
          unknown.map(({ event, change }) =>
            where.and({ life: event.noun, life_id: change.entityId, revision: change.revision - 1 }),
          ),
        ),
      )
      .where('traceparent', 'is not', null)
      .execute();
    for (const row of rows) traces.set(key(row.life, row.life_id), row.traceparent ?? undefined);
    return new KnownTraces(traces);
  }
}

export class KnownTraces {
  readonly #traces: Map<string, string | undefined>;

  constructor(traces: Map<string, string | undefined>) {
    this.#traces = traces;
  }

  /** Undefined for a new entity. */
  of(recorded: RecordedChange): string | undefined {
    return recorded.change.revision > 1 ? this.#traces.get(keyOf(recorded)) : undefined;
  }

  /** The context for the entity's next change. `traceparent` is the one of its present event. */
  continued(recorded: RecordedChange, traceparent: string | undefined): string | undefined {
    if (recorded.change.continuesTrace !== true) return undefined;
    const known = this.of(recorded) ?? traceparent;
    this.#traces.set(keyOf(recorded), known);
    return known;
  }
}

const key = (noun: string, id: string): string => `${noun}:${id}`;
const keyOf = ({ event, change }: RecordedChange): string => key(event.noun, change.entityId);

/** One entity of a service. */
interface EntityRef {
  readonly db: Executor;
  readonly service: OutboxService;
  readonly entityId: string;
}

/** The trace context of an entity, for work that no message has started. */
export async function traceOf({ db, service, entityId }: EntityRef): Promise<string | undefined> {
  const row = await db
    .selectFrom(historyTable(service))
    .select('traceparent')
    .where('life_id', '=', entityId)
    .orderBy('at', 'desc')
    .limit(1)
    .executeTakeFirst();
  return row?.traceparent ?? undefined;
}

const KIND_OF_JOBS = {
  monitor: 'monitor',
  council: 'council',
  composer: 'generic',
  orchestrator: 'deployment',
} as const satisfies Record<OutboxService, WorkKind>;

/** Runs a part of a job in the trace of the entity that it is for. */
export async function inTraceOf<T>(entity: EntityRef, name: string, work: () => Promise<T>): Promise<T> {
  if (!isTracingOn()) return await work();
  const kind = KIND_OF_JOBS[entity.service];
  return withRemoteTrace(await traceOf(entity), () => inSpan(name, { kind }, work));
}
