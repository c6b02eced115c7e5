import { type CallContext } from '@whoosh/bus';
import { CallError, principalName, type repositories as contract } from '@whoosh/contracts';
import { type EntityWriter } from '@whoosh/outbox/entities';
import { type Clock } from '@whoosh/stdx';
import { type RepositoryType } from '../entity.ts';
import { repositoryView } from '../store.ts';

interface Dependencies {
  readonly writer: EntityWriter;
  readonly repositoryType: RepositoryType;
  readonly clock: Clock;
}

/** Stops monitoring. The row and its tasks stay. `RepositoryChecker` ends the tasks and deletes the webhook. */
export function removeRepository({ writer, repositoryType, clock }: Dependencies) {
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
