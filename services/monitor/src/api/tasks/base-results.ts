import { type CallContext, type HandlerOf } from '@whoosh/bus';
import { agents, CallError, type RequestOf, seatIdOf, type work } from '@whoosh/contracts';
import { cleanText } from '@whoosh/stdx';
import * as baseResultStore from '../../tasks/base-result-store.ts';
import * as runStore from '../../tasks/environments/run-store.ts';
import { type Shared } from '../../tasks/shared.ts';
import * as taskStore from '../../tasks/store.ts';

const UNTRUSTED = 'An agent that runs untrusted code shares no results with other tasks.';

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

async function permittedKey(
  deps: Shared,
  { id, commit, digest }: RequestOf<typeof work.getBaseResult>,
  ctx: CallContext,
): Promise<baseResultStore.BaseResultKey> {
  return { repositoryId: await permittedRepository(deps, id, ctx), commit, digest };
}

/** An executor or a run reaches only the repository of its own work, and only while it does it. */
export async function permittedRepository(
  { bus, db }: Shared,
  id: string,
  { principal }: CallContext,
): Promise<string> {
  const seatId = principal?.kind === 'agent' ? seatIdOf(principal) : undefined;
  const seat = seatId === undefined ? undefined : await bus.call(agents.getSeat, { id: seatId });
  const isWorking = seat?.has_ended === false && seat.generation === principal?.generation;
  if (isWorking && seat.owner_kind === 'run' && seat.owner_id === id) {
    const run = await runStore.find(db, id);
    if (run?.endedAt !== null || run.head?.pull?.is_trusted === false)
      throw new CallError('permission_denied', UNTRUSTED);
    return run.repositoryId;
  }
  if (!isWorking || seat.owner_kind !== 'team' || seat.task_id !== id || seat.role === 'reviewer')
    throw new CallError('permission_denied', 'Only the executor of this task can use its base results.');
  const { repositoryId, work } = await taskStore.get(db, id);
  if (work?.request?.pull?.is_trusted === false) throw new CallError('permission_denied', UNTRUSTED);
  if (repositoryId === null) throw new CallError('failed_precondition', `Task ${id} has no repository.`);
  return repositoryId;
}
