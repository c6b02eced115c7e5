import { useEffect } from 'preact/hooks';
import { workAddress } from '../../live/address.ts';
import type { Page } from '../../live/api.ts';
import type { LiveData } from '../../live/live-data.ts';
import { useObservable } from '../../live/observable.ts';
import { replaceAddress } from '../../live/use-address.ts';
import { useResource } from '../../live/use-resource.ts';
import { type Task } from '../../live/views.ts';
import { Empty, Unloaded } from '../../parts/bits.tsx';

/**
 * Leads to the page of an issue's task, as soon as the monitor has read the issue.
 *
 * @param issue `<id of the repository>.<number>`
 */
export function FollowWork({ live, issue }: { live: LiveData; issue: string }) {
  const [repositoryId = '', number = ''] = issue.split('.');
  const query = new URLSearchParams({ repository_id: repositoryId, number }).toString();
  const { data, error, isMissing } = useResource<Page<Task>>(live, `/api/v1/tasks?${query}`);
  const task = [...useObservable(live.tasks).values(), ...(data?.items ?? [])].find(
    (one) => one.repository_id === repositoryId && String(one.number) === number,
  );
  const address = task && workAddress(task);
  useEffect(() => {
    if (address) replaceAddress(address);
  }, [address]);
  if (isMissing)
    return <Empty title="No such issue">It does not exist, or you may not read its repository.</Empty>;
  if (data === undefined) return <Unloaded what="the issue" error={error} />;
  return (
    <Empty title={`WHOOSH has no task for issue #${number} yet`}>
      This page opens the task as soon as WHOOSH has read the issue. <a href="#/tasks">All tasks</a>
    </Empty>
  );
}
