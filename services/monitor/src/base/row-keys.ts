/** The conditions for the keys that many tables share. */
import { type RawBuilder, sql, type SqlBool } from 'kysely';

export function ofAttempt(key: { readonly taskId: string; readonly attempt: number }): RawBuilder<SqlBool> {
  return sql`(task_id = ${key.taskId} and attempt = ${key.attempt})`;
}

export function ofIssue(key: {
  readonly repositoryId: string;
  readonly number: number;
}): RawBuilder<SqlBool> {
  return sql`(repository_id = ${key.repositoryId} and number = ${key.number})`;
}
