import { type agents, CallError, principalName, type RequestOf } from '@whoosh/contracts';
import { type CallContext } from '@whoosh/bus';
import { type EntityWriter } from '@whoosh/outbox/entities';
import { type Clock } from '@whoosh/stdx';
import { type Agent, type AgentInput } from '../agents/domain/agent.ts';
import { type AgentEntity } from '../agents/entity.ts';
import { changeDeployment, type DeploymentEntity } from '../deployments/entity.ts';
import { agentView } from '../agents/view.ts';

export interface SetAgentStatusOptions {
  readonly writer: EntityWriter;
  readonly types: AgentEntity & DeploymentEntity;
  readonly clock: Clock;
  readonly onChanged: (agent: Agent) => void;
}

/** Takes a heartbeat (`online`) or a sign-off (`offline`) from the agent itself, or from a service or admin for it. */
export function setAgentStatus({ writer, types, clock, onChanged }: SetAgentStatusOptions) {
  return async (
    request: RequestOf<typeof agents.setAgentStatus>,
    { principal, requestId }: CallContext,
  ): Promise<agents.AgentView> => {
    const { agent_id: agentId, status, activity } = request;
    const isItself = principal?.kind === 'agent' && principal.id === agentId;
    const isAllowedForOthers = principal?.role === 'service' || principal?.role === 'admin';
    if (!isItself && !isAllowedForOthers) {
      throw new CallError('permission_denied', 'An agent may only set its own status.');
    }
    const at = clock.now();
    const input: AgentInput =
      status === 'offline' ? { type: 'farewell', at } : { type: 'heartbeat', at, activity };
    // A heartbeat that arrives after the deployment was removed must not bring the agent back.
    const decide = ({ removedAt }: Agent) => (removedAt === null || status === 'offline' ? input : undefined);
    const actor = { by: principalName({ principal }), causationId: requestId };
    const agent = await writer.transaction(async (unit) => {
      const changed = await unit.change(types.agent, agentId, decide, actor);
      // Without a beat, there are no StatusClaims.
      if (isItself && status === 'online' && changed?.deploymentId) {
        await changeDeployment(unit, types, {
          id: changed.deploymentId,
          input: { type: 'claim_heard', at },
          actor,
        });
      }
      return changed;
    });
    if (agent === undefined) throw new CallError('not_found', `There is no agent ${agentId}.`);
    onChanged(agent);
    return agentView(agent);
  };
}
