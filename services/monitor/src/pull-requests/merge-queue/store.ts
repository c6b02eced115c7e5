/** The table `merge_queue`, with one row per attempt. A unique index lets only one entry of a base branch have the turn. */
import { mergeQueue } from '@whoosh/contracts';
import { type Connection, type DB, type MergeQueue as Row } from '@whoosh/db';
import { type Selectable, sql, type Transaction } from 'kysely';
import { type AttemptKey } from '../../tasks/domain/work.ts';
import { ENDED_STATES, type Entry, lineOf } from './domain/entry.ts';

type Queue = Pick<Entry, 'repositoryId' | 'baseBranch'>;

export async function find(db: Connection, { taskId, attempt }: AttemptKey): Promise<Entry | undefined> {
  const query = db.selectFrom('merge_queue').selectAll().where('task_id', '=', taskId);
  const row = await query.where('attempt', '=', attempt).executeTakeFirst();
  return row && fromRow(row);
}

export async function line(db: Connection, { repositoryId, baseBranch }: Queue): Promise<Entry[]> {
  const query = ofRepository(db, repositoryId).where('base_branch', '=', baseBranch);
  return lineOf((await query.where('state', 'not in', ENDED_STATES).execute()).map(fromRow));
}

/** Whether a ready pull request with an earlier admission still lacks its position. */
export async function hasEarlierAdmission(db: Connection, entry: Entry): Promise<boolean> {
  const open = await listOpen(db, entry.repositoryId);
  const earlier = open.slice(
    0,
    Math.max(
      0,
      open.findIndex(({ taskId }) => taskId === entry.taskId),
    ),
  );
  return earlier.some(
    ({ baseBranch, state, reason }) =>
      baseBranch === entry.baseBranch && state === 'admitted' && reason === null,
  );
}

export async function listOpen(db: Connection, repositoryId: string): Promise<Entry[]> {
  const query = ofRepository(db, repositoryId).where('state', 'not in', ENDED_STATES);
  const ordered = query.orderBy('admitted_at').orderBy('admission_number');
  return (await ordered.limit(mergeQueue.LISTED_ENTRIES_MAX).execute()).map(fromRow);
}

export async function listEnded(db: Connection, repositoryId: string): Promise<Entry[]> {
  const query = ofRepository(db, repositoryId).where('state', 'in', ENDED_STATES);
  return (await query.orderBy('changed_at', 'desc').limit(mergeQueue.ENDED_ENTRIES_MAX).execute()).map(
    fromRow,
  );
}

/** Changes of one queue wait for each other until the end of their transactions. */
export async function lock(trx: Transaction<DB>, { repositoryId, baseBranch }: Queue): Promise<void> {
  const name = `monitor merge queue ${repositoryId} ${baseBranch}`;
  await sql`select pg_advisory_xact_lock(hashtext(${name}))`.execute(trx);
}

/** Returns false when the stored entry is not the revision before this one. */
export async function save(trx: Transaction<DB>, entry: Entry): Promise<boolean> {
  const { admission, revision } = entry;
  const values = {
    repository_id: entry.repositoryId,
    base_branch: entry.baseBranch,
    pull_request: entry.pullRequest,
    state: entry.state,
    reason: entry.reason,
    admitted_by: admission.by,
    admitted_at: new Date(admission.at),
    admission_number: admission.number,
    admissions: JSON.stringify(admission.ids),
    spent: JSON.stringify(entry.spent),
    commits: JSON.stringify(entry.commits),
    base_commit: entry.baseCommit,
    feedback: entry.feedback,
    tries: entry.tries,
    revision,
    changed_at: new Date(entry.changedAt),
  };
  const saved = await trx
    .insertInto('merge_queue')
    .values({ task_id: entry.taskId, attempt: entry.attempt, ...values })
    .onConflict((conflict) =>
      conflict
        .columns(['task_id', 'attempt'])
        .doUpdateSet(values)
        .where('merge_queue.revision', '=', revision - 1),
    )
    .returning('revision')
    .executeTakeFirst();
  return saved !== undefined;
}

function ofRepository(db: Connection, repositoryId: string) {
  return db.selectFrom('merge_queue').selectAll().where('repository_id', '=', repositoryId);
}

/** Only `save` writes the JSON columns. */
function fromRow(row: Selectable<Row>): Entry {
  return {
    taskId: row.task_id,
    attempt: row.attempt,
    repositoryId: row.repository_id,
    baseBranch: row.base_branch,
    pullRequest: row.pull_request,
    state: row.state as Entry['state'],
    reason: row.reason,
    admission: {
      ids: row.admissions as string[],
      by: row.admitted_by,
      at: row.admitted_at.getTime(),
      number: Number(row.admission_number),
    },
    spent: row.spent as string[],
    commits: row.commits as string[],
    baseCommit: row.base_commit,
    feedback: row.feedback,
    tries: row.tries,
    revision: row.revision,
    changedAt: row.changed_at.getTime(),
  };
}
