import type { LiveData, Task } from '../../live/live-data.ts';
import { useObservable } from '../../live/observable.ts';
import { AgentLink } from '../../parts/agent-link.tsx';
import { Chip } from '../../parts/chip.tsx';
import { inline } from '../../parts/markdown.ts';
import { ProviderWait } from '../../parts/work/provider-wait.tsx';
import { StopButton } from '../../parts/work/stop-button.tsx';
import { IssueLink } from '../../parts/work/task-links.tsx';
import { stateOf, waitsFor } from '../../parts/work/waits-for.ts';
import { BriefDetails, BriefNow } from './brief-details.tsx';
import { briefSteps, workSteps } from './work-steps.ts';

/** The address of the view that follows an issue. */
export function followAddress(repositoryId: string, number: number): string {
  return `new/${repositoryId}.${number}`;
}

/** Shows how far the work on one issue is, and what the user can do next. */
export function FollowWork({
  live,
  repositoryId,
  number,
}: {
  live: LiveData;
  repositoryId: string;
  number: number;
}) {
  const tasks = [...useObservable(live.tasks).values()];
  const task = tasks.find((one) => one.repository_id === repositoryId && one.number === number);
  const team = useObservable(live.teams).get(task?.assigned_team_id ?? '');
  const brief = useObservable(live.briefs).get(task?.id ?? '');
  const council = useObservable(live.councils).get(brief?.council_id ?? task?.council_id ?? '');
  const deployments = [...useObservable(live.deployments).values()];
  const hasCodingAgent = [...useObservable(live.agents).values()].some(
    ({ source, status }) => source === 'profile' && status === 'online',
  );
  const agent = deployments.find(({ task_id: id, desired }) => id === task?.id && desired === 'present');
  const steps = task?.brief
    ? briefSteps(task.brief.stage, task.pull_request, brief?.steps)
    : workSteps(task?.kind === 'brief' ? 'brief' : 'work', task, hasCodingAgent);
  return (
    <article class="card follow-work">
      <header>
        <h3>{task ? <IssueLink task={task} /> : `Issue #${number}`}</h3>
        {task && <Chip state={stateOf(task)} />}
      </header>
      <ol class="steps" aria-label="Progress">
        {steps.map(({ name, state }) => (
          <li key={name} class={state} aria-current={state === 'now' ? 'step' : undefined}>
            {name}
          </li>
        ))}
      </ol>
      <div role="status">
        {task ? (
          <Next task={task} text={waitsFor(task, { team, council })} hasCodingAgent={hasCodingAgent} />
        ) : (
          <p>WHOOSH reads the issue …</p>
        )}
      </div>
      {task?.brief && <BriefDetails live={live} id={task.id} />}
      <footer>
        {council && council.artifacts.length > 0 && <a href="#councils">Read what the council has written</a>}
        {agent && <AgentLink id={agent.agent_id}>Watch the {agent.role}</AgentLink>}
        {team && <StopButton live={live} team={team} />}
        {council && <StopButton live={live} council={council} />}
      </footer>
    </article>
  );
}

function Next({ task, text, hasCodingAgent }: { task: Task; text: string | null; hasCodingAgent: boolean }) {
  const { pull_request: pull, status, kind } = task;
  if (task.stuck) return <p>{inline(task.stuck)}</p>;
  if (task.provider_wait)
    return (
      <p>
        Waits for <ProviderWait wait={task.provider_wait} />
      </p>
    );
  if (task.brief) return <BriefNow task={task} summary={task.brief} />;
  if (status === 'in_review' && pull?.state === 'draft') {
    return (
      <p>
        <a href={pull.url} target="_blank" rel="noreferrer noopener">
          Pull request #{pull.number}
        </a>{' '}
        is a draft
        {pull.draft_reason === undefined
          ? ' while WHOOSH checks it'
          : inline(`, because ${pull.draft_reason}`)}
        .
      </p>
    );
  }
  if (status === 'in_review' && pull) {
    return (
      <p>
        Your turn:{' '}
        <a href={pull.url} target="_blank" rel="noreferrer noopener">
          review pull request #{pull.number}
        </a>
        . Merge it, or request a change, and the agents continue.
      </p>
    );
  }
  if (status === 'completed' && kind === 'brief' && pull?.state === 'open') {
    return (
      <p>
        Your turn:{' '}
        <a href={pull.url} target="_blank" rel="noreferrer noopener">
          review the plan in pull request #{pull.number}
        </a>
        . Merge it, and agents work on its steps.
      </p>
    );
  }
  if (status === 'completed' && kind === 'brief' && !pull) {
    return hasCodingAgent ? (
      <p>The plan is ready. WHOOSH opens a pull request with it. If it cannot, a comment says why.</p>
    ) : (
      <p>
        The plan is ready. Nobody can work on its steps, because no coding agent is configured. So there is no
        pull request to merge. Set <code>WHOOSH_AGENT</code>, start WHOOSH again, and order a new plan.
      </p>
    );
  }
  if (status === 'completed') return <p>{kind === 'brief' ? 'Its issue shows the steps.' : 'Done.'}</p>;
  if (status === 'cancelled') return <p>Stopped. To start again, set the label of the issue again.</p>;
  if (task.not_started) return <p>{inline(task.not_started)}</p>;
  return <p>Waits for {text}</p>;
}
