import { type DB } from '@whoosh/db';
import { type ForgeRepository, type Milestone } from '@whoosh/forge';
import { type Kysely } from 'kysely';
import { type BriefKey } from '../store.ts';

export async function findMilestone(
  db: Kysely<DB>,
  { taskId, attempt }: BriefKey,
): Promise<Milestone | undefined> {
  const row = await db
    .selectFrom('briefs')
    .select('milestone')
    .where('task_id', '=', taskId)
    .where('attempt', '=', attempt)
    .executeTakeFirst();
  // Only `ensureMilestone` writes this column.
  return (row?.milestone as Milestone | null) ?? undefined;
}

/** For a brief that is done. A repetition changes nothing. */
export async function closeMilestone(db: Kysely<DB>, remote: ForgeRepository, key: BriefKey): Promise<void> {
  const milestone = await findMilestone(db, key);
  if (milestone !== undefined) await remote.milestones.close(milestone.id);
}
