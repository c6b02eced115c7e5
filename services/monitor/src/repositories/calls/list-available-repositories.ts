import { type CallContext } from '@whoosh/bus';
import { LIST_ITEMS_MAX, type ReplyOf, type repositories as contract } from '@whoosh/contracts';
import { type DB } from '@whoosh/db';
import { type Forge } from '@whoosh/forge';
import { type Kysely } from 'kysely';
import { type RepositoryStore } from '../store.ts';

export function listAvailableRepositories({
  db,
  forge,
  repositories,
}: {
  readonly db: Kysely<DB>;
  readonly forge: Forge;
  readonly repositories: RepositoryStore;
}) {
  return async (
    _request: unknown,
    ctx: CallContext,
  ): Promise<ReplyOf<typeof contract.listAvailableRepositories>> => {
    const found = await forge.within(ctx.signal).listRepositories(LIST_ITEMS_MAX);
    const added = new Set(await repositories.presentGiteaIds(db));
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
