import { type CallContext } from '@whoosh/bus';
import { LIST_ITEMS_MAX, type ReplyOf, type repositories as contract } from '@whoosh/contracts';
import { type DB } from '@whoosh/db';
import { type Kysely } from 'kysely';
import { type GiteaClient } from '../../gitea/client.ts';
import { type RepositoryStore } from '../store.ts';

export function listAvailableRepositories({
  db,
  gitea,
  repositories,
}: {
  readonly db: Kysely<DB>;
  readonly gitea: GiteaClient;
  readonly repositories: RepositoryStore;
}) {
  return async (
    _request: unknown,
    ctx: CallContext,
  ): Promise<ReplyOf<typeof contract.listAvailableRepositories>> => {
    const found = await gitea.for(ctx.signal).ownRepositories(LIST_ITEMS_MAX);
    const added = new Set(await repositories.presentGiteaIds(db));
    const items = found.map(({ id, full_name: name, description, permissions }) => ({
      full_name: name,
      description: description ?? '',
      can_write: permissions?.push === true,
      can_administer: permissions?.admin === true,
      is_added: added.has(id),
    }));
    return { items: items.toSorted((a, b) => a.full_name.localeCompare(b.full_name)) };
  };
}
