/** How repositories are locked, changed, stored and published. */
import { repositories } from '@whoosh/contracts';
import { type EntityType } from '@whoosh/outbox/entities';
import { byType, changed, unchanged } from '../base/transitions.ts';
import { type Repository, type RepositoryInput, stepRepository } from './domain/repository.ts';
import { deleteAllSecrets } from './secrets/store.ts';
import { repositoryView, type RepositoryStore } from './store.ts';

export type RepositoryKey = { readonly id: string } | { readonly giteaId: number };
export type RepositoryType = EntityType<Repository, RepositoryInput, RepositoryKey>;

export function repositoryType(store: RepositoryStore): RepositoryType {
  return {
    step: (before, input) => {
      const step = stepRepository(before, input);
      return step === undefined ? unchanged(before) : changed(step.repository, step);
    },
    lock: (trx, key) => ('id' in key ? store.lock(trx, key.id) : store.lockByGiteaId(trx, key.giteaId)),
    insert: (trx, repository) => store.insert(trx, repository),
    async update(trx, before, after) {
      await store.update(trx, after);
      // Adding it again deletes them too, because a monitor of an earlier release may have removed it.
      if (before.removedAt !== after.removedAt) await deleteAllSecrets(trx, after.id, after.updatedAt);
    },
    events: byType([
      repositories.repositoryAdded,
      repositories.repositoryChanged,
      repositories.repositoryRemoved,
      repositories.repositoryFailed,
    ]),
    toView: repositoryView,
  };
}
