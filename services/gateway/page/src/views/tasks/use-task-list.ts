import { useMemo, useState } from 'preact/hooks';
import { messageOf, type Page } from '../../live/api.ts';
import type { LiveData } from '../../live/live-data.ts';
import { useObservable } from '../../live/observable.ts';
import { useResource } from '../../live/use-resource.ts';
import { type Task } from '../../live/views.ts';

export interface TaskFilters {
  readonly q: string;
  readonly state: string;
  readonly repository_id: string;
}

const PAGE_ITEMS = 50;

/** The tasks that were loaded for one search. */
interface Loaded {
  readonly tasks: Map<string, Task>;
  first?: Page<Task>;
  cursor: string | null;
}

/** Events change the loaded tasks in place. An event of any other task that could match loads the first page again. */
export function useTaskList(live: LiveData, filters: TaskFilters) {
  const given = Object.entries({ ...filters, limit: `${PAGE_ITEMS}` }).filter(([, value]) => value !== '');
  const path = `/api/v1/tasks?${new URLSearchParams(given).toString()}`;
  const [known, epoch] = [useObservable(live.tasks), useObservable(live.epoch)];
  const loaded = useMemo((): Loaded => ({ tasks: new Map(), cursor: null }), [path, epoch]);
  const [more, setMore] = useState<{ readonly of: Loaded; readonly error?: string }>();
  const fits = ({ state, repository_id: repository }: Task): boolean =>
    ['', state ?? filters.state].includes(filters.state) && ['', repository].includes(filters.repository_id);
  const version = [...known.values()]
    .filter((task) => fits(task) && !loaded.tasks.has(task.id))
    .reduce((sum, { revision }) => sum + revision, 0);
  const { data, error } = useResource<Page<Task>>(live, path, version);
  // After a change of rights, the page from before must not come back.
  const outdated = useMemo(() => data, [epoch]);
  if (data !== undefined && data !== loaded.first && data !== outdated) addFirstPage(loaded, data);
  const loadMore = async (): Promise<Task | undefined> => {
    setMore({ of: loaded });
    try {
      const page = await live.api.get<Page<Task>>(
        `${path}&cursor=${encodeURIComponent(loaded.cursor ?? '')}`,
      );
      for (const task of page.items) loaded.tasks.set(task.id, task);
      loaded.cursor = page.next_cursor;
      setMore(undefined);
      return page.items[0];
    } catch (cause) {
      setMore({ of: loaded, error: messageOf(cause) });
      return undefined;
    }
  };
  const tasks = [...loaded.tasks.values()]
    .map((task) => newer(task, known.get(task.id)))
    .filter(fits)
    .toSorted((a, b) => (a.id < b.id ? 1 : -1));
  const own = more?.of === loaded ? more : undefined;
  return {
    tasks: loaded.first && tasks,
    error: error ?? own?.error,
    hasMore: loaded.cursor !== null,
    isLoadingMore: own !== undefined && own.error === undefined,
    loadMore,
  };
}

/** When the page does not reach the loaded tasks, others may lie between them. Then the list begins anew. */
function addFirstPage(loaded: Loaded, page: Page<Task>): void {
  const last = page.items.at(-1);
  if (page.next_cursor === null || last === undefined || !loaded.tasks.has(last.id)) {
    loaded.tasks.clear();
    loaded.cursor = page.next_cursor;
  }
  for (const task of page.items) loaded.tasks.set(task.id, task);
  loaded.first = page;
}

function newer(task: Task, other: Task | undefined): Task {
  return other !== undefined && other.revision > task.revision ? other : task;
}
