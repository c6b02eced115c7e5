import type { councils, history, tasks, teams } from '@whoosh/contracts';
import { CliError, EXIT } from '../cli-error.ts';
import { type Context } from '../context.ts';
import { type Until } from '../domain/brief-text.ts';
import { type End, endOf } from '../domain/follow.ts';
import { historyLines } from '../domain/history-text.ts';
import { waitText } from '../domain/task-state.ts';
import { briefPrinter } from './follow-brief.ts';

/** Three requests each time stay below the limit of 100 per minute. */
const EVERY_MS = 3_000;

/** A project takes hours, and a restart of WHOOSH must not end the command. */
const OUTAGE_MS_MAX = 300_000;

/** Prints each change of a task and of its agents, until a person must act or the work has ended. Throws when it failed. */
export async function followTask(context: Context, taskId: string, until: Until = 'plan'): Promise<void> {
  const { terminal, isJson, nowMs } = context;
  const look = watch(context, taskId, until);
  let answeredAtMs: number | undefined;
  for (;;) {
    const seen = await look().catch((error: unknown) => {
      const isOutage = error instanceof CliError && error.exitCode === EXIT.unavailable;
      if (!isOutage || answeredAtMs === undefined || nowMs() - answeredAtMs > OUTAGE_MS_MAX) throw error;
      return undefined;
    });
    if (seen?.task.brief !== undefined) answeredAtMs = nowMs();
    if (seen?.end?.isSuccess === false) throw new CliError(EXIT.failed, seen.end.text);
    if (seen?.end !== undefined) return terminal.write(isJson ? JSON.stringify(seen.task) : seen.end.text);
    await context.wait(EVERY_MS);
  }
}

/** Returns a function that reads the task once, and prints what is new. */
function watch(context: Context, taskId: string, until: Until) {
  const { rest, terminal, isJson } = context;
  const printed = new Set<string>();
  const linesOf = historyLines();
  const printBrief = briefPrinter(context, until);
  let waitingFor: string | null = null;
  let looks = 0;
  return async (): Promise<{ readonly task: tasks.TaskView; readonly end: End | undefined }> => {
    const task = await rest.get<tasks.TaskView>(`/api/v1/tasks/${taskId}`);
    looks += 1;
    // A new brief gets its stage within a moment. With an older WHOOSH, it gets none.
    if (looks === 1 && task.kind === 'brief' && task.brief === undefined && task.status !== 'completed')
      return { task, end: undefined };
    const { items } = await rest.get<history.HistoryPage>(`/api/v1/history/${taskId}`);
    const news = items.filter((entry) => !printed.has(keyOf(entry)));
    const end = task.brief ? await printBrief(task, task.brief, news) : endOf(task, items);
    for (const entry of news) printed.add(keyOf(entry));
    if (isJson) for (const entry of news.toReversed()) terminal.write(JSON.stringify(entry));
    else if (task.brief === undefined) for (const line of linesOf(news)) terminal.write(line);
    const now = end === undefined ? await readWaitingFor(context, task) : null;
    if (now !== waitingFor && now !== null) terminal.writeError(`  … waiting for ${now}`);
    waitingFor = now;
    return { task, end };
  };
}

/** A brief has the id of its task. */
function keyOf({ entity, id, revision }: history.HistoryEntry): string {
  return `${entity} ${id} ${revision}`;
}

async function readWaitingFor({ rest }: Context, task: tasks.TaskView): Promise<string | null> {
  const { assigned_team_id: team, council_id: council } = task;
  if (task.provider_wait) return waitText(task.provider_wait);
  if (task.brief !== undefined) return null;
  if (task.kind === 'other' && task.step) return 'its brief, which starts it after the steps before it';
  if (task.kind === 'other') return 'a label: chorus-entrypoint for a council, bzzz-task for a team';
  if (team !== null) return (await rest.get<teams.TeamView>(`/api/v1/teams/${team}`)).waiting_for ?? null;
  if (council === null) return null;
  return (await rest.get<councils.CouncilView>(`/api/v1/councils/${council}`)).waiting_for ?? null;
}
