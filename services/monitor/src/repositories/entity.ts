/** How repositories are locked, changed, stored and published. */
import { repositories } from '@whoosh/contracts';
import { type EntityType } from '@whoosh/outbox/entities';
import { byType, changed, unchanged } from '../base/transitions.ts';
import { type Repository, type RepositoryInput, stepRepository } from './domain/repository.ts';
import { deleteAllSecrets } from './secrets/store.ts';
import * as repositoryStore from './store.ts';

export type RepositoryKey = { readonly id: string } | { readonly giteaId: number };
export type RepositoryType = EntityType<Repository, RepositoryInput, RepositoryKey>;

export const repositoryType: RepositoryType = {
  step: (before, input) => {
    const step = stepRepository(before, input);
    return step === undefined ? unchanged(before) : changed(step.repository, step);
  },
  lock: (trx, key) =>
    'id' in key ? repositoryStore.lock(trx, key.id) : repositoryStore.lockByGiteaId(trx, key.giteaId),
  insert: (trx, repository) => repositoryStore.insert(trx, repository),
  async update(trx, before, after) {
    await repositoryStore.update(trx, after);
    // Adding it again deletes them too, because a monitor of an earlier release may have removed it.
    if (before.removedAt !== after.removedAt) await deleteAllSecrets(trx, after.id, after.updatedAt);
  },
  events: byType([
    repositories.repositoryAdded,
    repositories.repositoryChanged,
    repositories.repositoryRemoved,
    repositories.repositoryFailed,
  ]),
  toView: repositoryStore.repositoryView,
};
