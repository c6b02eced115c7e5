import { RULES_FILE } from '@whoosh/agent-profiles';
import { type HandlerOf } from '@whoosh/bus';
import { type repositories as contract } from '@whoosh/contracts';
import { readRulesFile } from '@whoosh/repository-rules';
import * as repositoryStore from '../store.ts';
import { type CallDeps } from './deps.ts';

export function getRepositoryImage({ db, forge }: CallDeps): HandlerOf<typeof contract.getRepositoryImage> {
  return async ({ id }, { signal }) => {
    const { giteaId, defaultBranch } = await repositoryStore.get(db, id);
    const { branches } = forge.within(signal).repository(giteaId);
    return imageIn(await branches.findFile(RULES_FILE, defaultBranch));
  };
}

/** An invalid file names no image. The agent host reports what is wrong with it. */
export function imageIn(source: string | undefined): { readonly image?: string } {
  const file = readRulesFile(source);
  return typeof file === 'string' || file.image === undefined ? {} : { image: file.image };
}
