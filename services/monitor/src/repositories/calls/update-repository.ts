import { type CallContext } from '@whoosh/bus';
import { CallError, principalName, type repositories as contract, type RequestOf } from '@whoosh/contracts';
import { type EntityWriter } from '@whoosh/outbox/entities';
import { type Clock } from '@whoosh/stdx';
import { type RepositoryType } from '../entity.ts';
import { repositoryView } from '../store.ts';

interface Dependencies {
  readonly writer: EntityWriter;
  readonly repositoryType: RepositoryType;
  readonly clock: Clock;
  readonly scanNow: () => void;
}

export function updateRepository({ writer, repositoryType, clock, scanNow }: Dependencies) {
  return async (
    request: RequestOf<typeof contract.updateRepository>,
    ctx: CallContext,
  ): Promise<contract.RepositoryView> => {
    const by = principalName(ctx);
    const input = {
      type: 'settings',
      monitorIssues: request.monitor_issues,
      chorusLabelsOnly: request.chorus_labels_only,
      enabled: request.enabled,
      by,
      at: clock.now(),
    } as const;
    const repository = await writer.transaction((unit) =>
      unit.change(repositoryType, { id: request.id }, () => input, { by, causationId: ctx.requestId }),
    );
    if (repository === undefined) throw new CallError('not_found', `There is no repository ${request.id}.`);
    scanNow();
    return repositoryView(repository);
  };
}
