/** Writes `kickoff_steps`. The monitor is its only writer, and only the reconciliation of a brief changes its steps. */
import { type Connection } from '@whoosh/db';
import { cleanText, type Instant } from '@whoosh/stdx';
import { sql } from 'kysely';
import { type Marks, type StepDefinition, type StoredStep } from '../progress/domain/step.ts';

type StepKey = Pick<StoredStep, 'councilId' | 'step'>;

export function definitionColumns(definition: StepDefinition) {
  const { id, kind, title, description, dependsOn, criteria } = cleanText(definition);
  return { step_id: id, kind, title, body: description, depends_on: [...dependsOn], criteria: [...criteria] };
}

/** Also takes a dropped step back. */
export async function saveDefinition(
  db: Connection,
  key: StepKey,
  definition: StepDefinition,
): Promise<void> {
  await update(db, key)
    .set({ ...definitionColumns(definition), dropped_at: null })
    .execute();
}

export async function saveIssue(db: Connection, key: StepKey, issue: number): Promise<void> {
  await update(db, key).set({ issue }).execute();
}

export async function saveTime(
  db: Connection,
  key: StepKey,
  column: 'ordered_at' | 'labelled_at' | 'closed_at' | 'dropped_at',
  at: Instant,
): Promise<void> {
  await update(db, key)
    .where(column, 'is', null)
    .set({ [column]: new Date(at) })
    .execute();
}

/** Keeps the other marks. */
export async function saveMarks(db: Connection, key: StepKey, marks: Marks): Promise<void> {
  await update(db, key)
    .set({ marks: sql`marks || ${JSON.stringify(marks)}::jsonb` })
    .execute();
}

/** The pull request of the plan whose step has this issue. Undefined unless the monitor has decided to start the step. */
export async function findStartedStep(
  db: Connection,
  repositoryId: string,
  issue: number,
): Promise<{ readonly pullRequest: number | null } | undefined> {
  return db
    .selectFrom('kickoff_steps as step')
    .innerJoin('kickoffs as kickoff', 'kickoff.council_id', 'step.council_id')
    .innerJoin('tasks as task', 'task.id', 'kickoff.task_id')
    .select('kickoff.pull_request as pullRequest')
    .where('step.issue', '=', issue)
    .where('step.ordered_at', 'is not', null)
    .where('task.repository_id', '=', repositoryId)
    .executeTakeFirst();
}

function update(db: Connection, { councilId, step }: StepKey) {
  return db.updateTable('kickoff_steps').where('council_id', '=', councilId).where('step', '=', step);
}
