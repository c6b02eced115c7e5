import { type Bus } from '@whoosh/bus';
import { agents, CallError } from '@whoosh/contracts';
import { isDependencyUnavailable } from '@whoosh/contracts/failures';
import { type Service } from '../../base/service.ts';
import { changeWaits, type ChangeWaitsDeps } from './change-waits.ts';
import { hasExpired, holdsSeat, type Wait } from './domain/wait.ts';
import * as waitStore from './store.ts';

type Dependencies = ChangeWaitsDeps & Pick<Service, 'bus' | 'db' | 'log'>;

const WAITS_PER_ROUND = 200;

/** Ends the waits whose agents cannot report the end: they have crashed, were replaced, or their work has ended. */
export async function endWaits(deps: Dependencies): Promise<void> {
  const { bus, db, clock, log } = deps;
  for (const wait of await waitStore.oldest(db, WAITS_PER_ROUND)) {
    if (!hasExpired(wait, clock.now()) && !(await hasLostSeat(bus, wait))) continue;
    // A newer report may have arrived meanwhile.
    const isKept = ({ seatId, reportedAt }: Wait) => seatId !== wait.seatId || reportedAt !== wait.reportedAt;
    try {
      await changeWaits(deps, wait.taskId, (before) => before.filter(isKept));
    } catch (error) {
      if (isDependencyUnavailable(error)) throw error;
      log.error({ err: error, task: wait.taskId }, 'wait for the model provider not ended');
    }
  }
}

/** False while the orchestrator does not answer: then the wait ends when its report expires. */
async function hasLostSeat(bus: Bus, wait: Wait): Promise<boolean> {
  try {
    return !holdsSeat(wait, await bus.call(agents.getSeat, { id: wait.seatId }));
  } catch (error) {
    return error instanceof CallError && error.code === 'not_found';
  }
}
