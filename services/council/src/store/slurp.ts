/** Documents by UCXL address: the submitted ones, and the artifacts of councils. */
import { type slurp } from '@whoosh/contracts';
import { type Connection, type DB } from '@whoosh/db';
import { isoTime } from '@whoosh/stdx';
import { type Insertable, type Selectable, sql, type Transaction } from 'kysely';

type Row = Selectable<DB['slurp_artifacts']>;
type WithContent = slurp.SlurpArtifact & { readonly content: string };

/** Lets one transaction at a time add a version to an address. */
export async function lock(trx: Transaction<DB>, address: string): Promise<void> {
  await sql`SELECT pg_advisory_xact_lock(hashtextextended(${`slurp ${address}`}, 0))`.execute(trx);
}

export async function newest(db: Connection, address: string): Promise<slurp.SlurpArtifact | undefined> {
  const row = await db
    .selectFrom('slurp_artifacts')
    .select(['id', 'ucxl_address', 'version', 'media_type', 'sha256', 'bytes', 'submitted_by', 'created_at'])
    .where('ucxl_address', '=', address)
    .orderBy('version', 'desc')
    .limit(1)
    .executeTakeFirst();
  return row && viewOf(row);
}

export async function insert(trx: Transaction<DB>, row: Insertable<DB['slurp_artifacts']>): Promise<void> {
  await trx.insertInto('slurp_artifacts').values(row).execute();
}

export async function isOfCouncil(db: Connection, address: string): Promise<boolean> {
  const row = await db
    .selectFrom('council_artifacts')
    .select('id')
    .where('ucxl_address', '=', address)
    .limit(1)
    .executeTakeFirst();
  return row !== undefined;
}

/** The artifact of a council has priority over a document that was submitted under the same address before. */
export async function find(
  db: Connection,
  address: string,
  version: number | undefined,
): Promise<WithContent | undefined> {
  const artifact = await db
    .selectFrom('council_artifacts')
    .select(['id', 'ucxl_address', 'version', 'media_type', 'content', 'sha256', 'bytes', 'created_at'])
    .select('author_agent_id as submitted_by')
    .where('ucxl_address', '=', address)
    .$if(version !== undefined, (query) => query.where('version', '=', version ?? 0))
    .orderBy('version', 'desc')
    .limit(1)
    .executeTakeFirst();
  const row =
    artifact ??
    (await db
      .selectFrom('slurp_artifacts')
      .selectAll()
      .where('ucxl_address', '=', address)
      .$if(version !== undefined, (query) => query.where('version', '=', version ?? 0))
      .orderBy('version', 'desc')
      .limit(1)
      .executeTakeFirst());
  return row && { ...viewOf(row), content: row.content };
}

function viewOf(row: Omit<Row, 'content'>): slurp.SlurpArtifact {
  return {
    id: row.id,
    ucxl_address: row.ucxl_address,
    version: row.version,
    media_type: row.media_type,
    sha256: row.sha256,
    bytes: row.bytes,
    submitted_by: row.submitted_by,
    created_at: isoTime(row.created_at.getTime()),
  };
}
