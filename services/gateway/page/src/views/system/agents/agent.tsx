import { activityOf } from '@whoosh/contracts/words';
import { useEffect } from 'preact/hooks';
import { workAddress } from '../../../live/address.ts';
import { compact, dollars, duration, percent, profileName } from '../../../live/format.ts';
import { latenessOf, openPromise, quietText } from '../../../live/lateness.ts';
import type { LiveData } from '../../../live/live-data.ts';
import { useNow, useObservable } from '../../../live/observable.ts';
import { beatMsOfTempo } from '../../../live/received-beats.ts';
import { tokensOf, useUsage } from '../../../live/usage.ts';
import { useParts, useResource } from '../../../live/use-resource.ts';
import { type Agent, type Deployment, type Task } from '../../../live/views.ts';
import { AgentLink } from '../../../parts/agent-link.tsx';
import { Ago, Empty } from '../../../parts/bits.tsx';
import { Chip, toneOf } from '../../../parts/chip.tsx';
import { Cost } from '../../../parts/cost.tsx';
import { PullRequestLink } from '../../../parts/pull-request-link.tsx';
import { Transcript } from '../../../parts/transcript/transcript.tsx';

/** One agent: who it is, what it works on, and what it says and does. */
export function AgentView({ live, agentId }: { live: LiveData; agentId: string }) {
  useParts(live, 'online agents', 'deployments');
  useObservable(live.agents);
  const deployments = [...useObservable(live.deployments).values()];
  const agent = live.agents.newest.find(({ agent_id: id }) => id === agentId);
  const deployment = deployments.find(({ agent_id: id }) => id === agentId);
  const error = useAgentWithWork(live, agentId, agent, deployment);
  if (agent === undefined && deployment === undefined) {
    return error === '' ? (
      <Empty title="Loading the agent …">{null}</Empty>
    ) : (
      <Empty title={`No agent ${agentId}`}>
        <span role="alert">{error}</span> <a href="#/system/agents">Show all agents</a>
      </Empty>
    );
  }
  return (
    <div class="agent-view">
      <article class="card">
        <Title live={live} agentId={agentId} agent={agent} deployment={deployment} />
        {deployment?.reason && <p class="reason">{deployment.reason}</p>}
        {agent && !hasEnded(deployment) && <BrokenPromise live={live} agent={agent} />}
        <dl class="facts">
          <div>
            <dt>Agent</dt>
            <dd class="who">{agentId}</dd>
          </div>
          {agent && !hasEnded(deployment) && <State live={live} agent={agent} />}
          {deployment?.task_id && <TaskCost live={live} taskId={deployment.task_id} />}
        </dl>
        {deployment && <Colleagues deployments={deployments} deployment={deployment} />}
      </article>
      <Transcript live={live} agentId={agentId} isOnline={agent?.status !== 'offline'} />
    </div>
  );
}

/** The agent of a round ends with the round, so it is not offline. */
function hasEnded(deployment: Deployment | undefined): boolean {
  return deployment?.status === 'draining' || deployment?.status === 'removed';
}

/** The shared lists have only the newest entries. Returns why the agent could not be loaded. */
function useAgentWithWork(
  live: LiveData,
  agentId: string,
  agent: Agent | undefined,
  deployment: Deployment | undefined,
): string {
  const loaded = useResource<Agent>(live, `/api/v1/agents/${encodeURIComponent(agentId)}`);
  const own = useResource<Deployment>(
    live,
    agent?.deployment_id ? `/api/v1/deployments/${agent.deployment_id}` : undefined,
  );
  const owner = (deployment ?? own.data)?.owner_id;
  const colleagues = useResource<{ items: Deployment[] }>(
    live,
    owner ? `/api/v1/deployments?owner_id=${owner}` : undefined,
  );
  const task = useResource<Task>(
    live,
    deployment?.task_id ? `/api/v1/tasks/${deployment.task_id}` : undefined,
  );
  useEffect(() => {
    if (loaded.data) live.agents.put([loaded.data]);
    if (colleagues.data) live.deployments.put(colleagues.data.items);
    if (task.data) live.tasks.put([task.data]);
  }, [live, loaded.data, colleagues.data, task.data]);
  return loaded.error ?? '';
}

interface TitleProps {
  readonly live: LiveData;
  readonly agentId: string;
  readonly agent: Agent | undefined;
  readonly deployment: Deployment | undefined;
}

function Title({ live, agentId, agent, deployment }: TitleProps) {
  const tasks = useObservable(live.tasks);
  const task = deployment && tasks.get(deployment.task_id ?? '');
  const isTeam = deployment?.owner_kind === 'team';
  const parts = [
    deployment?.role ?? agent?.role,
    isTeam && `round ${deployment.slot}`,
    profileName(deployment?.profile_agent_id ?? null),
    agent?.model,
    task?.repository,
  ];
  return (
    <>
      <header>
        <div>
          <p class="line">{parts.filter(Boolean).join(' · ')}</p>
          <h3>{task ? <a href={workAddress(task)}>{task.title}</a> : (agent?.name ?? agentId)}</h3>
          {task?.pull_request && <PullRequestLink {...task.pull_request} />}
        </div>
        {hasEnded(deployment) ? (
          <Chip state="ended" />
        ) : (
          <Chip state={agent?.status ?? deployment?.status ?? 'unknown'} />
        )}
      </header>
    </>
  );
}

/** Why the agent is late. */
function BrokenPromise({ live, agent }: { live: LiveData; agent: Agent }) {
  const nowMs = useNow(2_000);
  const late = latenessOf(agent, { nowMs, beatMs: beatMsOfTempo(live.beats.value) });
  if (late === undefined) return null;
  return (
    <p>
      <b class="lateness">{late.by}</b> <small>promised {late.promise}</small>
    </p>
  );
}

/** The last StatusClaim: state, promise, progress and activity. */
function State({ live, agent }: { live: LiveData; agent: Agent }) {
  const beatMs = beatMsOfTempo(useObservable(live.beats));
  const { last_claim: claim } = agent;
  if (claim === null) return null;
  const { progress, quiet_seconds: quietSeconds, files_changed: files = 0 } = claim;
  const quiet = quietText(agent);
  const facts = {
    Promise: openPromise(agent, beatMs),
    Progress: progress !== null && percent(progress),
    'Last activity':
      quiet === undefined ? (
        quietSeconds !== undefined && `${duration(quietSeconds * 1_000)} before its last state`
      ) : (
        <b class="lateness">{quiet}</b>
      ),
    'Files changed': files > 0 && String(files),
  };
  const isWorking = agent.status !== 'offline' && claim.state !== 'completed';
  return (
    <>
      <div>
        <dt>Last state</dt>
        <dd>
          <Chip state={activityOf(claim)} tone={toneOf(claim.state)} /> <small>{<Ago at={claim.at} />}</small>
        </dd>
      </div>
      {Object.entries(isWorking ? facts : {}).map(
        ([name, value]) =>
          value && (
            <div key={name}>
              <dt>{name}</dt>
              <dd>{value}</dd>
            </div>
          ),
      )}
    </>
  );
}

/** What all agents of the task have spent, because they share one budget. */
function TaskCost({ live, taskId }: { live: LiveData; taskId: string }) {
  const { summary } = useUsage(live, { by: 'model', task_id: taskId });
  if (summary === undefined || summary.calls === 0) return null;
  const limit = summary.budgets.find(({ scope }) => scope === 'task')?.limit_usd ?? null;
  return (
    <div>
      <dt>Cost of the task</dt>
      <dd>
        <Cost usage={summary} />
        <small>
          {limit !== null && ` of ${dollars(limit)}`} · {compact(tokensOf(summary))} tokens
        </small>
      </dd>
    </div>
  );
}

/** The other agents of the same team or council. */
function Colleagues({
  deployments,
  deployment: { owner_id: owner, owner_kind: kind, agent_id: self },
}: {
  deployments: readonly Deployment[];
  deployment: Deployment;
}) {
  const all = deployments
    .filter(({ owner_id: id }) => id === owner)
    .toSorted((a, b) => a.slot - b.slot || a.role.localeCompare(b.role));
  if (all.length < 2) return null;
  return (
    <nav class="colleagues" aria-label={`Agents of this ${kind}`}>
      {all.map(({ id, agent_id: agentId, role, slot }) => {
        const name = kind === 'team' ? `Round ${slot}: ${role}` : role;
        return agentId === self ? (
          <b key={id} aria-current="page">
            {name}
          </b>
        ) : (
          <AgentLink key={id} id={agentId}>
            {name}
          </AgentLink>
        );
      })}
    </nav>
  );
}
