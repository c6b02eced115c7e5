/** The table `task_feedback`. The monitor is its only writer. */
import { work } from '@whoosh/contracts';
import { conflictBaseOf } from '@whoosh/contracts/sentences';
import { type Connection, type DB } from '@whoosh/db';
import { sql, type Transaction } from 'kysely';
import { ofAttempt } from '../base/row-keys.ts';
import { FEEDBACK_BYTES_MAX, storedText } from './domain/feedback-text.ts';
import { type NewFeedback, type FeedbackSource } from './domain/feedback.ts';
import { type AttemptKey } from './domain/work.ts';

/** Returns false when this review, comment or failure is known. */
export async function addFeedback(
  trx: Transaction<DB>,
  { taskId, attempt }: AttemptKey,
  number: number,
  feedback: NewFeedback,
): Promise<boolean> {
  const { short, whole } = storedText(feedback.body);
  const added = await trx
    .insertInto('task_feedback')
    .values({
      task_id: taskId,
      attempt,
      number,
      kind: feedback.kind,
      source_id: feedback.sourceId,
      author: feedback.author,
      body: short,
      whole_body: whole,
      attachments: JSON.stringify(feedback.attachments ?? []),
      path: feedback.path,
      line: feedback.line,
      created_at: new Date(feedback.createdAt),
    })
    .onConflict((conflict) => conflict.constraint('task_feedback_source_key').doNothing())
    .returning('number')
    .executeTakeFirst();
  return added !== undefined;
}

/** The newest feedback in its short form, oldest first. */
export async function newestFeedback(db: Connection, key: AttemptKey): Promise<work.Feedback[]> {
  const rows = await rowsOf(db, key).orderBy('number', 'desc').execute();
  return rows.toReversed().map(feedbackOf);
}

/** Returns the sources of the newest feedback, oldest first. */
export async function listSources(db: Connection, key: AttemptKey): Promise<FeedbackSource[]> {
  const rows = await rowsOf(db, key).select('source_id').orderBy('number', 'desc').execute();
  return rows.toReversed().map(({ number, kind, body, source_id: id }) => {
    const base = kind === 'conflict' && !id.includes(':') ? conflictBaseOf(body) : undefined;
    return { number, kind: kind as FeedbackSource['kind'], sourceId: base ? `${id}:${base}` : id };
  });
}

/** The next feedback with its whole texts, as much as fits into one message. */
export async function feedbackAfter(
  db: Connection,
  key: AttemptKey,
  after: number,
): Promise<work.Feedback[]> {
  const rows = await rowsOf(db, key)
    .select(sql<number>`octet_length(coalesce(whole_body, body))`.as('bytes'))
    .select(sql<boolean>`whole_body is not null`.as('is_long'))
    .where('number', '>', after)
    .orderBy('number')
    .execute();
  const page: work.Feedback[] = [];
  let bytes = 0;
  for (const row of rows) {
    bytes += row.bytes;
    if (page.length > 0 && bytes > FEEDBACK_BYTES_MAX) break;
    page.push(feedbackOf(row.is_long ? { ...row, body: await wholeBody(db, key, row.number) } : row));
  }
  return page;
}

/** The comments and reviews from Gitea whose newest version has this word. Replies through the REST API are not among them. */
export async function listCommentsWith(
  db: Connection,
  { taskId, attempt }: AttemptKey,
  word: string,
): Promise<{ author: string; body: string }[]> {
  const { rows } = await sql<{ author: string; body: string }>`
    select author, body from (
      select distinct on (kind, split_part(source_id, ':', 1)) number, author, coalesce(whole_body, body) as body
      from task_feedback
      where (task_id, attempt) = (${taskId}, ${attempt}) and kind in ('comment', 'review', 'line_comment')
        and author is not null and source_id ~ '^[0-9]+(:[0-9]+)?$'
      order by kind, split_part(source_id, ':', 1), number desc
    ) newest where body ilike ${`%${word}%`} order by number desc limit ${work.WORK_ITEMS_MAX}`.execute(db);
  return rows.toReversed();
}

async function wholeBody(db: Connection, key: AttemptKey, number: number): Promise<string> {
  const query = rowsOf(db, key).select('whole_body').where('number', '=', number);
  const row = await query.executeTakeFirstOrThrow();
  return row.whole_body ?? row.body;
}

function rowsOf(db: Connection, key: AttemptKey) {
  return db
    .selectFrom('task_feedback')
    .select(['number', 'kind', 'author', 'body', 'path', 'line', 'attachments', 'created_at'])
    .where(ofAttempt(key))
    .limit(work.WORK_ITEMS_MAX);
}

type Row = Awaited<ReturnType<ReturnType<typeof rowsOf>['executeTakeFirstOrThrow']>>;

/** Only `addFeedback` writes the kind and the attachments. */
function feedbackOf({ number, kind, author, body, path, line, ...row }: Row): work.Feedback {
  const attachments = row.attachments as work.Attachment[];
  return {
    number,
    kind: kind as work.Feedback['kind'],
    author,
    body,
    path,
    line,
    ...(attachments.length > 0 && { attachments }),
    created_at: row.created_at.toISOString(),
  };
}
