/** Which documents another store has. */
import { type Connection } from '@whoosh/db';
import { sql } from 'kysely';

export interface Document {
  readonly id: string;
  readonly ucxl_address: string;
  readonly media_type: string;
  readonly content: string;
}

/**
 * The oldest document that was not sent yet: a submitted one, or a ratified artifact of a council.
 *
 * @param waiting documents with these addresses are left out
 */
export async function next(db: Connection, waiting: readonly string[]): Promise<Document | undefined> {
  const { rows } = await sql<Document>`
      SELECT id, ucxl_address, media_type, content
      FROM (
        SELECT id, ucxl_address, media_type, content FROM slurp_artifacts
        UNION ALL
        SELECT id, ucxl_address, media_type, content FROM council_artifacts WHERE ratified
      ) AS documents
      WHERE NOT EXISTS (SELECT FROM slurp_forwards WHERE artifact_id = documents.id)
      AND ucxl_address <> ALL (${waiting})
      ORDER BY id
      LIMIT 1`.execute(db);
  return rows[0];
}

/** @param error why the other store rejected it; null: the store has it */
export async function save(db: Connection, id: string, error: string | null): Promise<void> {
  await db
    .insertInto('slurp_forwards')
    .values({ artifact_id: id, error })
    .onConflict((conflict) => conflict.column('artifact_id').doNothing())
    .execute();
}
