/**
 * When WHOOSH changes the draft mark of a pull request. Only a person removes a person's mark. After a person has removed
 * that of WHOOSH, only news bring it back.
 */
import { type Evidence } from './evidence.ts';
import { type Readiness } from './readiness.ts';

export interface DraftMark {
  readonly isWanted: boolean;
  /** What Gitea has shown last. Not every server can mark a draft. */
  readonly isMarked: boolean;
  /** Whether a person has made the last change of the mark. */
  readonly isByPerson?: boolean;
  /** Changes with each commit of an agent, and with each feedback. */
  readonly cacheKey: string;
}

export function isDraftWanted(readiness: Readiness, { head, change }: Evidence, isDraft: boolean): boolean {
  // Gitea does not merge a draft, and a merge of the base brings nothing new to read. So the mark stays while its checks run.
  if (readiness.state === 'waiting' && readiness.on === 'checks' && head !== change) return isDraft;
  return readiness.state !== 'ready';
}

/**
 * A ready pull request gets no mark for the rounds that people ask for: they know of them, and each change of the title would notify them.
 *
 * @param news the feedback since it was last ready
 */
export function isAskedFor(news: readonly { readonly author: string | null }[]): boolean {
  return news.length > 0 && news.every(({ author }) => author !== null);
}

/** A mark that is not as WHOOSH has left it is the choice of a person. */
export function observeMark(last: DraftMark | undefined, isDraft: boolean): DraftMark | undefined {
  return last === undefined || last.isMarked === isDraft
    ? last
    : { ...last, isMarked: isDraft, isByPerson: true };
}

export function isPersonsMark(mark: DraftMark | undefined): boolean {
  return mark?.isMarked === true && mark.isByPerson === true;
}

/** @param last undefined when WHOOSH does not know whether its last change has arrived */
export function mustMark(
  last: DraftMark | undefined,
  now: Pick<DraftMark, 'isWanted' | 'cacheKey'>,
): boolean {
  return !isPersonsMark(last) && (last?.isWanted !== now.isWanted || last.cacheKey !== now.cacheKey);
}
