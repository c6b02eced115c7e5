/** The one way to open or edit a pull request of WHOOSH: of a task, a plan, a project or a setup. What a person has edited or marked stays. */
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
 * @param isOwnMark true when the caller has just made sure that no person has marked it as a draft
 * @param save stores the changed parts. It runs before and after the request, so that a crash turns no text into that of a person
 */
export async function ensurePullRequest(
  remote: ForgeRepository,
  pull: PullRequest | Branches,
  wanted: Content,
  {
    own = {},
    save = async () => {},
    isOwnMark = false,
  }: {
    readonly own?: OwnParts;
    readonly isOwnMark?: boolean;
    readonly save?: (changed: OwnParts) => Promise<unknown>;
  } = {},
): Promise<PullRequest> {
  const { pulls } = remote;
  if (!('number' in pull)) {
    await save({ title: eitherOf(wanted.title), body: eitherOf(wanted.body) });
    try {
      const opened = await keepOldest(remote, await pulls.create({ ...pull, ...wanted }), pull);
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
  const writesTitle =
    changesTitle(own, pull, wanted) && (isOwnMark || !(await isMarkedByPerson(remote, pull)));
  const parts = outdatedParts(own, pull, wanted).filter((part) => writesTitle || part === 'body');
  if (!writesTitle && parts.length === 0) return pull;
  await save(Object.fromEntries(parts.map((part) => [part, eitherOf(pull[part], wanted[part])])));
  const { body, isDraft } = wanted;
  const title = parts.includes('title') ? wanted.title : pull.title;
  const written = await pulls.update(
    pull.number,
    writesTitle ? { title, isDraft, ...(parts.includes('body') && { body }) } : { body },
  );
  await save(Object.fromEntries(parts.map((part) => [part, confirmed(wanted[part], written[part])])));
  return written;
}

/** The mark of a draft is part of the title. */
export function changesTitle(own: OwnParts, pull: Content, wanted: Content): boolean {
  return pull.isDraft !== wanted.isDraft || outdatedParts(own, pull, wanted).includes('title');
}

/** A person who writes the title of a draft has chosen its mark too, also when WHOOSH had set one before. */
export async function isMarkedByPerson({ issues }: ForgeRepository, pull: PullRequest): Promise<boolean> {
  if (!pull.isDraft) return false;
  const { titleEditor } = await issues.getTimeline(pull.number);
  return titleEditor !== undefined && titleEditor?.id !== pull.author?.id;
}

/** Gitea opens two pull requests when both requests arrive at once. */
async function keepOldest(
  remote: ForgeRepository,
  opened: PullRequest,
  { base, head }: Branches,
): Promise<PullRequest> {
  const oldest = await remote.pulls.findOwn(base, head);
  if (oldest?.state !== 'open' || oldest.number >= opened.number) return opened;
  await remote.pulls.close(opened.number);
  return oldest;
}

function outdatedParts(own: OwnParts, pull: Content, wanted: Content): (keyof OwnParts)[] {
  return (['title', 'body'] as const).filter(
    (part) => isOwn(own[part], pull[part]) && !isUpToDate(own[part], pull[part], wanted[part]),
  );
}
