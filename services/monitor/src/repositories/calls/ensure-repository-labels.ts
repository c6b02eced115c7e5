import { type CallContext } from '@whoosh/bus';
import { type repositories as contract, type ReplyOf } from '@whoosh/contracts';
import { type DB } from '@whoosh/db';
import { type Kysely } from 'kysely';
import { type GiteaClient } from '../../gitea/client.ts';
import { ensureLabels } from '../ensure-labels.ts';
import { type RepositoryStore } from '../store.ts';

export function ensureRepositoryLabels(db: Kysely<DB>, gitea: GiteaClient, repositories: RepositoryStore) {
  return async ({ id }: { id: string }, ctx: CallContext): Promise<ReplyOf<typeof contract.ensureLabels>> =>
    ensureLabels(gitea.for(ctx.signal), await repositories.get(db, id));
}
