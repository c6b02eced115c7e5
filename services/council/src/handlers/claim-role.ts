import { type CallContext, type HandlerOf } from '@whoosh/bus';
import { CallError, councils, principalName, type RequestOf } from '@whoosh/contracts';
import { classifyFailure } from '@whoosh/contracts/failures';
import { type InputOf } from '../domain/input.ts';
import { type ClaimOutcome } from '../metrics.ts';
import { type Parts } from '../parts.ts';
import { councilView } from '../store/view.ts';
import { applyCall } from './apply-call.ts';

type Request = RequestOf<typeof councils.claimRole>;

/** An agent claims a seat for itself. The lock on the council lets one agent win, also across replicas. */
export function claimRole(deps: Parts): HandlerOf<typeof councils.claimRole> {
  return async (request, ctx) => {
    try {
      const view = await claim(deps, request, ctx);
      deps.metrics.claimed('accepted');
      return view;
    } catch (cause) {
      deps.metrics.claimed(outcomeOf(cause));
      throw cause;
    }
  };
}

async function claim(deps: Parts, request: Request, ctx: CallContext): Promise<councils.CouncilView> {
  const { principal } = ctx;
  if (principal?.kind !== 'agent' || principal.id !== request.agent_id) {
    throw new CallError(
      'permission_denied',
      'An agent may only claim a seat for itself, with its own token.',
    );
  }
  const input: InputOf<'claim'> = {
    kind: 'claim',
    at: deps.clock.now(),
    by: principalName(ctx),
    role: request.role,
    agentId: request.agent_id,
    deploymentId: principal.deployment_id ?? null,
    capabilities: request.capabilities,
    required: deps.roles.get(request.role)?.defaults?.capabilities ?? [],
    beat: deps.beats.now().index,
  };
  const call = { contract: councils.claimRole, request, ctx };
  return await applyCall(deps, call, { councilId: request.council_id, input }, councilView);
}

function outcomeOf(cause: unknown): ClaimOutcome {
  if (cause instanceof CallError && (cause.code === 'taken' || cause.code === 'not_qualified')) {
    return cause.code;
  }
  return classifyFailure(cause).class === 'invalid' ? 'refused' : 'unavailable';
}
