import { work } from '@whoosh/contracts';
import { canonicalJson, visibleMarkdown } from '@whoosh/stdx';
import { saveConsents } from '../tasks/consent-store.ts';
import { type Shared } from '../tasks/shared.ts';
import { type DueAttempt } from '../tasks/work-store.ts';
import { allowedPaths } from './domain/commands.ts';
import { type UserComment } from './domain/user-comment.ts';

/**
 * Stores what the comments allow now, so deleting or editing one withdraws its consent. Returns undefined when nothing has changed.
 *
 * @param comments all of the attempt, oldest first
 */
export async function updateConsents(
  { db, access }: Pick<Shared, 'db' | 'access'>,
  due: DueAttempt,
  comments: readonly UserComment[],
  names: readonly string[],
): Promise<work.Consent[] | undefined> {
  const candidates = comments.filter(({ isOwn, body }) => !isOwn && /\sallow\s/i.test(body));
  const consents: work.Consent[] = [];
  for (const [by, own] of Map.groupBy(candidates, ({ author }) => author.login)) {
    const paths = [...new Set(own.flatMap(({ body }) => allowedPaths(visibleMarkdown(body), names)))];
    if (paths.length > 0 && (await access.refusalOf(due.giteaId, by)) === undefined)
      consents.push({ by, paths: paths.slice(-work.CONSENT_FILES_MAX) });
  }
  if (canonicalJson(consents) === canonicalJson(due.consents ?? [])) return undefined;
  await saveConsents(db, due, consents);
  return consents;
}
