/**
 * The column `repository_id` of a service's own tables. A row without it is visible only to callers who may read all repositories, so
 * a job asks the monitor for what is missing: in new rows, and in those that a replica of an earlier release writes.
 */
import { type Bus } from '@whoosh/bus';
import { CallError, environments, tasks } from '@whoosh/contracts';
import { isDependencyUnavailable } from '@whoosh/contracts/failures';
import { type Connection } from '@whoosh/db';
import { WakeSignal } from '@whoosh/lifecycle';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { sql } from 'kysely';
import { type Entity, type EntityType } from './entity-type.ts';

/** Stored for a task without a repository. */
const NONE = '00000000-0000-0000-0000-000000000000';
const ROWS_PER_ROUND = 100;
const IDLE_MS = 15_000;
/** A row was locked, or the monitor did not answer. */
const RETRY_MS = 1_000;

export type Table = 'teams' | 'councils' | 'deployments' | 'assignments' | 'model_calls';

interface Owner {
  readonly kind: 'task' | 'run';
  readonly id: string;
}

export function isRepository(stored: string | null | undefined): stored is string {
  return stored != null && stored !== NONE;
}

/** For a row that this transaction has created. */
export async function storeRepository(
  trx: Connection,
  table: Table,
  id: string,
  task: Pick<tasks.TaskView, 'repository_id'>,
): Promise<void> {
  await sql`update ${sql.table(table)} set repository_id = ${task.repository_id ?? NONE} where id = ${id}`.execute(
    trx,
  );
}

/** Undefined when the task or run has no repository, or does not exist. */
export async function repositoryOf(bus: Pick<Bus, 'call'>, { kind, id }: Owner): Promise<string | undefined> {
  try {
    const found = await (kind === 'run'
      ? bus.call(environments.getRun, { id })
      : bus.call(tasks.getTask, { id }));
    return found.repository_id ?? undefined;
  } catch (error) {
    if (error instanceof CallError && error.code === 'not_found') return undefined;
    throw error;
  }
}

export interface RepositoryIdsOptions {
  readonly db: Connection;
  readonly bus: Pick<Bus, 'call'>;
  readonly log: Log;
  readonly tables: readonly Table[];
}

export class RepositoryIds {
  readonly #options: RepositoryIdsOptions;
  readonly #wake = new WakeSignal();

  constructor(options: RepositoryIdsOptions) {
    this.#options = options;
  }

  /** Each new entity of the returned type starts a round. */
  following<S extends Entity, Input>(type: EntityType<S, Input>): EntityType<S, Input> {
    return {
      ...type,
      onTransition: (transition) => {
        type.onTransition?.(transition);
        if (transition.from === null) this.#wake.wake();
      },
    };
  }

  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) await this.#wake.sleep((await this.fill()) ? IDLE_MS : RETRY_MS, signal);
  }

  /** One round. Returns whether nothing is left. */
  async fill(): Promise<boolean> {
    const { db, bus, log, tables } = this.#options;
    const { rows } = await sql<Owner & { readonly table: Table; readonly row: string }>`
      ${sql.join(tables.map(unknownRows), sql` union all `)} limit ${sql.lit(ROWS_PER_ROUND)}`.execute(db);
    const asked = new Map<string, Promise<string | undefined>>();
    let filled = 0;
    for (const { table, row, ...owner } of rows) {
      try {
        const id = (await asked.getOrInsertComputed(owner.id, () => repositoryOf(bus, owner))) ?? NONE;
        // Waiting for a lock could deadlock with a change of several rows.
        const free = sql`select id from ${sql.table(table)} where id = ${row} for no key update skip locked`;
        const { numAffectedRows } =
          await sql`update ${sql.table(table)} set repository_id = ${id} where id = (${free})`.execute(db);
        filled += Number(numAffectedRows);
      } catch (error) {
        log.debug({ err: error, owner }, 'repository not known yet');
        if (isDependencyUnavailable(error)) return false;
      }
    }
    return filled === rows.length && filled < ROWS_PER_ROUND;
  }
}

/** The conditions are those of the indexes. */
function unknownRows(table: Table) {
  return table === 'deployments'
    ? sql`select 'deployments' as table, id::text as row, case owner_kind when 'run' then 'run' else 'task' end as kind,
        coalesce(task_id, owner_id) as id from deployments where repository_id is null and owner_kind <> 'pool'`
    : sql`select ${sql.lit(table)} as table, id::text as row, 'task' as kind, task_id as id from ${sql.table(table)} where repository_id is null`;
}
