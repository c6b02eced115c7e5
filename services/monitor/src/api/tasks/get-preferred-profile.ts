import { profileAgentId, RULES_FILE } from '@whoosh/agent-profiles';
import { preferredProfile } from '@whoosh/agent-profiles/read';
import { type HandlerOf } from '@whoosh/bus';
import { type work } from '@whoosh/contracts';
import { readRulesFile } from '@whoosh/repository-rules';
import { imageIn } from '../../repositories/calls/get-repository-image.ts';
import * as repositoryStore from '../../repositories/store.ts';
import { type Shared } from '../../tasks/shared.ts';
import * as taskStore from '../../tasks/store.ts';

export function getPreferredProfile({ db, forge }: Shared): HandlerOf<typeof work.getPreferredProfile> {
  return async ({ id }, { signal }) => {
    const { work: current, repositoryId } = await taskStore.get(db, id);
    if (current === null || repositoryId === null) return { profile_agent_id: null };
    const { giteaId } = await repositoryStore.get(db, repositoryId);
    const { branches } = forge.within(signal).repository(giteaId);
    const source = await branches.findFile(RULES_FILE, current.baseBranch);
    const file = readRulesFile(source);
    // An invalid file switches no review off. The agent host reports what is wrong with it.
    const review = typeof file === 'string' ? undefined : file.review;
    const chosen = current.request?.agent;
    return {
      profile_agent_id:
        chosen === undefined ? (preferredProfile(source ?? '') ?? null) : profileAgentId({ id: chosen }),
      ...imageIn(source),
      ...(review !== undefined && { review }),
      ...(current.request?.pull?.is_trusted === false && { needs_container: true }),
    };
  };
}
