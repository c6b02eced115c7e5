/** How checks have ended on the files of a commit. The monitor is the only writer of `base_results`. */
import { type Connection } from '@whoosh/db';
import { type Instant } from '@whoosh/stdx';

/** Per repository. The oldest ones are deleted first. */
export const BASE_RESULTS_MAX = 200;
/** Tools and dependencies without a fixed version change while the commit stays the same. */
const BASE_RESULT_AGE_MAX_MS = 7 * 24 * 3_600_000;

export interface BaseResultKey {
  readonly repositoryId: string;
  readonly commit: string;
  readonly digest: string;
}

export async function find(db: Connection, key: BaseResultKey, now: Instant): Promise<string | undefined> {
  const row = await db
    .selectFrom('base_results')
    .select('result')
    .where('repository_id', '=', key.repositoryId)
    .where('commit', '=', key.commit)
    .where('digest', '=', key.digest)
    .where('created_at', '>', new Date(now - BASE_RESULT_AGE_MAX_MS))
    .executeTakeFirst();
  return row?.result;
}

/** The first result stays until it expires, so that no task can replace what others rely on. */
export async function add(db: Connection, key: BaseResultKey, result: string, now: Instant): Promise<void> {
  const { repositoryId, commit, digest } = key;
  const remove = db.deleteFrom('base_results').where('repository_id', '=', repositoryId);
  await remove.where('created_at', '<=', new Date(now - BASE_RESULT_AGE_MAX_MS)).execute();
  await db
    .insertInto('base_results')
    .values({ repository_id: repositoryId, commit, digest, result, created_at: new Date(now) })
    .onConflict((conflict) => conflict.doNothing())
    .execute();
  const oldest = db
    .selectFrom('base_results')
    .select('created_at')
    .where('repository_id', '=', repositoryId)
    .orderBy('created_at', 'desc')
    .offset(BASE_RESULTS_MAX)
    .limit(1);
  await remove.where('created_at', '<=', oldest).execute();
}
