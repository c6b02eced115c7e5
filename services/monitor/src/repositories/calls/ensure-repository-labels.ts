import { type HandlerOf } from '@whoosh/bus';
import { type repositories as contract } from '@whoosh/contracts';
import { ensureLabels } from '../ensure-labels.ts';
import * as repositoryStore from '../store.ts';
import { type CallDeps } from './deps.ts';

export function ensureRepositoryLabels({ db, forge }: CallDeps): HandlerOf<typeof contract.ensureLabels> {
  return async ({ id }, ctx) => ensureLabels(forge.within(ctx.signal), await repositoryStore.get(db, id));
}
