import { type Bus, type CallContext } from '@whoosh/bus';
import { agents, CallError, type ReplyOf, type RequestOf, seatIdOf, type work } from '@whoosh/contracts';
import { type DB } from '@whoosh/db';
import { cleanText, type Clock } from '@whoosh/stdx';
import { type Kysely } from 'kysely';
import { type BaseResultKey, BaseResultStore } from '../../tasks/base-result-store.ts';
import { type TaskStore } from '../../tasks/store.ts';

interface Dependencies {
  readonly bus: Bus;
  readonly db: Kysely<DB>;
  readonly tasks: TaskStore;
  readonly clock: Clock;
}

const store = new BaseResultStore();

export function getBaseResult(deps: Dependencies) {
  return async (
    request: RequestOf<typeof work.getBaseResult>,
    ctx: CallContext,
  ): Promise<ReplyOf<typeof work.getBaseResult>> => ({
    result: (await store.find(deps.db, await permittedKey(deps, request, ctx), deps.clock.now())) ?? null,
  });
}

export function storeBaseResult(deps: Dependencies) {
  return async (
    request: RequestOf<typeof work.storeBaseResult>,
    ctx: CallContext,
  ): Promise<ReplyOf<typeof work.storeBaseResult>> => {
    const key = await permittedKey(deps, request, ctx);
    await store.add(deps.db, key, cleanText(request.result), deps.clock.now());
    return {};
  };
}

/** An executor reaches only the repository of its own task, and only while it works on it. */
async function permittedKey(
  { bus, db, tasks }: Dependencies,
  { id, commit, digest }: RequestOf<typeof work.getBaseResult>,
  { principal }: CallContext,
): Promise<BaseResultKey> {
  const seatId = principal?.kind === 'agent' ? seatIdOf(principal) : undefined;
  const seat = seatId === undefined ? undefined : await bus.call(agents.getSeat, { id: seatId });
  const isWorking = seat?.has_ended === false && seat.generation === principal?.generation;
  if (!isWorking || seat.owner_kind !== 'team' || seat.task_id !== id || seat.role === 'reviewer')
    throw new CallError('permission_denied', 'Only the executor of this task can use its base results.');
  const { repositoryId, work } = await tasks.get(db, id);
  if (work?.request?.pull?.is_trusted === false)
    throw new CallError(
      'permission_denied',
      'An agent that runs untrusted code shares no results with other tasks.',
    );
  if (repositoryId === null) throw new CallError('failed_precondition', `Task ${id} has no repository.`);
  return { repositoryId, commit, digest };
}
