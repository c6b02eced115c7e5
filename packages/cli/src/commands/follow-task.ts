import type { councils, history, tasks, teams } from '@whoosh/contracts';
import { workRules } from '@whoosh/contracts/work-kinds';
import { CliError, EXIT } from '../cli-error.ts';
import { type Context } from '../context.ts';
import { type Until } from '../domain/brief-text.ts';
import { type End } from '../domain/end.ts';
import { endOf } from '../domain/follow.ts';
import { historyLines } from '../domain/history-text.ts';
import { withoutMarkup } from '../domain/plain-text.ts';
import { waitText } from '../domain/task-state.ts';
import { timelineText } from '../domain/task-text.ts';
import { findDetails } from '../rest/find-entity.ts';
import { briefPrinter } from './follow-brief.ts';
import { endReader, surviveOutages } from './following.ts';

/** Three requests each time stay below the limit of 100 per minute. */
const EVERY_MS = 3_000;

/** Prints what happens to a task, until a person must act or the work has ended. Throws when it failed. */
export async function followTask(context: Context, taskId: string, until: Until = 'plan'): Promise<void> {
  const { terminal, isJson } = context;
  const byHistory = watch(context, taskId, until);
  // Scripts read the entries of the history. A brief has stages of its own, and an older WHOOSH has no timeline.
  let byTimeline = isJson ? undefined : watchTimeline(context, taskId);
  const look = surviveOutages(context, async () => {
    const seen = await byTimeline?.();
    if (seen === undefined) byTimeline = undefined;
    return seen ?? byHistory();
  });
  for (;;) {
    const seen = await look();
    if (seen?.end?.isSuccess === false) throw new CliError(EXIT.failed, seen.end.text);
    if (seen?.end !== undefined) return terminal.write(isJson ? JSON.stringify(seen.task) : seen.end.text);
    await context.wait(EVERY_MS);
  }
}

/** The returned function prints the new entries of the timeline. It returns undefined for a task that has none to follow. */
function watchTimeline(context: Context, taskId: string) {
  const { rest, terminal } = context;
  const readEnd = endReader(context);
  const printed = new Set<string>();
  let waitingFor = '';
  return async () => {
    const details = await findDetails(rest, taskId);
    if (details === undefined || workRules(details.task).leadsProject) return undefined;
    const { task, timeline } = details;
    const news = timeline.filter(({ key, attempt }) => attempt === task.attempt && !printed.has(key));
    for (const entry of news) {
      printed.add(entry.key);
      terminal.write(timelineText(entry));
    }
    const end = await readEnd(details);
    const now = end === undefined ? withoutMarkup(details.now) : '';
    if (now !== waitingFor && now !== '') terminal.writeError(`  … ${now}`);
    waitingFor = now;
    return { task, end };
  };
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
    if (
      looks === 1 &&
      workRules(task).leadsProject &&
      task.brief === undefined &&
      task.status !== 'completed'
    )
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
