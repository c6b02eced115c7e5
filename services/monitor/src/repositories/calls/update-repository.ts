import { type HandlerOf } from '@whoosh/bus';
import { CallError, principalName, type repositories as contract } from '@whoosh/contracts';
import { repositoryType } from '../entity.ts';
import { repositoryView } from '../store.ts';
import { type CallDeps } from './deps.ts';

export function updateRepository(deps: CallDeps): HandlerOf<typeof contract.updateRepository> {
  const { writer, clock, scanNow } = deps;
  return async (request, ctx) => {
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
