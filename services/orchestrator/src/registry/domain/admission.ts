/** Decides who may register as which agent. */
import { type Principal } from '@whoosh/contracts';
import { type Agent, type Origin, PROFILE_PREFIX } from '../../agents/domain/agent.ts';
import { type Deployment } from '../../deployments/domain/deployment.ts';

export type Admission =
  | { readonly isAdmitted: true; readonly origin: Origin; readonly deployment: Deployment | undefined }
  | {
      readonly isAdmitted: false;
      readonly code: 'unauthenticated' | 'permission_denied';
      readonly reason: string;
    };

/**
 * @param deployment the deployment whose agent has this id, if there is one
 * @param agent the registered agent with this id, if there is one
 */
export function admit(
  principal: Principal | undefined,
  agentId: string,
  deployment: Deployment | undefined,
  agent: Agent | undefined,
): Admission {
  if (principal === undefined) return rejected('unauthenticated', 'No token was sent.');
  if (agentId.startsWith(PROFILE_PREFIX)) {
    return rejected(
      'permission_denied',
      'This id belongs to a profile, and profiles come from the configuration.',
    );
  }
  switch (principal.kind) {
    case 'join':
      return admitByJoinToken(principal, deployment);
    case 'agent':
      if (principal.id !== agentId)
        return rejected('permission_denied', 'An agent may only register itself.');
      if (agent === undefined) return rejected('permission_denied', 'This agent is not registered.');
      return agent.source === 'deployed'
        ? admitByAgentToken(principal, deployment)
        : admitted(REGISTERED, undefined);
    case 'service':
      if (deployment !== undefined || agent?.source === 'deployed') {
        return rejected('permission_denied', 'This agent belongs to a deployment.');
      }
      return admitted(REGISTERED, undefined);
    case 'user':
    case 'system':
      return rejected('permission_denied', 'Only agents and services may register agents.');
  }
}

const REGISTERED: Origin = {
  source: 'registered',
  deploymentId: null,
  generation: null,
  councilId: null,
  teamId: null,
};

/** An unknown token and the token of another agent get the same error, so that guessing reveals nothing. */
function admitByJoinToken(principal: Principal, deployment: Deployment | undefined): Admission {
  const expected = deployment?.joinTokenSha256;
  if (typeof expected !== 'string' || principal.token_sha256 !== expected) {
    return rejected('unauthenticated', 'The join token is not valid for this agent.');
  }
  return admitDeployed(deployment);
}

/** The token names the attempt it was issued for. After a new attempt has begun, the agent of an earlier one must end. */
function admitByAgentToken(principal: Principal, deployment: Deployment | undefined): Admission {
  if (principal.generation === undefined) {
    return rejected('unauthenticated', 'The token names no generation. Register with the join token.');
  }
  if (deployment !== undefined && principal.generation !== deployment.generation) {
    return rejected('permission_denied', 'Another agent has replaced this one.');
  }
  return admitDeployed(deployment);
}

function admitDeployed(deployment: Deployment | undefined): Admission {
  if (deployment === undefined || deployment.desired === 'absent') {
    return rejected('permission_denied', 'The deployment of this agent has ended.');
  }
  const { id, generation, ownerKind, ownerId } = deployment;
  return admitted(
    {
      source: 'deployed',
      deploymentId: id,
      generation,
      councilId: ownerKind === 'council' ? ownerId : null,
      teamId: ownerKind === 'team' ? ownerId : null,
    },
    deployment,
  );
}

function admitted(origin: Origin, deployment: Deployment | undefined): Admission {
  return { isAdmitted: true, origin, deployment };
}

function rejected(code: 'unauthenticated' | 'permission_denied', reason: string): Admission {
  return { isAdmitted: false, code, reason };
}
