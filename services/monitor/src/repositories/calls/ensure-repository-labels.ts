import { type CallContext } from '@whoosh/bus';
import { type repositories as contract, type ReplyOf } from '@whoosh/contracts';
import { type DB } from '@whoosh/db';
import { type Forge } from '@whoosh/forge';
import { type Kysely } from 'kysely';
import { ensureLabels } from '../ensure-labels.ts';
import { type RepositoryStore } from '../store.ts';

export function ensureRepositoryLabels(db: Kysely<DB>, forge: Forge, repositories: RepositoryStore) {
  return async ({ id }: { id: string }, ctx: CallContext): Promise<ReplyOf<typeof contract.ensureLabels>> =>
    ensureLabels(forge.within(ctx.signal), await repositories.get(db, id));
}
