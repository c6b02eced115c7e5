import { type HandlerOf } from '@whoosh/bus';
import { type councils } from '@whoosh/contracts';
import { readSnapshot } from '@whoosh/db';
import { type Parts } from '../parts.ts';
import * as councilStore from '../store/councils.ts';
import * as queries from '../store/queries.ts';
import { councilView } from '../store/view.ts';

export function listCouncils({ db }: Parts): HandlerOf<typeof councils.listCouncils> {
  return async (request) => {
    const { items, nextCursor } = await queries.page(db, request);
    const ids = items.map(({ id }) => id);
    const found = await readSnapshot(db, (trx) => councilStore.loadAll(trx, ids));
    return { items: found.map(councilView), next_cursor: nextCursor };
  };
}
