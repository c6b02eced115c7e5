import { RULES_FILE } from '@whoosh/agent-profiles';
import { type CallContext } from '@whoosh/bus';
import { type ReplyOf, type repositories as contract } from '@whoosh/contracts';
import { type DB } from '@whoosh/db';
import { type Forge } from '@whoosh/forge';
import { readRulesFile } from '@whoosh/repository-rules';
import { type Kysely } from 'kysely';
import { type RepositoryStore } from '../store.ts';

export function getRepositoryImage(db: Kysely<DB>, forge: Forge, repositories: RepositoryStore) {
  return async (
    { id }: { id: string },
    { signal }: CallContext,
  ): Promise<ReplyOf<typeof contract.getRepositoryImage>> => {
    const { giteaId, defaultBranch } = await repositories.get(db, id);
    const { branches } = forge.within(signal).repository(giteaId);
    return imageIn(await branches.findFile(RULES_FILE, defaultBranch));
  };
}

/** An invalid file names no image. The agent host reports what is wrong with it. */
export function imageIn(source: string | undefined): { readonly image?: string } {
  const file = readRulesFile(source);
  return typeof file === 'string' || file.image === undefined ? {} : { image: file.image };
}
