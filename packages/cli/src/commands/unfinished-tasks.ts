import type { tasks } from '@whoosh/contracts';
import { CliError, EXIT } from '../cli-error.ts';
import { type Context } from '../context.ts';

/** These are 26 requests, which stay below the limit of 100 per minute. */
const TASKS_MAX = 5_000;
const PATH = '/api/v1/tasks';

/** All tasks that have not ended or need a person, of any age. Warns when there are more than it reads. */
export async function unfinishedTasks(
  { rest, terminal }: Pick<Context, 'rest' | 'terminal'>,
  filter: Readonly<Record<string, string | undefined>> = {},
): Promise<tasks.TaskView[]> {
  const limit = TASKS_MAX + 1;
  const items = await rest
    .list<tasks.TaskView>(PATH, { ...filter, unfinished: 'true', limit })
    .catch((error: unknown) => {
      // An older WHOOSH rejects the filter.
      if (!(error instanceof CliError) || error.exitCode !== EXIT.usage) throw error;
      return rest.list<tasks.TaskView>(PATH, { ...filter, limit });
    });
  if (items.length > TASKS_MAX) terminal.writeError(`Warning: only the newest ${TASKS_MAX} tasks were read.`);
  return items.slice(0, TASKS_MAX);
}
