import type { councils, history, tasks, teams } from '@whoosh/contracts';
import { CliError, EXIT } from '../cli-error.ts';
import { type Context } from '../context.ts';
import { endOf } from '../domain/follow.ts';
import { historyLines } from '../domain/history-text.ts';
import { waitText } from '../domain/task-state.ts';

/** Three requests each time stay below the limit of 100 per minute. */
const EVERY_MS = 3_000;

/** Prints each change of a task and of its agents, until a person must act or the work has ended. Throws when it failed. */
export async function followTask(context: Context, taskId: string): Promise<void> {
  const { rest, terminal, isJson } = context;
  const printed = new Set<string>();
  const linesOf = historyLines();
  let waitingFor: string | null = null;
  for (;;) {
    const task = await rest.get<tasks.TaskView>(`/api/v1/tasks/${taskId}`);
    const { items } = await rest.get<history.HistoryPage>(`/api/v1/history/${taskId}`);
    const isNew = ({ id, revision }: history.HistoryEntry) => !printed.has(`${id} ${revision}`);
    const news = items.filter(isNew);
    for (const { id, revision } of news) printed.add(`${id} ${revision}`);
    if (isJson) for (const entry of news.toReversed()) terminal.write(JSON.stringify(entry));
    else for (const line of linesOf(news)) terminal.write(line);
    const end = endOf(task, items);
    if (end !== undefined) {
      if (!end.isSuccess) throw new CliError(EXIT.failed, end.text);
      if (isJson) terminal.write(JSON.stringify(task));
      else terminal.write(end.text);
      return;
    }
    const now = await readWaitingFor(context, task);
    if (now !== waitingFor && now !== null) terminal.writeError(`  … waiting for ${now}`);
    waitingFor = now;
    await context.wait(EVERY_MS);
  }
}

async function readWaitingFor({ rest }: Context, task: tasks.TaskView): Promise<string | null> {
  const { assigned_team_id: team, council_id: council } = task;
  if (task.provider_wait) return waitText(task.provider_wait);
  if (task.kind === 'other') return 'a label: chorus-entrypoint for a council, bzzz-task for a team';
  if (team !== null) return (await rest.get<teams.TeamView>(`/api/v1/teams/${team}`)).waiting_for ?? null;
  if (council === null) return null;
  return (await rest.get<councils.CouncilView>(`/api/v1/councils/${council}`)).waiting_for ?? null;
}
