import { type HandlerOf } from '@whoosh/bus';
import { LIST_ITEMS_MAX, type repositories as contract } from '@whoosh/contracts';
import * as repositoryStore from '../store.ts';
import { type CallDeps } from './deps.ts';

export function listAvailableRepositories({
  db,
  forge,
}: CallDeps): HandlerOf<typeof contract.listAvailableRepositories> {
  return async (_request, ctx) => {
    const found = await forge.within(ctx.signal).listRepositories(LIST_ITEMS_MAX);
    const added = new Set(await repositoryStore.presentGiteaIds(db));
    const items = found.map(({ id, fullName: name, description, canPush, canAdminister }) => ({
      full_name: name,
      description,
      can_write: canPush,
      can_administer: canAdminister,
      is_added: added.has(id),
    }));
    return { items: items.toSorted((a, b) => a.full_name.localeCompare(b.full_name)) };
  };
}
