import { type HandlerOf } from '@whoosh/bus';
import { CallError, type git } from '@whoosh/contracts';
import { isForgeError } from '@whoosh/forge';
import { type Instant, isDue } from '@whoosh/stdx';
import * as repositoryStore from '../../repositories/store.ts';
import { type Shared } from '../../tasks/shared.ts';
import * as taskStore from '../../tasks/store.ts';
import { findStarter, type StarterDeps } from './find-starter.ts';
import { findSubmodule } from './find-submodule.ts';

/** Git LFS asks once for each file. A withdrawn right counts after this time, and a new one at once. */
const GRANT_MS = 30_000;

export function getSubmodule(deps: Shared & StarterDeps): HandlerOf<typeof git.getSubmodule> {
  const { db, clock } = deps;
  const grants = new Map<string, { readonly repository: string; readonly until: Instant }>();
  return async (request, { signal }) => {
    const repository = await repositoryStore.get(db, request.repository_id);
    const task = request.task_id === null ? undefined : await taskStore.get(db, request.task_id);
    const base = request.branch === 'base' ? (task?.work?.baseBranch ?? task?.baseBranch) : undefined;
    const branch = base ?? repository.defaultBranch;
    const key = JSON.stringify([
      repository.id,
      branch,
      task?.id,
      task?.attempt,
      request.is_untrusted,
      request.name.toLowerCase(),
    ]);
    for (const [each, { until }] of grants) if (isDue(until, clock.now(), GRANT_MS)) grants.delete(each);
    const known = grants.get(key);
    if (known !== undefined) return { repository: known.repository };
    const forge = deps.forge.within(signal);
    try {
      const starter =
        task === undefined
          ? ({ kind: request.is_untrusted === true ? 'untrusted' : 'administrator' } as const)
          : await findStarter(deps, forge.repository(repository.giteaId), task);
      const found = await findSubmodule(forge, { repository, branch, starter }, request.name);
      grants.set(key, { repository: found, until: clock.now() + GRANT_MS });
      return { repository: found };
    } catch (error) {
      if (!isForgeError(error, 'not_found')) throw error;
      // Gitea can hide a repository for a moment. When it stays hidden, the monitor ends the work.
      const message = `Gitea shows WHOOSH no repository ${repository.fullName}. Try again later.`;
      throw new CallError('unavailable', message, { cause: error });
    }
  };
}
