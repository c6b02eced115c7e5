/** The newest text of each issue that the monitor has read. The monitor is the only writer of `issue_texts`. */
import { type Connection } from '@whoosh/db';
import { type Instant } from '@whoosh/stdx';
import { sql } from 'kysely';
import { ofIssue } from '../base/row-keys.ts';
import { type KnownText, type ReadText } from '../tasks/domain/issue-text.ts';

/**
 * A text that is known already keeps the time of its first reading. A new one never gets an earlier time than the text before it: after
 * Gitea's clock was set back, a trigger from before must not count for it.
 *
 * @param isReadAgain the next poll repeats this reading. So a text with an earlier time may replace the known one, although it can be an
 *   old one that comes late.
 */
export async function save(
  db: Connection,
  repositoryId: string,
  read: readonly ReadText[],
  { isReadAgain }: { readonly isReadAgain: boolean } = { isReadAgain: false },
): Promise<void> {
  // One statement can change a row only once, and an issue can be on two pages. In the order of their numbers, so that two replicas
  // never wait for each other.
  const newest = new Map(
    read.toSorted((a, b) => a.updatedAt - b.updatedAt).map((each) => [each.number, each]),
  );
  const rows = [...newest.values()].toSorted((a, b) => a.number - b.number);
  if (rows.length === 0) return;
  await db
    .insertInto('issue_texts')
    .values(
      rows.map(({ number, sha256, updatedAt }) => ({
        repository_id: repositoryId,
        number,
        sha256,
        updated_at: new Date(updatedAt),
      })),
    )
    .onConflict((conflict) =>
      conflict
        .columns(['repository_id', 'number'])
        .doUpdateSet((excluded) => ({
          sha256: excluded.ref('excluded.sha256'),
          is_edited: true,
          updated_at: sql<Date>`greatest(issue_texts.updated_at, excluded.updated_at)`,
        }))
        .whereRef('issue_texts.sha256', '<>', sql.ref('excluded.sha256'))
        .where(sql<boolean>`(${isReadAgain} or issue_texts.updated_at <= excluded.updated_at)`),
    )
    .execute();
}

export async function get(
  db: Connection,
  repositoryId: string,
  number: number,
): Promise<Omit<KnownText, 'entry'> | undefined> {
  const row = await db
    .selectFrom('issue_texts')
    .select(['sha256', 'updated_at'])
    .where(ofIssue({ repositoryId, number }))
    .executeTakeFirst();
  return row === undefined ? undefined : { sha256: row.sha256, updatedAt: row.updated_at.getTime() };
}

/** Whether the monitor has read two different texts of this issue. */
export async function isEdited(
  db: Connection,
  key: { readonly repositoryId: string; readonly number: number },
): Promise<boolean> {
  const row = await db.selectFrom('issue_texts').select('is_edited').where(ofIssue(key)).executeTakeFirst();
  return row?.is_edited === true;
}

/** Whether the texts of all open issues were read once. */
export async function isComplete(db: Connection, repositoryId: string): Promise<boolean> {
  const { texts_read_at: at } = await db
    .selectFrom('repositories')
    .select('texts_read_at')
    .where('id', '=', repositoryId)
    .executeTakeFirstOrThrow();
  return at !== null;
}

export async function completed(db: Connection, repositoryId: string, at: Instant): Promise<void> {
  await db
    .updateTable('repositories')
    .set({ texts_read_at: new Date(at) })
    .where('id', '=', repositoryId)
    .execute();
}
