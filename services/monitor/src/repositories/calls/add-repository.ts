import { type CallContext } from '@whoosh/bus';
import { CallError, principalName, repositories as contract, type RequestOf } from '@whoosh/contracts';
import { type DB } from '@whoosh/db';
import { type EntityWriter } from '@whoosh/outbox/entities';
import { type Forge } from '@whoosh/forge';
import { idempotentCall } from '@whoosh/outbox';
import { type Clock } from '@whoosh/stdx';
import { type Kysely } from 'kysely';
import { findObstacle } from '../domain/obstacle.ts';
import { isMonitored, type Repository, toGiteaRepository } from '../domain/repository.ts';
import { type RepositoryType } from '../entity.ts';
import { repositoryView, type RepositoryStore } from '../store.ts';

interface Dependencies {
  readonly db: Kysely<DB>;
  readonly forge: Forge;
  readonly writer: EntityWriter;
  readonly repositoryType: RepositoryType;
  readonly repositories: RepositoryStore;
  readonly clock: Clock;
  readonly newId: () => string;
  readonly scanNow: () => void;
  readonly beginTriggerEvents: (repository: Repository) => Promise<void>;
}

/** Reads the repository from Gitea and stores it as `pending`. Its labels, its webhook and its first scan follow at once. */
export function addRepository(deps: Dependencies) {
  const { db, forge, writer, repositoryType, repositories, clock, newId, scanNow, beginTriggerEvents } = deps;
  return async (
    request: RequestOf<typeof contract.addRepository>,
    ctx: CallContext,
  ): Promise<contract.RepositoryView> => {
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
        const former = await repositories.lockByGiteaId(unit.trx, found.giteaId);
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
        return repositoryView(
          (await unit.change(repositoryType, { id: added.id }, () => problem, actor)) ?? added,
        );
      },
      { call },
    );
    const known = await repositories.byGiteaId(db, found.giteaId);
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
