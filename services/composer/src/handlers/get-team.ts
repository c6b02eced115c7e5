import { type HandlerOf } from '@whoosh/bus';
import { type teams } from '@whoosh/contracts';
import { type Parts } from '../parts.ts';
import * as teamStore from '../store/teams.ts';
import { teamView } from '../store/view.ts';

export function getTeam({ db }: Parts): HandlerOf<typeof teams.getTeam> {
  return async ({ id }) => teamView(await teamStore.read(db, id));
}
