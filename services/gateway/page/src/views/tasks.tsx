import { compact } from '../live/format.ts';
import type { Deployment, LiveData, Task } from '../live/live-data.ts';
import { useObservable } from '../live/observable.ts';
import { tokensOf, type Usage } from '../live/usage.ts';
import { AgentLink } from '../parts/agent-link.tsx';
import { Ago, EmptyList, LoadError } from '../parts/bits.tsx';
import { Chip } from '../parts/chip.tsx';
import { Cost } from '../parts/cost.tsx';
import { inline } from '../parts/markdown.ts';
import { ViewCount } from '../parts/view-count.tsx';
import { followAddress } from './new-work/follow-work.tsx';
import { ProviderWait } from '../parts/work/provider-wait.tsx';
import { RepositoryProblems, RepositoryStatus } from './system/settings/repository-status.tsx';
import { IssueLink, PullRequestLink } from '../parts/work/task-links.tsx';
import { stateOf, waitsFor } from '../parts/work/waits-for.ts';

export function TasksView({ live }: { live: LiveData }) {
  useObservable(live.tasks);
  useObservable(live.teams);
  useObservable(live.councils);
  useObservable(live.deployments);
  const known = [...useObservable(live.repositories).values()];
  const repositories = new Map(known.map((one) => [one.full_name, one]));
  const groups = Map.groupBy(live.tasks.newest, (task) => task.repository ?? task.source_type);
  for (const { full_name, removed_at } of known) {
    if (removed_at === null && !groups.has(full_name)) groups.set(full_name, []);
  }
  if (groups.size === 0) {
    return (
      <EmptyList live={live} part="repositories" title="No repositories yet">
        <a href="#repositories">Add a repository</a>. Its issues with a CHORUS label then appear here.
      </EmptyList>
    );
  }
  return (
    <div class="tasks">
      <ViewCount live={live} view="tasks" />
      <LoadError live={live} part="tasks" />
      {[...groups].map(([name, tasks]) => {
        const repository = repositories.get(name);
        return (
          <section key={name} class="card">
            <header>
              <h3>{name}</h3>
              {repository && <RepositoryStatus repository={repository} />}
            </header>
            {repository && <RepositoryProblems repository={repository} />}
            {tasks.length === 0 ? (
              <p class="hint">
                No tasks. Add the label <code>chorus-entrypoint</code> or <code>bzzz-task</code> to an issue.
              </p>
            ) : (
              <TaskTable live={live} tasks={tasks} />
            )}
            {tasks.length > 0 && (
              <p class="hint">
                Is an issue missing? Only issues with the label <code>chorus-entrypoint</code> or{' '}
                <code>bzzz-task</code> are here.
              </p>
            )}
          </section>
        );
      })}
    </div>
  );
}

/** Open issues first, then by number, the highest first. */
function byState(a: Task, b: Task): number {
  if (a.issue_state !== b.issue_state) return a.issue_state === 'open' ? -1 : 1;
  return (b.number ?? 0) - (a.number ?? 0);
}

function TaskTable({ live, tasks }: { live: LiveData; tasks: readonly Task[] }) {
  return (
    <table>
      <thead>
        <tr>
          <th>Issue</th>
          <th>Kind</th>
          <th>State</th>
          <th>Waits for</th>
          <th>Cost</th>
          <th>Labels</th>
          <th>Changed</th>
        </tr>
      </thead>
      <tbody>
        {tasks.toSorted(byState).map((task) => (
          <TaskRow key={task.id} live={live} task={task} />
        ))}
      </tbody>
    </table>
  );
}

function TaskRow({ live, task }: { live: LiveData; task: Task }) {
  const cost = undefined as Usage | undefined;
  const agent = newestAgent(live, task);
  return (
    <tr>
      <td class="main">
        <IssueLink task={task} />
        {task.attempt > 1 && <small> attempt {task.attempt}</small>}
        {task.pull_request && <PullRequestLink {...task.pull_request} />}
        {task.brief && task.repository_id !== null && task.number !== null && (
          <small>
            {' '}
            <a href={`#${followAddress(task.repository_id, task.number)}`}>steps and criteria</a>
          </small>
        )}
        {agent && (
          <small>
            <AgentLink id={agent.agent_id}>
              {agent.desired === 'present' ? 'watch' : 'work of'} the {agent.role}
            </AgentLink>
          </small>
        )}
      </td>
      <td data-label="Kind">{task.kind}</td>
      <td data-label="State">
        <Chip state={stateOf(task)} />
      </td>
      <td data-label="Waits for" class="waits-for">
        <span>
          {task.provider_wait ? <ProviderWait wait={task.provider_wait} /> : inline(waitingText(live, task))}
        </span>
      </td>
      <td data-label="Cost" title={cost && `${tokensOf(cost).toLocaleString('en')} tokens`}>
        {cost ? <Cost usage={cost} /> : '–'}
        {cost && <small> {compact(tokensOf(cost))} tokens</small>}
      </td>
      <td data-label="Labels" class="labels">
        {task.labels.map((label) => (
          <span key={label}>{label}</span>
        ))}
      </td>
      <td data-label="Changed">
        <Ago at={task.updated_at} />
      </td>
    </tr>
  );
}

/** The agent of the present or last round. */
function newestAgent(live: LiveData, { id }: Task): Deployment | undefined {
  return [...live.deployments.value.values()]
    .filter(({ task_id: taskId, owner_kind: kind }) => taskId === id && kind === 'team')
    .toSorted((a, b) => b.created_at.localeCompare(a.created_at))[0];
}

function waitingText(live: LiveData, task: Task): string {
  const council = task.council_id === null ? undefined : live.councils.value.get(task.council_id);
  const team = task.assigned_team_id === null ? undefined : live.teams.value.get(task.assigned_team_id);
  return waitsFor(task, { council, team }) ?? '–';
}
