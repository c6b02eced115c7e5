/** The table `upkeep_runs`. Each change names the step that it expects, so two replicas never do one step twice. */
import { type Connection, type UpkeepRuns } from '@whoosh/db';
import { type Instant } from '@whoosh/stdx';
import { type Selectable, sql } from 'kysely';
import { type Run, type RunChange } from './domain/run.ts';

/** The ended runs of one source, beside those whose failure stands. */
const RUNS_KEPT_MAX = 30;

export function runOf(row: Selectable<UpkeepRuns>): Run {
  return {
    id: row.id,
    source: row.source,
    cause: row.cause,
    // Only this module writes these columns.
    step: row.step as Run['step'],
    result: row.result as Run['result'],
    facts: row.facts as Run['facts'],
    isStanding: row.is_standing,
    createdAt: row.created_at.getTime(),
    endedAt: row.ended_at?.getTime() ?? null,
  };
}

/** Newest first. */
export async function list(db: Connection, repositoryId: string): Promise<Run[]> {
  const query = db.selectFrom('upkeep_runs').selectAll().where('repository_id', '=', repositoryId);
  return (await query.orderBy('id', 'desc').execute()).map(runOf);
}

/** Returns false when its cause has had a run. Also deletes the oldest runs of its source. */
export async function add(db: Connection, repositoryId: string, run: Run): Promise<boolean> {
  const { id, source, cause, step, result, facts, createdAt, endedAt } = run;
  const values = { id, source, cause, step, facts: JSON.stringify(facts), created_at: new Date(createdAt) };
  const added = await db
    .insertInto('upkeep_runs')
    .values({
      ...values,
      repository_id: repositoryId,
      result,
      ended_at: endedAt === null ? null : new Date(endedAt),
    })
    .onConflict((conflict) => conflict.doNothing())
    .returning('id')
    .executeTakeFirst();
  await sql`
    delete from upkeep_runs where id in (
      select id from upkeep_runs
      where repository_id = ${repositoryId} and source = ${source} and step = 'ended' and not is_standing
      order by id desc offset ${RUNS_KEPT_MAX})`.execute(db);
  return added !== undefined;
}

/** Throws when the run has left its step, which also undoes the rest of a transaction. */
export async function change(db: Connection, run: Run, patch: RunChange, now: Instant): Promise<Run> {
  const next = { ...run, ...patch, facts: { ...run.facts, ...patch.facts } };
  const { step, result, facts, isStanding } = next;
  const endedAt = step === 'ended' ? (run.endedAt ?? now) : null;
  const { numUpdatedRows } = await db
    .updateTable('upkeep_runs')
    .where('id', '=', run.id)
    .where('step', '=', run.step)
    .set({
      step,
      result,
      facts: JSON.stringify(facts),
      is_standing: isStanding,
      ended_at: endedAt === null ? null : new Date(endedAt),
    })
    .executeTakeFirstOrThrow();
  if (numUpdatedRows === 0n) throw new Error('Another replica has continued this run of upkeep.');
  return { ...next, endedAt };
}
