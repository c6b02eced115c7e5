/** Writes the title, the text and the draft mark of a pull request. What a person has edited stays. */
import { type PullRequest } from '@whoosh/forge';
import { type DraftMark, mustMark } from './domain/draft.ts';
import { confirmed, eitherOf, isOwn, isOwnByEarlierRelease, isUpToDate } from './domain/own-text.ts';
import { type PublishDeps, type PullContext } from './pull-context.ts';
import { AttemptEnded, requireWanted } from './require-wanted.ts';

export interface WantedText {
  readonly title: string;
  readonly body: string;
  readonly draft: Omit<DraftMark, 'isMarked'>;
}

/** Returns the pull request as it is afterwards. Throws `AttemptEnded`, also when the pull request has changed since it was judged. */
export async function writeText(
  deps: PublishDeps,
  context: PullContext,
  judged: PullRequest,
  wanted: WantedText,
): Promise<PullRequest> {
  const { remote, shown, task } = context;
  await adoptEarlierText(context, judged, wanted.title);
  const isMarking = mustMark(shown.value.draft, wanted.draft);
  const changesOf = (pull: PullRequest) => {
    const [title, body] = (['title', 'body'] as const).map((part) => {
      const known = shown.value[part];
      return isOwn(known, pull[part]) && !isUpToDate(known, pull[part], wanted[part]);
    });
    return { title, body, isDraft: isMarking ? wanted.draft.isWanted : pull.isDraft };
  };
  let pull = judged;
  let changes = changesOf(pull);
  if (changes.title || changes.body || changes.isDraft !== pull.isDraft) {
    // Gitea has no conditional edit. Reading again leaves the least time for a push or an edit that would be missed.
    const present = await remote.pulls.find(pull.number);
    if (present?.state !== 'open' || present.headCommit !== judged.headCommit)
      throw new AttemptEnded('the pull request has changed');
    changes = changesOf(present);
    await requireWanted(deps, task);
    await shown.save({
      ...(changes.title && { title: eitherOf(present.title, wanted.title) }),
      ...(changes.body && { body: eitherOf(present.body, wanted.body) }),
      ...(isMarking && { draft: undefined }),
    });
    pull = await remote.pulls.update(pull.number, {
      title: changes.title ? wanted.title : present.title,
      ...(changes.body && { body: wanted.body }),
      isDraft: changes.isDraft,
    });
  }
  await shown.save({
    ...(changes.title && { title: confirmed(wanted.title, pull.title) }),
    ...(changes.body && { body: confirmed(wanted.body, pull.body) }),
    ...(isMarking && { draft: { ...wanted.draft, isMarked: pull.isDraft } }),
  });
  return pull;
}

/** Takes over the title and text that a monitor of an earlier release has written. */
async function adoptEarlierText(
  { due: { earlierTexts }, shown }: PullContext,
  { title, body }: PullRequest,
  wantedTitle: string,
): Promise<void> {
  if (isOwn(shown.value.body, body)) return;
  // That monitor stores no digest between opening the pull request and its first edit.
  const isUntouched = earlierTexts.length === 0 && shown.value.body === undefined;
  if (isUntouched || isOwnByEarlierRelease(earlierTexts, title, body))
    return shown.save({ title: eitherOf(title), body: eitherOf(body) });
  if (shown.value.body !== undefined) return;
  const isOwnBody = isOwnByEarlierRelease(earlierTexts, wantedTitle, body);
  await shown.save({ title: eitherOf(wantedTitle), body: isOwnBody ? eitherOf(body) : eitherOf() });
}
