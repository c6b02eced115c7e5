import { type work } from '@whoosh/contracts';
import { type AttemptKey } from '../tasks/domain/work.ts';
import { listCommentsWith } from '../tasks/feedback-store.ts';
import { type Shared } from '../tasks/shared.ts';
import { allowedPaths } from './domain/commands.ts';

/** Only comments of people with write access become feedback, so their authors are checked already. */
export async function readConsents(
  { db, access }: Pick<Shared, 'db' | 'access'>,
  key: AttemptKey,
): Promise<work.Consent[]> {
  const comments = await listCommentsWith(db, key, 'allow');
  const names = comments.length === 0 ? [] : await access.account.names();
  return comments
    .map(({ author, body }) => ({ by: author, paths: allowedPaths(body, names) }))
    .filter(({ paths }) => paths.length > 0);
}
