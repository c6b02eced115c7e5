import { CallError, environments, type ReplyOf, type RequestOf } from '@whoosh/contracts';
import { type Connection, type DB, transaction } from '@whoosh/db';
import { type Instant } from '@whoosh/stdx';
import { sql, type Transaction } from 'kysely';
import { type RunWithoutReport } from './domain/run.ts';

const { ARCHIVE_PART_BYTES } = environments;
const MIB = 1024 * 1024;

export interface ArchiveLimits {
  readonly oneMibMax: number;
  readonly allMibMax: number;
}

type Part = RequestOf<typeof environments.writeArchivePart>;
type Archive = ReplyOf<typeof environments.openArchive>;

/** The tables `install_archives` and `install_archive_parts`. An upload reserves its whole size with its first part. */
export class ArchiveStore {
  readonly #db: Connection;
  readonly #limits: ArchiveLimits;

  constructor(db: Connection, limits: ArchiveLimits) {
    this.#db = db;
    this.#limits = limits;
  }

  /** Finds a complete archive, and marks it as used. */
  async use(repositoryId: string, key: string, now: Instant): Promise<Archive | undefined> {
    const row = await this.#db
      .updateTable('install_archives')
      .set({ used_at: new Date(now) })
      .where('repository_id', '=', repositoryId)
      .where('install_key', '=', key)
      .where('parts_missing', '=', 0)
      .returning(['id', 'bytes', 'sha256'])
      .executeTakeFirst();
    return row && { archive_id: row.id, bytes: Number(row.bytes), sha256: row.sha256 };
  }

  async readPart(archiveId: string, part: number): Promise<Buffer | undefined> {
    const query = this.#db
      .selectFrom('install_archive_parts')
      .select('data')
      .where('archive_id', '=', archiveId);
    return (await query.where('part', '=', part).executeTakeFirst())?.data;
  }

  async writePart(run: RunWithoutReport, request: Part, now: Instant): Promise<void> {
    const { archive_id: id, part, bytes } = request;
    const data = Buffer.from(request.data, 'base64');
    if (data.length !== Math.min(ARCHIVE_PART_BYTES, bytes - part * ARCHIVE_PART_BYTES) || data.length === 0)
      throw new CallError('invalid_argument', `Part ${part} does not fit an archive of ${bytes} bytes.`);
    await transaction(this.#db, async (trx) => {
      if (part === 0) await this.#reserve(trx, run, request, now);
      const counted = await trx
        .updateTable('install_archives')
        .set(({ eb }) => ({ parts_missing: eb('parts_missing', '-', 1), used_at: new Date(now) }))
        .where('id', '=', id)
        .where('run_id', '=', run.id)
        .where('parts_missing', '=', partsOf(bytes) - part)
        .executeTakeFirst();
      if (counted.numUpdatedRows === 0n)
        throw new CallError('failed_precondition', 'The earlier parts of this archive were deleted.');
      await trx.insertInto('install_archive_parts').values({ archive_id: id, part, data }).execute();
    });
  }

  /** Deletes what an interrupted upload has left. */
  async deleteIncomplete(runId: string): Promise<void> {
    const query = this.#db.deleteFrom('install_archives').where('run_id', '=', runId);
    await query.where('parts_missing', '>', 0).execute();
  }

  /** Deletes the earlier archive of this key, and the least recently used ones until the new one fits. */
  async #reserve(trx: Transaction<DB>, run: RunWithoutReport, request: Part, now: Instant): Promise<void> {
    const { oneMibMax, allMibMax } = this.#limits;
    const { archive_id: id, bytes, sha256 } = request;
    const mibMax = Math.min(oneMibMax, allMibMax);
    if (bytes > mibMax * MIB) {
      const setting =
        oneMibMax <= allMibMax ? 'WHOOSH_INSTALL_ARCHIVE_MAX_MIB' : 'WHOOSH_INSTALL_CACHE_MAX_MIB';
      throw new CallError(
        'too_large',
        `The archive has ${Math.ceil(bytes / MIB)} MiB, and the limit is ${mibMax} MiB. An operator can raise ${setting}.`,
      );
    }
    await sql`select pg_advisory_xact_lock(hashtext('monitor install archives'))`.execute(trx);
    const sameKey = trx.deleteFrom('install_archives').where('repository_id', '=', run.repositoryId);
    await sameKey.where('install_key', '=', run.key).execute();
    await sql`
      delete from install_archives where id in (
        select id from (select id, sum(bytes) over (order by used_at desc, id) as total from install_archives) as newer
        where total > ${allMibMax * MIB - bytes})`.execute(trx);
    const owner = { repository_id: run.repositoryId, install_key: run.key, run_id: run.id };
    await trx
      .insertInto('install_archives')
      .values({ id, ...owner, bytes, sha256, parts_missing: partsOf(bytes), used_at: new Date(now) })
      .execute();
  }
}

function partsOf(bytes: number): number {
  return Math.ceil(bytes / ARCHIVE_PART_BYTES);
}
