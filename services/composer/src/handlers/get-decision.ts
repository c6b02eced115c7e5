import { type HandlerOf } from '@whoosh/bus';
import { CallError, type teams } from '@whoosh/contracts';
import { type Parts } from '../parts.ts';
import * as teamStore from '../store/teams.ts';

/** The decision about a team: the analysis, the scored agents and the result. */
export function getDecision({ db }: Parts): HandlerOf<typeof teams.getDecision> {
  return async ({ id }) => {
    const decision = await teamStore.decision(db, id);
    if (decision === undefined) throw new CallError('not_found', `There is no team ${id}.`);
    return decision;
  };
}
