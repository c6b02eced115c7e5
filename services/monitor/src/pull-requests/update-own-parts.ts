/** The one way to edit a pull request of WHOOSH: of a task, a plan or a project. A title or text that a person has edited stays. */
import { type ForgeRepository, type PullRequest } from '@whoosh/forge';
import { confirmed, eitherOf, isOwn, isUpToDate, type OwnText } from './domain/own-text.ts';

/** What WHOOSH has written. A part that is missing counts as a person's. */
export interface OwnParts {
  readonly title?: OwnText | undefined;
  readonly body?: OwnText | undefined;
}

type Content = Pick<PullRequest, 'title' | 'body' | 'isDraft'>;

export function needsUpdate(own: OwnParts, pull: Content, wanted: Content): boolean {
  return outdatedParts(own, pull, wanted).length > 0 || pull.isDraft !== wanted.isDraft;
}

/**
 * Returns the pull request as it is afterwards.
 *
 * @param save stores the changed parts. It runs before and after the request, so that a crash turns no text into that of a person
 */
export async function updateOwnParts(
  { pulls }: ForgeRepository,
  pull: PullRequest,
  wanted: Content,
  { own, save }: { readonly own: OwnParts; readonly save: (changed: OwnParts) => Promise<unknown> },
): Promise<PullRequest> {
  if (!needsUpdate(own, pull, wanted)) return pull;
  const parts = outdatedParts(own, pull, wanted);
  await save(Object.fromEntries(parts.map((part) => [part, eitherOf(pull[part], wanted[part])])));
  const written = await pulls.update(pull.number, {
    title: parts.includes('title') ? wanted.title : pull.title,
    ...(parts.includes('body') && { body: wanted.body }),
    isDraft: wanted.isDraft,
  });
  await save(Object.fromEntries(parts.map((part) => [part, confirmed(wanted[part], written[part])])));
  return written;
}

function outdatedParts(own: OwnParts, pull: Content, wanted: Content): (keyof OwnParts)[] {
  return (['title', 'body'] as const).filter(
    (part) => isOwn(own[part], pull[part]) && !isUpToDate(own[part], pull[part], wanted[part]),
  );
}
