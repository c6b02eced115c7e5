import type { history, project, tasks } from '@whoosh/contracts';
import { type Context } from '../context.ts';
import { endOfBrief, type Until } from '../domain/brief-text.ts';
import { type End } from '../domain/end.ts';
import { historyLines } from '../domain/history-text.ts';
import { withoutMarkup } from '../domain/plain-text.ts';
import { findBrief } from '../rest/find-entity.ts';

/** Returns a function that prints what is new about a brief: its stages, its steps, and what a person must do. */
export function briefPrinter({ rest, terminal, isJson }: Context, until: Until) {
  const linesOf = historyLines();
  let told: readonly string[] = [];
  return async (
    task: tasks.TaskView,
    summary: project.BriefSummary,
    news: readonly history.HistoryEntry[],
  ): Promise<End | undefined> => {
    const found = await findBrief(rest, task);
    const end = endOfBrief(task, summary, found, until);
    if (isJson) return end;
    for (const line of linesOf(news.filter(({ entity }) => entity === 'brief'))) terminal.write(line);
    const { needs } = found ?? summary;
    // The last text has the needs that end the command.
    for (const need of end === undefined ? needs : [])
      if (!told.includes(need))
        terminal.write(`  For you: ${withoutMarkup(need).replaceAll(/\n(?=.)/g, '\n    ')}`);
    told = needs;
    return end;
  };
}
