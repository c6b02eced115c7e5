/** The table `upkeep_repositories`: the rules of each repository, and when its upkeep is reconciled. */
import { type Connection, type HasWork } from '@whoosh/db';
import { UpkeepRules } from '@whoosh/repository-rules';
import { type Instant } from '@whoosh/stdx';
import { sql } from 'kysely';
import { isRowDue, reconcileWaitMs } from '../base/due-rows.ts';

export interface DueRepository {
  readonly id: string;
  readonly rules: UpkeepRules | null;
  readonly isInvalid: boolean;
  readonly pushes: number;
  readonly pushesRead: number;
  readonly hints: number;
  readonly failures: number;
}

const isDue = (now: Instant) => isRowDue('due_at', now, reconcileWaitMs('failures'));
const update = (db: Connection, id: string) =>
  db.updateTable('upkeep_repositories').where('repository_id', '=', id);

export const hasDue: HasWork = (now) => sql`exists (select from upkeep_repositories where ${isDue(now)})`;

/** An earlier release has stored fewer keys, and a later one more. */
function rulesOf(stored: unknown): UpkeepRules | null {
  return stored == null ? null : { ...UpkeepRules.parse({}), ...(stored as Partial<UpkeepRules>) };
}

export async function findRules(db: Connection, id: string): Promise<UpkeepRules | null> {
  const query = db.selectFrom('upkeep_repositories').select('rules').where('repository_id', '=', id);
  return rulesOf((await query.executeTakeFirst())?.rules);
}

export async function listDue(db: Connection, now: Instant, limit: number): Promise<DueRepository[]> {
  const query = db.selectFrom('upkeep_repositories').selectAll().where(isDue(now));
  return (await query.orderBy('due_at').limit(limit).execute()).map((row) => ({
    id: row.repository_id,
    rules: rulesOf(row.rules),
    isInvalid: row.rules_problem !== null,
    pushes: row.pushes,
    pushesRead: row.pushes_read,
    hints: row.hints,
    failures: row.failures,
  }));
}

/** @param changedAt null when it is not known to be final. A known one changes nothing */
export async function pushed(
  db: Connection,
  id: string,
  changedAt: Instant | null,
  now: Instant,
): Promise<void> {
  const values = { changed_at: changedAt === null ? null : new Date(changedAt), due_at: new Date(now) };
  await db
    .insertInto('upkeep_repositories')
    .values({ repository_id: id, ...values })
    .onConflict((conflict) =>
      conflict
        .column('repository_id')
        .doUpdateSet({
          ...values,
          pushes: sql`upkeep_repositories.pushes + 1`,
          hints: sql`upkeep_repositories.hints + 1`,
        })
        .where(sql<boolean>`(upkeep_repositories.changed_at = excluded.changed_at) is not true`),
    )
    .execute();
}

/** Does nothing in a repository that has never had upkeep. Returns whether it is due now. */
export async function hint(db: Connection, id: string, now: Instant): Promise<boolean> {
  const { numUpdatedRows } = await update(db, id)
    .where(sql<boolean>`exists (select from upkeep_sources where repository_id = ${id})`)
    .set({ due_at: new Date(now), hints: sql`hints + 1` })
    .executeTakeFirstOrThrow();
  return numUpdatedRows > 0n;
}

/** An invalid file leaves the rules as they were, so that a typo closes no issue. */
export async function saveRules(
  db: Connection,
  { id, pushes }: DueRepository,
  rules: UpkeepRules | null,
  problem: string | null,
): Promise<void> {
  const values = { rules: rules && JSON.stringify(rules), rules_problem: problem, pushes_read: pushes };
  await update(db, id).set(values).execute();
}

export async function reconciled(db: Connection, due: DueRepository, nextAt: Instant | null): Promise<void> {
  const next = nextAt === null ? null : new Date(nextAt);
  const dueAt = sql<Date | null>`case when hints = ${due.hints} then ${next}::timestamptz else due_at end`;
  await update(db, due.id).set({ due_at: dueAt, failures: 0, last_error: null }).execute();
}

export async function failed(db: Connection, id: string, error: string, retryAt: Instant): Promise<void> {
  const values = { due_at: new Date(retryAt), failures: sql<number>`failures + 1`, last_error: error };
  await update(db, id).set(values).execute();
}
