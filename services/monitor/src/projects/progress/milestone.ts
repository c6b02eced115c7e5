import { type Connection } from '@whoosh/db';
import { type ForgeRepository, type Milestone } from '@whoosh/forge';
import { type BriefKey, selectBrief } from '../store.ts';

export async function findMilestone(db: Connection, key: BriefKey): Promise<Milestone | undefined> {
  const row = await selectBrief(db, key).select('milestone').executeTakeFirst();
  // Only `ensureMilestone` writes this column.
  return (row?.milestone as Milestone | null) ?? undefined;
}

/** For a brief that is done. A repetition changes nothing. */
export async function closeMilestone(db: Connection, remote: ForgeRepository, key: BriefKey): Promise<void> {
  const milestone = await findMilestone(db, key);
  if (milestone !== undefined) await remote.milestones.close(milestone.id);
}
