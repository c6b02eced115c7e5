import { type tasks } from '@whoosh/contracts';
import { type Connection } from '@whoosh/db';
import { ofAttempt } from '../base/row-keys.ts';
import { type BriefKey } from './store.ts';
import { visibleOrder } from '../tasks/domain/hidden-text.ts';

/** The newest title and body that a user with write access stands for, as Gitea shows them. The task can have a text that somebody else has edited. */
export async function readBriefText(db: Connection, { taskId, attempt }: BriefKey): Promise<tasks.TaskOrder> {
  const row = await db
    .selectFrom('task_attempts as first')
    .leftJoin('briefs as brief', (join) =>
      join.onRef('brief.task_id', '=', 'first.task_id').onRef('brief.attempt', '=', 'first.attempt'),
    )
    .select(['first.title', 'first.body', 'brief.edited_text'])
    .where('first.task_id', '=', taskId)
    .where('first.attempt', '=', attempt)
    .executeTakeFirst();
  if (row !== undefined) return visibleOrder((row.edited_text as tasks.TaskOrder | null) ?? row);
  // An old attempt can be without a stored text, and nobody has checked the present one.
  const { title } = await db
    .selectFrom('tasks')
    .select('title')
    .where('id', '=', taskId)
    .executeTakeFirstOrThrow();
  return visibleOrder({ title, body: '' });
}

/** The adopted edits that have changed what the brief asks for. */
export async function countBriefChanges(db: Connection, key: BriefKey): Promise<number> {
  const { count } = await db
    .selectFrom('brief_points')
    .select(({ fn }) => fn.countAll().as('count'))
    .where(ofAttempt(key))
    .where('kind', '=', 'changed_brief')
    .executeTakeFirstOrThrow();
  return Number(count);
}
