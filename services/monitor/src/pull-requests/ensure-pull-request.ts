/** The one way to open or edit a pull request of WHOOSH: of a task, a plan, a project or a setup. A title or text that a person has edited stays. */
import { type ForgeRepository, type PullRequest, isForgeError } from '@whoosh/forge';
import { confirmed, eitherOf, isOwn, isUpToDate, type OwnText } from './domain/own-text.ts';

/** What WHOOSH has written. A part that is missing counts as a person's. */
export interface OwnParts {
  readonly title?: OwnText | undefined;
  readonly body?: OwnText | undefined;
}

type Content = Pick<PullRequest, 'title' | 'body' | 'isDraft'>;

interface Branches {
  readonly base: string;
  readonly head: string;
}

export function needsUpdate(own: OwnParts, pull: Content, wanted: Content): boolean {
  return outdatedParts(own, pull, wanted).length > 0 || pull.isDraft !== wanted.isDraft;
}

/**
 * Returns the pull request as it is afterwards.
 *
 * @param pull the present one, or the branches of a new one
 * @param save stores the changed parts. It runs before and after the request, so that a crash turns no text into that of a person
 */
export async function ensurePullRequest(
  { pulls }: ForgeRepository,
  pull: PullRequest | Branches,
  wanted: Content,
  {
    own = {},
    save = async () => {},
  }: { readonly own?: OwnParts; readonly save?: (changed: OwnParts) => Promise<unknown> } = {},
): Promise<PullRequest> {
  if (!('number' in pull)) {
    await save({ title: eitherOf(wanted.title), body: eitherOf(wanted.body) });
    try {
      const opened = await pulls.create({ ...pull, ...wanted });
      await save({ title: confirmed(wanted.title, opened.title), body: confirmed(wanted.body, opened.body) });
      return opened;
    } catch (error) {
      // Gitea may respond with an error although the pull request exists.
      const mayExist = isForgeError(error, 'unreachable', 'server_error', 'conflict');
      const found = mayExist ? await pulls.findOwn(pull.base, pull.head) : undefined;
      if (found?.state !== 'open') throw error;
      return found;
    }
  }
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
