/** Follows a brief from its council to the pull request with the plan. */
import { setTimeout as delay } from 'node:timers/promises';
import { type tasks } from '@whoosh/contracts';
import { type PrintLine } from '../progress.ts';
import { type DevFile } from './dev-file.ts';
import { Rest } from './rest.ts';
import { type IssueReference, mergePullRequest } from './sample-issues.ts';
import { readTask } from './sample-task.ts';

/** Stays well below the gateway's rate limit. */
const POLL_MS = 700;

/** Returns the last known state of the brief: when its pull request `isDone`, when it is cancelled, or when the signal aborts. */
export async function waitForPlan(
  { gateway, tokens }: DevFile,
  brief: IssueReference,
  signal: AbortSignal,
  isDone: (plan: tasks.PullRequestView) => boolean = () => true,
): Promise<tasks.TaskView | undefined> {
  const rest = new Rest(gateway, tokens.admin);
  let task: tasks.TaskView | undefined;
  while (!signal.aborted) {
    task = await readTask(rest, brief).catch(() => task);
    if (task?.status === 'cancelled' || (task?.pull_request && isDone(task.pull_request))) break;
    await delay(POLL_MS, undefined, { signal }).catch(() => {});
  }
  return task;
}

/** Merges the plan as the developer. Returns the brief as WHOOSH reports it afterwards. */
export async function mergePlan(
  file: DevFile,
  brief: IssueReference,
  print: PrintLine,
  signal: AbortSignal,
): Promise<tasks.TaskView | undefined> {
  const task = await waitForPlan(file, brief, signal);
  const opened = task?.pull_request;
  if (opened?.state !== 'open' || signal.aborted) return task;
  print(`  • the council's plan: ${opened.url}`);
  await mergePullRequest(file.gitea, file.tokens.gitea, { ...brief, number: opened.number }, signal);
  print('  • the developer merged the plan');
  return (await waitForPlan(file, brief, signal, ({ state }) => state !== 'open')) ?? task;
}

/** Says why the plan of this brief is not merged. */
export function planProblem(brief: tasks.TaskView | undefined): string {
  if (brief?.pull_request) return `the plan is ${brief.pull_request.state}, not merged`;
  return `the plan has no pull request; the brief is ${brief?.status ?? 'unknown'}${brief?.stuck ? ` (${brief.stuck})` : ''}`;
}
