import { type Statuses } from '../forge.ts';
import { type RepositoryScope } from './scope.ts';

/**
 * The states `warning` and `skipped` are not offered: both satisfy a branch protection in Gitea 1.25, although the first does not look
 * like a pass.
 */
export function giteaStatuses(scope: RepositoryScope): Statuses {
  return {
    async create(commit, { name, state, description, url }) {
      const status = { context: name, state, description, target_url: url };
      await scope.api.send('POST', await scope.path(`statuses/${commit}`), status);
    },
  };
}
