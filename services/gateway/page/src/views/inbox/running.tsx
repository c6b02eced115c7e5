import { workAddress } from '../../live/address.ts';
import { issueName } from '../../live/format.ts';
import type { LiveData } from '../../live/live-data.ts';
import { useObservable } from '../../live/observable.ts';
import { type Task } from '../../live/views.ts';
import { Chip } from '../../parts/chip.tsx';

const SHOWN_MAX = 8;

/** Work that goes on by itself. */
export function Running({ live }: { live: LiveData }) {
  const running = [...useObservable(live.tasks).values()]
    .filter((task) => task.issue_state === 'open' && task.removed_at === null && doing(task) !== undefined)
    .toSorted((a, b) => b.created_at.localeCompare(a.created_at));
  if (running.length === 0) return null;
  return (
    <section class="running">
      <h2>
        Running <small>{running.length}</small>
      </h2>
      <ul>
        {running.slice(0, SHOWN_MAX).map((task) => (
          <li key={task.id}>
            <a class="row" href={workAddress(task)} title={task.title}>
              <span class="cut">{task.title}</span>
              <small>{issueName(task)}</small>
              <Chip state={doing(task) ?? ''} tone={task.state === 'waiting' ? 'quiet' : 'busy'} />
            </a>
          </li>
        ))}
      </ul>
      {running.length > SHOWN_MAX && (
        <a class="more" href="#/tasks">
          All tasks
        </a>
      )}
    </section>
  );
}

function doing(task: Task): string | undefined {
  const { state, brief, pull_request: pull } = task;
  if (state === 'working') return brief?.stage ?? 'working';
  if (state === 'in_review') return pull?.state === 'draft' ? 'checking' : undefined;
  if (state !== 'waiting') return undefined;
  if (task.provider_wait) return 'waits for the model';
  return task.queued ? 'queued' : task.is_blocked ? 'blocked' : undefined;
}
