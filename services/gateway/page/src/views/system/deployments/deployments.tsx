import { isActiveDeployment } from '../../../live/counts.ts';
import { lateStart } from '../../../live/lateness.ts';
import { useNow, useObservable } from '../../../live/observable.ts';
import type { LiveData } from '../../../live/live-data.ts';
import { short } from '../../../live/format.ts';
import { RECENT_MAX } from '../../../live/sources.ts';
import { useParts } from '../../../live/use-resource.ts';
import { type Deployment } from '../../../live/views.ts';
import { AgentLink } from '../../../parts/agent-link.tsx';
import { Ago, EmptyList, LoadError } from '../../../parts/bits.tsx';
import { Chip } from '../../../parts/chip.tsx';
import { ViewCount } from '../view-count.tsx';
import { ScalingProgress } from './scaling-operation.tsx';

const STEPS = ['wanted', 'creating', 'running', 'healthy'] as const;

export function DeploymentsView({ live }: { live: LiveData }) {
  useParts(live, 'deployments', 'scaling operations', 'teams', 'councils');
  useObservable(live.deployments);
  useObservable(live.councils);
  useObservable(live.teams);
  const scaling = useObservable(live.scaling);
  const groups = Map.groupBy(live.deployments.newest, ({ owner_id }) => owner_id);
  if (groups.size === 0) {
    return (
      <EmptyList live={live} part="deployments" title="No deployments yet">
        WHOOSH deploys an agent for each seat of a council and each round of a team. An admin can start more
        with the API.
      </EmptyList>
    );
  }
  return (
    <div class="deployments">
      <ViewCount
        active={live.deployments.newest.filter(isActiveDeployment).length}
        all={live.deployments.value.size}
        noun="active deployment"
      />
      {live.deployments.value.size >= RECENT_MAX && (
        <p class="hint">
          This list begins with the newest {RECENT_MAX} deployments. The API has the older ones.
        </p>
      )}
      <LoadError live={live} part="deployments" />
      {[...groups].map(([owner, deployments]) => (
        <section key={owner} class="card">
          <header>
            <h3>{ownerName(live, owner)}</h3>
            <span class="line">{deployments[0]?.owner_kind}</span>
          </header>
          <ScalingProgress live={live} operation={scaling.get(owner)} />
          <ul>
            {deployments.map((deployment) => (
              <DeploymentRow key={deployment.id} deployment={deployment} />
            ))}
          </ul>
        </section>
      ))}
    </div>
  );
}

function ownerName(live: LiveData, id: string): string {
  const operation = live.scaling.value.get(id);
  if (operation) return `${operation.agents} × ${operation.role}`;
  return live.councils.value.get(id)?.title ?? live.teams.value.get(id)?.name ?? short(id);
}

function DeploymentRow({ deployment }: { deployment: Deployment }) {
  const at = (STEPS as readonly string[]).indexOf(deployment.status);
  const late = lateStart(deployment, useNow());
  return (
    <li class={deployment.status}>
      <div>
        <b>{deployment.role}</b>
        {deployment.owner_kind === 'team' && <small> round {deployment.slot}</small>}
        {deployment.wave != null && <small> wave {deployment.wave}</small>}{' '}
        <span class="who">
          <AgentLink id={deployment.agent_id} />
        </span>
        {deployment.reason && <p class="why">{deployment.reason}</p>}
        {late && (
          <p class="lateness">
            {late.by}: it promised {late.promise}
          </p>
        )}
      </div>
      <span class="way" aria-hidden="true">
        {STEPS.map((step, index) => (
          <i key={step} class={at >= index ? 'on' : ''} />
        ))}
      </span>
      <Chip state={deployment.status} />
      <small>
        {deployment.runtime}
        {deployment.attempt > 1 && ` · attempt ${deployment.attempt}`}
      </small>
      <Ago at={deployment.updated_at} />
    </li>
  );
}
