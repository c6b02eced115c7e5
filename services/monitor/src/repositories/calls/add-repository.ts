import { type HandlerOf } from '@whoosh/bus';
import { CallError, principalName, repositories as contract } from '@whoosh/contracts';
import { idempotentCall } from '@whoosh/outbox';
import { findObstacle } from '../domain/obstacle.ts';
import { isMonitored, toGiteaRepository } from '../domain/repository.ts';
import { repositoryType } from '../entity.ts';
import * as repositoryStore from '../store.ts';
import { type CallDeps } from './deps.ts';

/** Reads the repository from Gitea and stores it as `pending`. Its labels, its webhook and its first scan follow at once. */
export function addRepository(deps: CallDeps): HandlerOf<typeof contract.addRepository> {
  const { db, forge, writer, clock, newId, scanNow, beginTriggerEvents } = deps;
  return async (request, ctx) => {
    const remote = await forge.within(ctx.signal).getRepository(request.full_name);
    const found = toGiteaRepository(remote);
    const by = principalName(ctx);
    const input = {
      type: 'added',
      gitea: found,
      newId: newId(),
      monitorIssues: request.monitor_issues,
      chorusLabelsOnly: request.chorus_labels_only,
      by,
      at: clock.now(),
    } as const;
    const call = idempotentCall({ contract: contract.addRepository, request, ctx });
    const view = await writer.transaction(
      async (unit) => {
        const former = await repositoryStore.lockByGiteaId(unit.trx, found.giteaId);
        const actor = { by, causationId: ctx.requestId };
        const added =
          former === undefined
            ? await unit.create(repositoryType, input, actor)
            : former.removedAt !== null &&
              (await unit.change(repositoryType, { id: former.id }, () => input, actor));
        if (!added) return null;
        const problem = {
          type: 'problem',
          topic: 'work',
          text: findObstacle(remote) ?? null,
          at: input.at,
        } as const;
        return repositoryStore.repositoryView(
          (await unit.change(repositoryType, { id: added.id }, () => problem, actor)) ?? added,
        );
      },
      { call },
    );
    const known = await repositoryStore.byGiteaId(db, found.giteaId);
    if (view === null) {
      throw new CallError('conflict', `The repository ${found.fullName} was already added.`, {
        details: { id: known?.id },
      });
    }
    if (known !== undefined && isMonitored(known) && known.triggerEventsSince === undefined)
      await beginTriggerEvents(known);
    scanNow();
    return view;
  };
}
