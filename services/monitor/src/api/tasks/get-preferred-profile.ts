import { RULES_FILE } from '@whoosh/agent-profiles';
import { preferredProfile } from '@whoosh/agent-profiles/read';
import { type CallContext } from '@whoosh/bus';
import { type ReplyOf, type work } from '@whoosh/contracts';
import { type DB } from '@whoosh/db';
import { type Forge } from '@whoosh/forge';
import { readRulesFile } from '@whoosh/repository-rules';
import { type Kysely } from 'kysely';
import { imageIn } from '../../repositories/calls/get-repository-image.ts';
import { type RepositoryStore } from '../../repositories/store.ts';
import { type TaskStore } from '../../tasks/store.ts';

interface Dependencies {
  readonly db: Kysely<DB>;
  readonly forge: Forge;
  readonly tasks: TaskStore;
  readonly repositories: RepositoryStore;
}

export function getPreferredProfile({ db, forge, tasks, repositories }: Dependencies) {
  return async (
    { id }: { id: string },
    { signal }: CallContext,
  ): Promise<ReplyOf<typeof work.getPreferredProfile>> => {
    const { work: current, repositoryId } = await tasks.get(db, id);
    if (current === null || repositoryId === null) return { profile_agent_id: null };
    const { giteaId } = await repositories.get(db, repositoryId);
    const { branches } = forge.within(signal).repository(giteaId);
    const source = await branches.findFile(RULES_FILE, current.baseBranch);
    const file = readRulesFile(source);
    // An invalid file switches no review off. The agent host reports what is wrong with it.
    const review = typeof file === 'string' ? undefined : file.review;
    return {
      profile_agent_id: preferredProfile(source ?? '') ?? null,
      ...imageIn(source),
      ...(review !== undefined && { review }),
      ...(current.request?.pull?.is_trusted === false && { needs_container: true }),
    };
  };
}
