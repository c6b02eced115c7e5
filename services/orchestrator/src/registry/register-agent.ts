import { type agents, CallError, principalName, type ReplyOf, type RequestOf } from '@whoosh/contracts';
import { type CallContext } from '@whoosh/bus';
import { type EntityWriter } from '@whoosh/outbox/entities';
import { type Clock, type Instant } from '@whoosh/stdx';
import { type AgentEntity } from '../agents/entity.ts';
import { type AgentTokens } from '../credentials/agent-tokens.ts';
import { type Admission, admit } from './domain/admission.ts';
import { type Agent, type AgentInput, type Profile } from '../agents/domain/agent.ts';
import { type DeploymentStore } from '../deployments/store.ts';
import { agentView } from '../agents/view.ts';

export interface RegisterAgentOptions {
  readonly writer: EntityWriter;
  readonly types: AgentEntity;
  readonly deployments: DeploymentStore;
  readonly tokens: AgentTokens;
  readonly clock: Clock;
  readonly newId: () => string;
  readonly onRegistered: (agent: Agent) => void;
}

type Request = RequestOf<typeof agents.registerAgent>;
type Reply = ReplyOf<typeof agents.registerAgent>;

/** Registers an agent, or renews its registration, and returns its token. */
export function registerAgent(options: RegisterAgentOptions) {
  const { writer, types, deployments, tokens, clock, newId, onRegistered } = options;
  return async (request: Request, context: CallContext): Promise<Reply> => {
    const { agent_id: agentId } = request;
    const at = clock.now();
    const actor = { by: principalName(context), causationId: context.requestId };
    let runId: string | undefined;
    const agent = await writer.transaction(async (unit) => {
      const deployment = await deployments.lockOfAgent(unit.trx, agentId);
      runId = deployment?.ownerKind === 'run' ? deployment.ownerId : undefined;
      const toInput = (known: Agent | undefined): AgentInput => {
        const admission = admit(context.principal, agentId, deployment, known);
        if (!admission.isAdmitted) throw new CallError(admission.code, admission.reason);
        return { type: 'registered', id: newId(), agentId, ...profileAndOrigin(request, admission), at };
      };
      return (
        (await unit.change(types.agent, agentId, toInput, actor)) ??
        (await unit.create(types.agent, toInput(undefined), actor)) ??
        // Registered by another request since the first look.
        (await unit.change(types.agent, agentId, toInput, actor))
      );
    });
    if (agent === undefined) throw new CallError('unavailable', 'The agent is being registered. Try again.');
    onRegistered(agent);
    return await reply(agent, runId, tokens, at);
  };
}

/** A run has no coding agent, so it gets no model token. */
async function reply(
  agent: Agent,
  runId: string | undefined,
  tokens: AgentTokens,
  at: Instant,
): Promise<Reply> {
  const { token, expiresAtMs } = await tokens.issue({ ...agent, ...(runId && { runId }) }, at);
  return {
    agent: agentView(agent),
    token,
    expires_at: new Date(expiresAtMs).toISOString(),
    ...(agent.source === 'deployed' &&
      runId === undefined && { model_token: (await tokens.issueForModel(agent, at)).token }),
  };
}

function profileAndOrigin(
  request: Request,
  { origin, deployment }: Extract<Admission, { isAdmitted: true }>,
): Pick<Extract<AgentInput, { type: 'registered' }>, 'profile' | 'origin'> {
  const profile: Profile = {
    name: request.name ?? request.agent_id,
    // A deployed agent always has the role of its deployment.
    role: deployment?.role ?? request.role ?? null,
    capabilities: [...new Set(request.capabilities)],
    model: request.model ?? null,
    endpoint: request.endpoint ?? null,
    // A text in its issue may have taken over an agent with a task. It must not take the tasks of others.
    acceptsAssignments:
      (request.accepts_assignments ?? false) && (deployment?.ownerKind ?? 'pool') === 'pool',
  };
  return { profile, origin };
}
