/** Who calls. A token stays valid for an hour, so each call compares it with the present seat. */
import { type Bus } from '@whoosh/bus';
import { agents, CallError, type Principal, seatIdOf } from '@whoosh/contracts';
import { type Connection } from '@whoosh/db';
import { holdsSeat, isWorkedOn } from '../provider-waits/domain/wait.ts';
import * as taskStore from '../store.ts';
import { type Run } from './domain/run.ts';
import * as runStore from './run-store.ts';

export interface CallerDeps {
  readonly bus: Pick<Bus, 'call'>;
  readonly db: Connection;
}

const UNTRUSTED = 'An agent that runs untrusted code gets no install that was made with secrets.';

/** An agent that may use the installs of a repository. */
export type Requester = Pick<Run, 'repositoryId' | 'taskId'> & { readonly seatId: string };

/** The open run whose agent host calls. */
export async function readOwnRun(
  deps: CallerDeps,
  principal: Principal | undefined,
  id: string,
): Promise<Run> {
  const { seat } = await readSeat(deps, principal);
  if (seat.owner_kind !== 'run' || seat.owner_id !== id)
    throw denied('This token does not belong to this run.');
  return await readOpenRun(deps, id);
}

/** The agent of a task, or the agent host of a run of the kind `setup`. */
export async function readRequester(deps: CallerDeps, principal: Principal | undefined): Promise<Requester> {
  const { seat, seatId } = await readSeat(deps, principal);
  if (seat.owner_kind === 'run') {
    const { kind, repositoryId, head } = await readOpenRun(deps, seat.owner_id);
    if (head?.pull?.is_trusted === false) throw denied(UNTRUSTED);
    if (kind !== 'setup') throw denied('An install cannot use another install.');
    return { repositoryId, taskId: null, seatId };
  }
  const task = seat.task_id === null ? undefined : await taskStore.get(deps.db, seat.task_id);
  if (task?.repositoryId == null || !isWorkedOn(task, seat))
    throw denied('This agent works in no repository.');
  if (task.work?.request?.pull?.is_trusted === false) throw denied(UNTRUSTED);
  return { repositoryId: task.repositoryId, taskId: task.id, seatId };
}

/** Returns the repository of any working agent or run, also of an untrusted one. */
export async function readCallerRepository(
  deps: CallerDeps,
  principal: Principal | undefined,
): Promise<string> {
  const { seat } = await readSeat(deps, principal);
  if (seat.owner_kind === 'run') return (await readOpenRun(deps, seat.owner_id)).repositoryId;
  const task = seat.task_id === null ? undefined : await taskStore.get(deps.db, seat.task_id);
  if (task?.repositoryId == null) throw denied('This agent works in no repository.');
  return task.repositoryId;
}

async function readSeat(
  { bus }: CallerDeps,
  principal: Principal | undefined,
): Promise<{ readonly seat: agents.AgentSeat; readonly seatId: string }> {
  const seatId = principal?.kind === 'agent' ? seatIdOf(principal) : undefined;
  if (principal === undefined || seatId === undefined)
    throw denied('This token belongs to no task and no run.');
  const seat = await bus.call(agents.getSeat, { id: seatId });
  if (!holdsSeat(principal, seat)) throw denied('The work of this agent has ended.');
  return { seat, seatId };
}

async function readOpenRun({ db }: CallerDeps, id: string): Promise<Run> {
  const run = await runStore.find(db, id);
  if (run === undefined || run.endedAt !== null) throw denied('This run has ended.');
  return run;
}

export function denied(reason: string): CallError {
  return new CallError('permission_denied', reason);
}
