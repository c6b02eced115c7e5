import { type EntityType } from '@whoosh/entities';
import { type Agent, type AgentInput } from './agents/domain/agent.ts';
import { type Assignment, type AssignmentInput } from './assignments/domain/assignment.ts';
import { type Deployment, type DeploymentInput } from './deployments/domain/deployment.ts';
import { type ScalingInput, type ScalingOperation } from './scaling/domain/operation.ts';

interface Entities {
  readonly agent: EntityType<Agent, AgentInput>;
  readonly deployment: EntityType<Deployment, DeploymentInput>;
  readonly scaling: EntityType<ScalingOperation, ScalingInput>;
  readonly assignment: EntityType<Assignment, AssignmentInput>;
}

/** The entities that a part may change. The `entity.ts` of each subject says how its entity is stored and which events it publishes. */
export type EntityTypes<Name extends keyof Entities> = Pick<Entities, Name>;
