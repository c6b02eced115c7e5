import { type HandlerOf } from '@whoosh/bus';
import { type taskDetails } from '@whoosh/contracts';
import * as repositoryStore from '../../repositories/store.ts';
import { findLastChecks } from '../../tasks/last-checks.ts';
import { type Shared } from '../../tasks/shared.ts';
import { permittedRepository } from './base-results.ts';

export function getCheckHistory(deps: Shared): HandlerOf<typeof taskDetails.getCheckHistory> {
  const { db, forge, clock } = deps;
  return async ({ id, commit }, ctx) => {
    const repositoryId = await permittedRepository(deps, id, ctx);
    const last = (await findLastChecks(db, repositoryId, id, clock.now())) ?? null;
    if (commit === undefined) return { last };
    const { giteaId } = await repositoryStore.get(db, repositoryId);
    const { checks } = await forge.repository(giteaId).ci.listChecks(commit);
    return { last, has_ci: checks.some(({ state }) => state !== 'skipped') };
  };
}
