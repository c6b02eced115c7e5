import { workRules } from '@whoosh/contracts/work-kinds';
import { plural } from '@whoosh/stdx/words';
import { useEffect, useRef, useState } from 'preact/hooks';
import { addressOf, workAddress } from '../../live/address.ts';
import { dollars } from '../../live/format.ts';
import type { LiveData } from '../../live/live-data.ts';
import { useObservable } from '../../live/observable.ts';
import { setFilters, useAddress } from '../../live/use-address.ts';
import { useParts, useResource } from '../../live/use-resource.ts';
import { type Usage, usagePath, type UsageSummary } from '../../live/usage.ts';
import { type Task } from '../../live/views.ts';
import { Ago, Empty } from '../../parts/bits.tsx';
import { Icon } from '../../parts/icon.tsx';
import { useKeys, useRowKeys } from '../../parts/keys.ts';
import { PageHeader } from '../../parts/page-header.tsx';
import { referenceOf, STATES, TaskStateChip } from './state.tsx';
import { type TaskFilters, useTaskList } from './use-task-list.ts';

const ROWS = '.task-rows a.row';
const TYPING_PAUSE_MS = 250;
const SEARCH_CHARACTERS_MAX = 200;

export function TasksView({ live }: { live: LiveData }) {
  const { query } = useAddress();
  const state = query.get('state') ?? '';
  const filters = {
    q: query.get('q') ?? '',
    state: Object.hasOwn(STATES, state) ? state : '',
    repository_id: query.get('repository') ?? '',
  };
  const { tasks, error, hasMore, isLoadingMore, loadMore } = useTaskList(live, filters);
  const ended = tasks?.filter((task) => task.state !== 'working').length;
  const usage = useResource<UsageSummary>(live, usagePath({ by: 'task' }), ended).data;
  const costs = new Map(usage?.items.map((item) => [item.name, item]));
  useRowKeys(ROWS);
  const showMore = async () => {
    const first = await loadMore();
    // The button can disappear, and the keyboard goes on where the new rows begin.
    if (first)
      requestAnimationFrame(() =>
        document.getElementById(`task-${first.id}`)?.focus({ preventScroll: true }),
      );
  };
  return (
    <div class="task-list">
      <PageHeader title="Tasks" />
      <Filters live={live} filters={filters} />
      {error !== undefined && (
        <p class="refused" role="alert">
          Cannot load tasks: {error}
        </p>
      )}
      {tasks?.length === 0 && !hasMore && <NoTasks filters={filters} />}
      <ul class="rows task-rows">
        {tasks?.map((task) => (
          <Row key={task.id} task={task} cost={costs.get(task.id)} />
        ))}
      </ul>
      <div class="task-list-end">
        <p class="hint" role="status">
          {tasks === undefined && error === undefined && 'Loading tasks …'}
          {tasks !== undefined &&
            tasks.length > 0 &&
            `${hasMore ? 'The newest ' : ''}${plural(tasks.length, 'task')}`}
        </p>
        {hasMore && (
          <button
            type="button"
            aria-disabled={isLoadingMore}
            onClick={() => isLoadingMore || void showMore()}
          >
            Show more
          </button>
        )}
      </div>
    </div>
  );
}

function Filters({ live, filters }: { live: LiveData; filters: TaskFilters }) {
  useParts(live, 'repositories');
  const repositories = [...useObservable(live.repositories).values()].toSorted((a, b) =>
    a.full_name.localeCompare(b.full_name),
  );
  const [text, setText] = useState(filters.q);
  const input = useRef<HTMLInputElement>(null);
  useKeys({ '/': () => input.current?.select() });
  useEffect(() => setText((typed) => (typed.trim() === filters.q ? typed : filters.q)), [filters.q]);
  useEffect(() => {
    const timer = setTimeout(() => setFilters({ q: text.trim() }), TYPING_PAUSE_MS);
    return () => clearTimeout(timer);
  }, [text]);
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.key === 'Enter') setFilters({ q: text.trim() });
    if (event.key !== 'ArrowDown') return;
    event.preventDefault();
    document.querySelector<HTMLElement>(ROWS)?.focus();
  };
  return (
    <div class="task-filters" role="search">
      <input
        ref={input}
        type="search"
        aria-label="Search tasks"
        aria-keyshortcuts="/"
        placeholder="Search title, repository, #7 or @person"
        maxLength={SEARCH_CHARACTERS_MAX}
        value={text}
        onInput={(event) => setText(event.currentTarget.value)}
        onKeyDown={onKeyDown}
      />
      <select
        aria-label="State"
        value={filters.state}
        onChange={(event) => setFilters({ state: event.currentTarget.value })}
      >
        <option value="">All states</option>
        {Object.entries(STATES).map(([state, { name }]) => (
          <option key={state} value={state}>
            {name}
          </option>
        ))}
      </select>
      <select
        aria-label="Repository"
        value={filters.repository_id}
        onChange={(event) => setFilters({ repository: event.currentTarget.value })}
      >
        <option value="">All repositories</option>
        {repositories.map(({ id, full_name: name }) => (
          <option key={id} value={id}>
            {name}
          </option>
        ))}
      </select>
    </div>
  );
}

function NoTasks({ filters }: { filters: TaskFilters }) {
  if (Object.values(filters).some(Boolean)) {
    return (
      <Empty title="No task matches">
        <a href={addressOf('tasks')}>Show all tasks</a>
      </Empty>
    );
  }
  return (
    <Empty title="No tasks yet">
      An issue becomes a task when it gets the label <code>bzzz-task</code>, or when somebody assigns or
      mentions WHOOSH.
    </Empty>
  );
}

/** The sum of costs has only the most expensive tasks, so a row can be without one. */
function Row({ task, cost }: { task: Task; cost: Usage | undefined }) {
  const { pull_request: pull } = task;
  const about = [
    referenceOf(task),
    task.requested_by,
    workRules(task).leadsProject && 'project',
    task.step && `step ${task.step.step}`,
    task.attempt > 1 && `attempt ${task.attempt}`,
  ];
  return (
    <li>
      <a class="row" id={`task-${task.id}`} href={workAddress(task)}>
        <span class="task-state">
          <TaskStateChip task={task} />
        </span>
        <span class="task-name">
          <span class="cut" title={task.title}>
            {task.title}
          </span>
          <small class="cut">{about.filter(Boolean).join(' · ')}</small>
        </span>
        <small class="task-pull">
          {pull && (
            <>
              <Icon name="pull" /> <span class="unseen">pull request</span>#{pull.number}
            </>
          )}
        </small>
        <small class="task-cost">
          {cost && `${cost.estimated_usd ? '≈ ' : ''}${dollars(cost.cost_usd)}`}
        </small>
        <Ago at={task.updated_at} />
      </a>
    </li>
  );
}
