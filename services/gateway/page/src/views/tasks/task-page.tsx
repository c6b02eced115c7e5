import type { LiveData } from '../../live/live-data.ts';
import { useObservable } from '../../live/observable.ts';
import { PageHeader } from '../../parts/page-header.tsx';

export function TaskPage({ live, id }: { live: LiveData; id: string }) {
  const task = useObservable(live.tasks).get(id);
  return <PageHeader title={task?.title ?? 'Task'} parent={{ name: 'Tasks', href: '#/tasks' }} />;
}
