import type { ReplyOf, usage } from '@whoosh/contracts';
import { useEffect, useState } from 'preact/hooks';
import { messageOf } from './api.ts';
import type { LiveData } from './live-data.ts';
import { useObservable } from './observable.ts';

export type UsageSummary = ReplyOf<typeof usage.usageSummary>;
export type Usage = UsageSummary['items'][number];

const EVERY_MS = 15_000;

interface UsageQuery {
  readonly by: 'model' | 'task' | 'repository' | 'day';
  readonly task_id?: string;
}

export function usagePath(query: UsageQuery): string {
  return `/api/v1/usage?${new URLSearchParams({ ...query }).toString()}`;
}

/** All tokens, also those that the provider had in its cache. */
export function tokensOf({ tokens }: Pick<Usage, 'tokens'>): number {
  return tokens.input + tokens.cache_read + tokens.cache_write + tokens.output;
}

/** Loads what agents spend, and loads it again while the view is open. The last numbers stay after an error. */
export function useUsage(
  live: LiveData,
  query: UsageQuery,
): { readonly summary: UsageSummary | undefined; readonly error: string } {
  const [summary, setSummary] = useState<UsageSummary>();
  const [error, setError] = useState('');
  const path = usagePath(query);
  const epoch = useObservable(live.epoch);
  useEffect(() => {
    let isOpen = true;
    const load = async () => {
      try {
        const loaded = await live.api.get<UsageSummary>(path, EVERY_MS / 2);
        if (isOpen) setSummary(loaded);
        if (isOpen) setError('');
      } catch (cause) {
        if (isOpen) setError(messageOf(cause));
      }
    };
    void load();
    const timer = setInterval(() => {
      if (document.visibilityState === 'visible') void load();
    }, EVERY_MS);
    return () => {
      isOpen = false;
      clearInterval(timer);
    };
  }, [live, path, epoch]);
  return { summary, error };
}
