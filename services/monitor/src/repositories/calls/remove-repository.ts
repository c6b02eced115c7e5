import { type CallContext } from '@whoosh/bus';
import { CallError, principalName, type repositories as contract } from '@whoosh/contracts';
import { repositoryType } from '../entity.ts';
import { repositoryView } from '../store.ts';
import { type CallDeps } from './deps.ts';

/** Stops monitoring. The row and its tasks stay. `RepositoryChecker` ends the tasks and deletes the webhook. */
export function removeRepository({ writer, clock }: CallDeps) {
  return async ({ id }: { id: string }, ctx: CallContext): Promise<contract.RepositoryView> => {
    const by = principalName(ctx);
    const input = { type: 'removed', by, at: clock.now() } as const;
    const repository = await writer.transaction((unit) =>
      unit.change(repositoryType, { id }, () => input, { by, causationId: ctx.requestId }),
    );
    if (repository === undefined) throw new CallError('not_found', `There is no repository ${id}.`);
    return repositoryView(repository);
  };
}
