import { type HandlerOf } from '@whoosh/bus';
import { CallError, councils, principalName } from '@whoosh/contracts';
import { type Parts } from '../parts.ts';
import { councilView } from '../store/view.ts';
import { applyCall } from './apply-call.ts';

export function reportFailure(deps: Parts): HandlerOf<typeof councils.reportFailure> {
  return async (request, ctx) => {
    const { principal } = ctx;
    if (principal?.kind !== 'agent') {
      throw new CallError('permission_denied', 'Only an agent reports that it cannot work.');
    }
    const { council_id: councilId, reason } = request;
    const at = deps.clock.now();
    const input = {
      kind: 'agent_failed',
      at,
      by: principalName(ctx),
      agentId: principal.id,
      reason: reason.replaceAll('\0', ''),
    } as const;
    const call = { contract: councils.reportFailure, request, ctx };
    return await applyCall(deps, call, { councilId, input }, councilView);
  };
}
