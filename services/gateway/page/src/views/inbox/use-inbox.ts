import type { LiveData, Part } from '../../live/live-data.ts';
import { useNow, useObservable } from '../../live/observable.ts';
import { isAdmin, mayWriteSomewhere } from '../../live/rights.ts';
import { useParts } from '../../live/use-resource.ts';
import { byUrgency, type InboxItem } from './item.ts';
import { systemItems } from './system-items.ts';
import { workItems } from './work-items.ts';

const ADMIN_PARTS: readonly Part[] = [
  'health',
  'dead letters',
  'repositories',
  'deployments',
  'scaling operations',
];

/** What needs this person now, the most urgent first. */
export function useInbox(live: LiveData): InboxItem[] {
  const session = useObservable(live.session);
  useParts(
    live,
    ...(isAdmin(session) ? ADMIN_PARTS : []),
    ...(mayWriteSomewhere(session) ? (['working agents'] as const) : []),
  );
  // The end of the beat is no event.
  useNow(5_000);
  useObservable(live.connection);
  useObservable(live.health);
  useObservable(live.deadLetters);
  useObservable(live.repositories);
  useObservable(live.deployments);
  useObservable(live.scaling);
  const work = workItems(useObservable(live.tasks), useObservable(live.agents).values(), session);
  return [...(isAdmin(session) ? systemItems(live) : []), ...work].toSorted(byUrgency);
}
