import { type HandlerOf } from '@whoosh/bus';
import { councils, principalName } from '@whoosh/contracts';
import { type Parts } from '../parts.ts';
import { councilView } from '../store/view.ts';
import { applyCall } from './apply-call.ts';

export function cancelCouncil(deps: Parts): HandlerOf<typeof councils.cancelCouncil> {
  return async (request, ctx) => {
    const reason = request.reason ?? 'an administrator cancelled the council';
    const input = { kind: 'cancel', at: deps.clock.now(), by: principalName(ctx), reason } as const;
    const call = { contract: councils.cancelCouncil, request, ctx };
    return await applyCall(deps, call, { councilId: request.id, input }, councilView);
  };
}
