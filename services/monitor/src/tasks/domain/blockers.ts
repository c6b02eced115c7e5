/** The work on an issue waits while an open issue blocks it. */
import { workRules } from '@whoosh/contracts/work-kinds';
import { type Blocker } from '@whoosh/forge';
import { LIST_ITEMS_MAX, type StatusComment } from './status-comment.ts';
import { type Task } from './task.ts';

/** Names no issue of another repository: the readers of this one may not be allowed to see it. */
export function waitingText(blockers: readonly Blocker[], giteaId: number): string {
  const readable = blockers.filter((blocker) => blocker !== 'hidden');
  const here = readable.filter(({ repositoryId }) => repositoryId === giteaId).map(({ number }) => number);
  const isHidden = readable.length < blockers.length;
  const names = [
    ...here
      .toSorted((a, b) => a - b)
      .slice(0, LIST_ITEMS_MAX)
      .map((number) => `#${number}`),
    ...(here.length > LIST_ITEMS_MAX ? ['others'] : []),
    ...(here.length < readable.length ? ['an issue of another repository'] : []),
    ...(isHidden ? ['an issue that WHOOSH may not read'] : []),
  ];
  const advice = isHidden ? ' WHOOSH needs read access to see that an issue is closed.' : '';
  return `**Waiting**: this issue is blocked by ${names.join(', ')}. The work starts by itself when each blocker is closed or its dependency is removed.${advice}`;
}

export function isBlocked(task: Pick<Task, 'isBlocked'> | undefined): boolean {
  return task?.isBlocked === true;
}

/** Keeps the comment about the wait true. A question can be answered while the wait goes on. */
export function waitingComment(before: Task | undefined, task: Task): StatusComment | undefined {
  if (isBlocked(task)) return { topic: 'blocked', body: task.notStarted ?? '' };
  if (!isBlocked(before) || workRules(task.work).onlyAnswers) return undefined;
  return { topic: 'blocked', body: 'This issue no longer waits for another one.' };
}
