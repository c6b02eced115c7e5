import { type CallContext, type HandlerOf } from '@whoosh/bus';
import { agents, CallError, type RequestOf, seatIdOf, type work } from '@whoosh/contracts';
import { cleanText } from '@whoosh/stdx';
import * as baseResultStore from '../../tasks/base-result-store.ts';
import { type Shared } from '../../tasks/shared.ts';
import * as taskStore from '../../tasks/store.ts';

export function getBaseResult(deps: Shared): HandlerOf<typeof work.getBaseResult> {
  return async (request, ctx) => ({
    result:
      (await baseResultStore.find(deps.db, await permittedKey(deps, request, ctx), deps.clock.now())) ?? null,
  });
}

export function storeBaseResult(deps: Shared): HandlerOf<typeof work.storeBaseResult> {
  return async (request, ctx) => {
    const key = await permittedKey(deps, request, ctx);
    await baseResultStore.add(deps.db, key, cleanText(request.result), deps.clock.now());
    return {};
  };
}

/** An executor reaches only the repository of its own task, and only while it works on it. */
async function permittedKey(
  { bus, db }: Shared,
  { id, commit, digest }: RequestOf<typeof work.getBaseResult>,
  { principal }: CallContext,
): Promise<baseResultStore.BaseResultKey> {
  const seatId = principal?.kind === 'agent' ? seatIdOf(principal) : undefined;
  const seat = seatId === undefined ? undefined : await bus.call(agents.getSeat, { id: seatId });
  const isWorking = seat?.has_ended === false && seat.generation === principal?.generation;
  if (!isWorking || seat.owner_kind !== 'team' || seat.task_id !== id || seat.role === 'reviewer')
    throw new CallError('permission_denied', 'Only the executor of this task can use its base results.');
  const { repositoryId, work } = await taskStore.get(db, id);
  if (work?.request?.pull?.is_trusted === false)
    throw new CallError(
      'permission_denied',
      'An agent that runs untrusted code shares no results with other tasks.',
    );
  if (repositoryId === null) throw new CallError('failed_precondition', `Task ${id} has no repository.`);
  return { repositoryId, commit, digest };
}
