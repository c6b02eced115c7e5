import { tasks } from '@whoosh/contracts';
import { isDependencyUnavailable } from '@whoosh/contracts/failures';
import { pause } from '@whoosh/lifecycle';
import { followTask, lacksCouncil } from '../consumers/tasks.ts';
import { type Parts } from '../parts.ts';

const CHECK_MS = 60_000;
const PAGE_TASKS = 50;

/** Forms the further councils whose event has had no effect. During an update, a replica of the release before can have taken it. */
export function planRequestsJob(deps: Parts) {
  return async (signal: AbortSignal): Promise<void> => {
    for (;;) {
      await pause(deps.settings.planRequestCheckMs ?? CHECK_MS, signal);
      if (signal.aborted) return;
      try {
        await formMissingCouncils(deps);
      } catch (cause) {
        if (!isDependencyUnavailable(cause)) throw cause;
      }
    }
  };
}

async function formMissingCouncils(deps: Parts): Promise<void> {
  let cursor: string | null = null;
  do {
    const request = {
      kind: 'brief',
      unfinished: true,
      limit: PAGE_TASKS,
      ...(cursor !== null && { cursor }),
    } as const;
    const page: { items: tasks.TaskView[]; next_cursor: string | null } = await deps.bus.call(
      tasks.listTasks,
      request,
    );
    for (const task of page.items) {
      if (task.plan_request !== undefined && (await lacksCouncil(deps.db, task)))
        await followTask(deps, task);
    }
    cursor = page.next_cursor;
  } while (cursor !== null);
}
