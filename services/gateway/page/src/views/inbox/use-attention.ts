import type { LiveData } from '../../live/live-data.ts';
import { useNow, useObservable } from '../../live/observable.ts';
import { attentionOf, type AttentionItem } from './attention.ts';

/** The items now. The component is rendered again when they can have changed. */
export function useAttention(live: LiveData): AttentionItem[] {
  const nowMs = useNow(2_000);
  useObservable(live.connection);
  useObservable(live.api.limitedUntilMs);
  useObservable(live.errors);
  useObservable(live.health);
  useObservable(live.deadLetters);
  useObservable(live.repositories);
  useObservable(live.tasks);
  useObservable(live.councils);
  useObservable(live.teams);
  useObservable(live.deployments);
  useObservable(live.scaling);
  useObservable(live.agents);
  return attentionOf(live, nowMs);
}

/** While this is true, an empty list of items does not mean that all is well. */
export function useIsWorkLoading(live: LiveData): boolean {
  const loaded = useObservable(live.loaded);
  return !loaded.has('tasks') || !loaded.has('teams') || !loaded.has('councils');
}
