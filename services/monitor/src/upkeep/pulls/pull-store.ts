/** The table `upkeep_pulls`: the pull requests that a source must look at, and what it remembers of each. */
import { type Connection } from '@whoosh/db';
import { type Instant } from '@whoosh/stdx';
import { sql } from 'kysely';
import { type Source, type Wait } from '../domain/source.ts';
import { type Inputs } from './domain/inputs.ts';

type Key = Pick<Source, 'repositoryId' | 'name'>;

/** The number of the row that asks for the list of all open pull requests. */
export const ALL_OPEN = 0;

export interface PullFacts {
  /** Its head when the source was turned on. It starts no work. */
  readonly old?: string | undefined;
  /** The last head that needs nothing more. */
  readonly done?: string | undefined;
  readonly head?: { readonly commit: string; readonly since: Instant } | undefined;
  readonly wait?: Wait | undefined;
  /** What the check of `done` depends on. */
  readonly inputs?: Inputs | undefined;
  /** The results of `done` no longer count, so this head needs another check too. */
  readonly isWithdrawn?: true | undefined;
  /** The base has changed while a reviewer was working, so the status of that review must still be withdrawn. */
  readonly hasNewBase?: true | undefined;
  /** The statuses that a protection has required of this head. They stay up to date when its next base requires none. */
  readonly statuses?: readonly string[] | undefined;
}

export interface PullRow {
  readonly number: number;
  readonly facts: PullFacts;
  readonly hints: number;
  readonly dueAt: Instant | null;
}

/** The numbers can be those of issues. Returns whether a source of this repository watches pull requests. */
export async function changed(
  db: Connection,
  repositoryId: string,
  numbers: readonly number[],
  now: Instant,
): Promise<boolean> {
  const { numAffectedRows = 0n } = await sql`
    insert into upkeep_pulls (repository_id, source, number, due_at)
    select repository_id, name, number, ${new Date(now)}
    from upkeep_sources, unnest(${[...new Set(numbers)].toSorted((a, b) => a - b)}::int[]) as number
    where repository_id = ${repositoryId} and memory ? 'pulls'
    on conflict (repository_id, source, number) do update set due_at = excluded.due_at, hints = upkeep_pulls.hints + 1`.execute(
    db,
  );
  return numAffectedRows > 0n;
}

/** CI has reported about a commit. */
export async function checked(
  db: Connection,
  repositoryId: string,
  commit: string,
  now: Instant,
): Promise<void> {
  await db
    .updateTable('upkeep_pulls')
    .where('repository_id', '=', repositoryId)
    .where(sql<boolean>`facts -> 'head' ->> 'commit' = ${commit}`)
    .set({ due_at: new Date(now), hints: sql`hints + 1` })
    .execute();
}

/** Those that have waited longest come first. */
export async function list(db: Connection, { repositoryId, name }: Key): Promise<PullRow[]> {
  const query = db.selectFrom('upkeep_pulls').selectAll().where('repository_id', '=', repositoryId);
  const rows = await query.where('source', '=', name).orderBy('due_at').orderBy('number').execute();
  // Only this module writes `facts`.
  return rows.map(({ number, facts, hints, due_at: dueAt }) => ({
    number,
    facts: facts as PullFacts,
    hints,
    dueAt: dueAt?.getTime() ?? null,
  }));
}

/** A hint that has come since the row was read keeps it due. */
export async function save(db: Connection, { repositoryId, name }: Key, row: PullRow): Promise<void> {
  const values = {
    facts: JSON.stringify(row.facts),
    due_at: row.dueAt === null ? null : new Date(row.dueAt),
  };
  const dueAt = sql<Date | null>`case when upkeep_pulls.hints = ${row.hints} then excluded.due_at else upkeep_pulls.due_at end`;
  await db
    .insertInto('upkeep_pulls')
    .values({ repository_id: repositoryId, source: name, number: row.number, ...values })
    .onConflict((conflict) =>
      conflict
        .columns(['repository_id', 'source', 'number'])
        .doUpdateSet({ facts: values.facts, due_at: dueAt }),
    )
    .execute();
}

export async function addFacts(db: Connection, key: Key, number: number, facts: PullFacts): Promise<void> {
  await sql`
    update upkeep_pulls set facts = facts || ${JSON.stringify(facts)}::jsonb
    where repository_id = ${key.repositoryId} and source = ${key.name} and number = ${number}`.execute(db);
}

export async function remove(db: Connection, key: Key, { number, hints }: PullRow): Promise<void> {
  await deletion(db, key).where('number', '=', number).where('hints', '=', hints).execute();
}

export async function clear(db: Connection, key: Key): Promise<void> {
  await deletion(db, key).execute();
}

function deletion(db: Connection, { repositoryId, name }: Key) {
  return db.deleteFrom('upkeep_pulls').where('repository_id', '=', repositoryId).where('source', '=', name);
}
