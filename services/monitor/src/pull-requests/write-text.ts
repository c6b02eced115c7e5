/** Writes the title, the text and the draft mark of a pull request. What a person has edited stays. */
import { type PullRequest } from '@whoosh/forge';
import { type DraftMark, mustMark, isPersonsMark, observeMark } from './domain/draft.ts';
import { eitherOf, isOwn, isOwnByEarlierRelease } from './domain/own-text.ts';
import { type PublishDeps, type PullContext } from './pull-context.ts';
import { AttemptEnded, requireWanted, requireUnchanged } from './require-wanted.ts';
import {
  needsUpdate,
  type OwnParts,
  ensurePullRequest,
  changesTitle,
  isMarkedByPerson,
} from './ensure-pull-request.ts';

export interface WantedText {
  readonly title: string;
  readonly body: string;
  readonly draft: Pick<DraftMark, 'isWanted' | 'cacheKey'>;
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
  let mark = observeMark(shown.value.draft, judged.isDraft);
  const contentOf = ({ title, isDraft }: PullRequest) => ({
    title: isPersonsMark(mark) ? title : wanted.title,
    body: wanted.body,
    isDraft: mustMark(mark, wanted.draft) ? wanted.draft.isWanted : isDraft,
  });
  let pull = judged;
  if (changesTitle(shown.value, pull, contentOf(pull)) && (await isMarkedByPerson(remote, pull)))
    mark = { ...wanted.draft, isMarked: true, isByPerson: true };
  const isMarking = mustMark(mark, wanted.draft);
  if (needsUpdate(shown.value, pull, contentOf(pull))) {
    // Gitea has no conditional edit. Reading again leaves the least time for a push or an edit that would be missed.
    const present = await requireUnchanged(remote, judged);
    if (present.isDraft && !contentOf(present).isDraft && present.commentCount !== judged.commentCount)
      throw new AttemptEnded('the pull request has a new comment, which can keep it a draft');
    await requireWanted(deps, task);
    // Until the end, it is unknown who has set the mark.
    const save = (changed: OwnParts) => shown.save({ ...changed, draft: isMarking ? undefined : mark });
    pull = await ensurePullRequest(remote, present, contentOf(present), {
      own: shown.value,
      save,
      isOwnMark: true,
    });
  }
  await shown.save({
    draft: isMarking ? { ...wanted.draft, isMarked: pull.isDraft } : mark && { ...mark, ...wanted.draft },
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
