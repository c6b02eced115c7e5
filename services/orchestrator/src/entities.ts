/** What the package `entities` must know about agents, deployments, scaling operations and assignments. */
import { agents, assignments, deployments, scaling } from '@whoosh/contracts';
import { type Actor, type EntityType, type UnitOfWork } from '@whoosh/entities';
import { type Agent, type AgentInput, stepAgent } from './agents/domain/agent.ts';
import { type Assignment, type AssignmentInput, stepAssignment } from './assignments/domain/assignment.ts';
import { type Deployment, type DeploymentInput, stepDeployment } from './deployments/domain/deployment.ts';
import { type ScalingInput, type ScalingOperation, stepScaling } from './scaling/domain/operation.ts';
import { type OrchestratorMetrics } from './metrics.ts';
import { type AgentStore } from './agents/store.ts';
import { type AssignmentStore } from './assignments/store.ts';
import { type DeploymentStore } from './deployments/store.ts';
import { type ScalingStore } from './scaling/store.ts';
import { agentView } from './agents/view.ts';
import { assignmentView } from './assignments/view.ts';
import { deploymentView } from './deployments/view.ts';
import { scalingView } from './scaling/view.ts';

export interface EntityTypes {
  readonly agent: EntityType<Agent, AgentInput>;
  readonly deployment: EntityType<Deployment, DeploymentInput>;
  readonly scaling: EntityType<ScalingOperation, ScalingInput>;
  readonly assignment: EntityType<Assignment, AssignmentInput>;
}

export interface EntityTypesOptions {
  readonly agents: AgentStore;
  readonly deployments: DeploymentStore;
  readonly scaling: ScalingStore;
  readonly assignments: AssignmentStore;
  readonly metrics: OrchestratorMetrics;
}

export function entityTypes({
  agents: store,
  deployments: deploymentStore,
  scaling: scalingStore,
  assignments: assignmentStore,
  metrics,
}: EntityTypesOptions): EntityTypes {
  return {
    agent: {
      step: stepAgent,
      lock: (trx, agentId) => store.lock(trx, agentId),
      insert: (trx, agent) => store.insert(trx, agent),
      update: (trx, _before, after) => store.update(trx, after),
      events: {
        registered: agents.agentRegistered,
        online: agents.agentOnline,
        stale: agents.agentStale,
        offline: agents.agentOffline,
      },
      toView: agentView,
      onTransition: ({ name }) => metrics.agentTransitions.inc({ to: name }),
    },
    deployment: {
      step: stepDeployment,
      lock: (trx, id) => deploymentStore.lock(trx, id),
      insert: (trx, deployment) => deploymentStore.insert(trx, deployment),
      update: (trx, _before, after) => deploymentStore.update(trx, after),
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
      onTransition: ({ state }) => metrics.deploymentChanged(state),
    },
    scaling: {
      step: stepScaling,
      lock: (trx, id) => scalingStore.lock(trx, id),
      insert: (trx, operation) => scalingStore.insert(trx, operation),
      update: (trx, _before, after) => scalingStore.update(trx, after),
      events: {
        started: scaling.scalingStarted,
        wave_started: scaling.scalingWaveStarted,
        wave_passed: scaling.scalingWavePassed,
        held: scaling.scalingHeld,
        resumed: scaling.scalingResumed,
        completed: scaling.scalingCompleted,
        failed: scaling.scalingFailed,
        cancelled: scaling.scalingCancelled,
      },
      toView: scalingView,
      onTransition: ({ state }) => metrics.scalingChanged(state),
    },
    assignment: {
      step: stepAssignment,
      lock: (trx, id) => assignmentStore.lock(trx, id),
      insert: (trx, assignment) => assignmentStore.insert(trx, assignment),
      update: (trx, _before, after) => assignmentStore.update(trx, after),
      events: {
        requested: assignments.assignmentRequested,
        offered: assignments.assignmentOffered,
        accepted: assignments.assignmentAccepted,
        revoked: assignments.assignmentRevoked,
        completed: assignments.assignmentCompleted,
        failed: assignments.assignmentFailed,
        cancelled: assignments.assignmentCancelled,
      },
      continuesTrace: true,
      toView: assignmentView,
      onTransition: ({ name }) => metrics.assignments.inc({ to: name }),
    },
  };
}

/** Changes a deployment. When it is removed, its agent leaves the registry in the same transaction. */
export async function changeDeployment(
  unit: UnitOfWork,
  types: EntityTypes,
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
