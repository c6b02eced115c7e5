/** The table `task_remarks`. Only the reconciliation of an attempt writes its rows. */
import { type Connection } from '@whoosh/db';
import { type Instant } from '@whoosh/stdx';
import { ofAttempt } from '../base/row-keys.ts';
import { type AttemptKey } from '../tasks/domain/work.ts';
import { type Judged, type UserComment } from './domain/user-comment.ts';

type Key = Pick<UserComment, 'kind' | 'id'>;

export class JudgedComments {
  readonly #db: Connection;
  readonly #attempt: AttemptKey;
  readonly #known: Map<string, Judged>;

  private constructor(db: Connection, attempt: AttemptKey, known: Map<string, Judged>) {
    this.#db = db;
    this.#attempt = attempt;
    this.#known = known;
  }

  static async read(db: Connection, { taskId, attempt }: AttemptKey): Promise<JudgedComments> {
    const rows = await db
      .selectFrom('task_remarks')
      .select(['kind', 'gitea_id', 'sha256', 'versions'])
      .where(ofAttempt({ taskId, attempt }))
      .execute();
    const known = new Map(rows.map(({ kind, gitea_id: id, ...judged }) => [`${kind} ${id}`, judged]));
    return new JudgedComments(db, { taskId, attempt }, known);
  }

  get({ kind, id }: Key): Judged | undefined {
    return this.#known.get(`${kind} ${id}`);
  }

  async save({ kind, id }: Key, judged: Judged): Promise<void> {
    const { taskId, attempt } = this.#attempt;
    await this.#db
      .insertInto('task_remarks')
      .values({ task_id: taskId, attempt, kind, gitea_id: id, ...judged })
      .onConflict((conflict) =>
        conflict.columns(['task_id', 'attempt', 'kind', 'gitea_id']).doUpdateSet(judged),
      )
      .execute();
    this.#known.set(`${kind} ${id}`, judged);
  }
}

/** Undefined for an attempt that began with this table. */
export async function upgradedAt(db: Connection, key: AttemptKey): Promise<Instant | undefined> {
  const row = await db
    .selectFrom('task_attempts')
    .select('upgraded_at')
    .where(ofAttempt(key))
    .executeTakeFirst();
  return row?.upgraded_at?.getTime();
}
