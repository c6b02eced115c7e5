import { deployments } from '@whoosh/contracts';
import { type Actor, type EntityType, type UnitOfWork } from '@whoosh/outbox/entities';
import { Counter, Histogram, type Registry } from '@whoosh/lifecycle/telemetry';
import { type Agent, type AgentInput } from '../agents/domain/agent.ts';
import { type AgentEntity } from '../agents/entity.ts';
import { type Deployment, type DeploymentInput, stepDeployment } from './domain/deployment.ts';
import { type DeploymentStore } from './store.ts';
import { deploymentView } from './view.ts';

/** For a part that may change this entity. */
export interface DeploymentEntity {
  readonly deployment: EntityType<Deployment, DeploymentInput>;
}

export function deploymentEntity(
  store: DeploymentStore,
  registry: Registry,
): EntityType<Deployment, DeploymentInput> {
  const results = new Counter({
    name: 'whoosh_agent_deployments_total',
    help: 'Deployments by result: healthy, failed (one attempt), removed.',
    labelNames: ['result'],
    registers: [registry],
  });
  const seconds = new Histogram({
    name: 'whoosh_deployment_seconds',
    help: 'From storing a deployment to the first StatusClaim of its agent.',
    // A process takes about a second, a container several, an image that must be pulled a minute.
    buckets: [0.5, 1, 2, 5, 10, 20, 30, 60, 120, 300],
    registers: [registry],
  });
  // An increase from nothing to one is invisible in Prometheus.
  for (const result of ['healthy', 'failed', 'removed']) results.inc({ result }, 0);
  return {
    step: stepDeployment,
    lock: (trx, id) => store.lock(trx, id),
    insert: (trx, deployment) => store.insert(trx, deployment),
    update: (trx, _before, after) => store.update(trx, after),
    events: {
      wanted: deployments.deploymentWanted,
      creating: deployments.deploymentCreating,
      running: deployments.deploymentRunning,
      healthy: deployments.deploymentHealthy,
      failed: deployments.deploymentFailed,
      draining: deployments.deploymentDraining,
      removed: deployments.deploymentRemoved,
    },
    continuesTrace: true,
    toView: deploymentView,
    toHistory: withoutEnvironment,
    onTransition: ({ from, state: { status, createdAt, updatedAt } }) => {
      if (from === status) return;
      if (status !== 'healthy' && status !== 'failed' && status !== 'removed') return;
      results.inc({ result: status });
      if (status === 'healthy') seconds.observe((updatedAt - createdAt) / 1_000);
    },
  };
}

/** Changes a deployment. When it is removed, its agent leaves the registry in the same transaction. */
export async function changeDeployment(
  unit: UnitOfWork,
  types: AgentEntity & DeploymentEntity,
  { id, input, actor }: { id: string; input: DeploymentInput; actor: Actor },
): Promise<Deployment | undefined> {
  const deployment = await unit.change(types.deployment, id, () => input, actor);
  if (deployment?.status !== 'removed') return deployment;
  const { agentId, updatedAt: at } = deployment;
  const withdraw = (agent: Agent): AgentInput | undefined =>
    agent.deploymentId === id && agent.removedAt === null
      ? { type: 'withdrawn', at, reason: 'its deployment was removed' }
      : undefined;
  await unit.change(types.agent, agentId, withdraw, actor);
  return deployment;
}

/** The environment holds the text of the task, which would stay in the history once per seat. */
function withoutEnvironment(input: DeploymentInput): DeploymentInput {
  return input.type === 'wanted' ? { ...input, want: { ...input.want, environment: {} } } : input;
}
