import { type TimelineEvent } from '@whoosh/forge';

/** Who set the label that the issue has now, and who reopened the issue last after that. */
export function labelEvents(label: string, timeline: readonly TimelineEvent[]): TimelineEvent[] {
  // Gitea allows several labels with the same name, so only the id tells which one was removed.
  const setAt = new Map<number, number>();
  for (const [index, event] of timeline.entries()) {
    if (event.type === 'reopened' || event.label !== label) continue;
    if (event.type === 'label_set') setAt.set(event.labelId, index);
    else setAt.delete(event.labelId);
  }
  if (setAt.size === 0) return [];
  const newest = Math.max(...setAt.values());
  const reopened = timeline.slice(newest).findLast(({ type }) => type === 'reopened');
  return [timeline[newest], reopened].filter((event) => event !== undefined);
}
