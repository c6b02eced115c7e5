/** When WHOOSH changes the draft mark of a pull request. It acts only on news, so a person's own choice stays until then. */
import { type Evidence } from './evidence.ts';
import { type Readiness } from './readiness.ts';

export interface DraftMark {
  readonly isWanted: boolean;
  /** What Gitea has shown afterwards. Not every server can mark a draft. */
  readonly isMarked: boolean;
  /** Changes with each commit of an agent, and with each feedback. */
  readonly cacheKey: string;
}

export function isDraftWanted(readiness: Readiness, { head, change }: Evidence, isDraft: boolean): boolean {
  // Gitea does not merge a draft, and a merge of the base brings nothing new to read. So the mark stays while its checks run.
  if (readiness.state === 'waiting' && readiness.on === 'checks' && head !== change) return isDraft;
  return readiness.state !== 'ready';
}

/** @param last undefined when WHOOSH does not know whether its last change has arrived */
export function mustMark(last: DraftMark | undefined, now: Omit<DraftMark, 'isMarked'>): boolean {
  return last?.isWanted !== now.isWanted || last.cacheKey !== now.cacheKey;
}
