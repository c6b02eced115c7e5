import { type HandlerOf } from '@whoosh/bus';
import { type teams } from '@whoosh/contracts';
import { readSnapshot } from '@whoosh/db';
import { type Parts } from '../parts.ts';
import * as teamStore from '../store/teams.ts';
import { teamView } from '../store/view.ts';

export function listTeams({ db }: Parts): HandlerOf<typeof teams.listTeams> {
  return async (request) =>
    await readSnapshot(db, async (trx) => {
      const { items, nextCursor } = await teamStore.page(trx, request);
      const ids = items.map(({ id }) => id);
      const found = await teamStore.loadAll(trx, ids);
      return { items: found.map(teamView), next_cursor: nextCursor };
    });
}
