import { type CallContext } from '@whoosh/bus';
import { CallError, principalName, type RequestOf, teams } from '@whoosh/contracts';
import { type EntityWriter } from '@whoosh/outbox/entities';
import { idempotentCall } from '@whoosh/outbox';
import { type Clock } from '@whoosh/stdx';
import { type TeamType } from '../entities.ts';
import { teamView } from '../store/view.ts';

interface SetStatusDependencies {
  readonly writer: EntityWriter;
  readonly teamType: TeamType;
  readonly clock: Clock;
}

export function setTeamStatus({ writer, teamType, clock }: SetStatusDependencies) {
  return async (
    request: RequestOf<typeof teams.setTeamStatus>,
    ctx: CallContext,
  ): Promise<teams.TeamView> => {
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
