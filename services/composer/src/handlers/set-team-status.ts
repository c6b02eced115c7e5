import { type HandlerOf } from '@whoosh/bus';
import { CallError, principalName, teams } from '@whoosh/contracts';
import { idempotentCall } from '@whoosh/outbox';
import { type Parts } from '../parts.ts';
import { teamView } from '../store/view.ts';

export function setTeamStatus({ writer, teamType, clock }: Parts): HandlerOf<typeof teams.setTeamStatus> {
  return async (request, ctx) => {
    const { id, status, reason } = request;
    const by = principalName(ctx);
    const call = idempotentCall({ contract: teams.setTeamStatus, request, ctx });
    return await writer.transaction(
      async (unit) => {
        const input = { kind: 'set_status', at: clock.now(), by, status, reason } as const;
        const team = await unit.change(teamType, id, () => input, { by, causationId: ctx.requestId });
        if (team === undefined) throw new CallError('not_found', `There is no team ${id}.`);
        return teamView(team);
      },
      { call },
    );
  };
}
