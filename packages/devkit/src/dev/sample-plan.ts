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

/** Returns the last known pull request of the brief: when it is `done`, when the brief is cancelled, or when the signal aborts. */
export async function waitForPlan(
  { gateway, tokens }: DevFile,
  brief: IssueReference,
  signal: AbortSignal,
  isDone: (plan: tasks.PullRequestView) => boolean = () => true,
): Promise<tasks.PullRequestView | undefined> {
  const rest = new Rest(gateway, tokens.admin);
  let task: tasks.TaskView | undefined;
  while (!signal.aborted) {
    task = await readTask(rest, brief).catch(() => task);
    if (task?.status === 'cancelled' || (task?.pull_request && isDone(task.pull_request))) break;
    await delay(POLL_MS, undefined, { signal }).catch(() => {});
  }
  return task?.pull_request ?? undefined;
}

/** Merges the plan as the developer. The result is the state that WHOOSH reports afterwards. */
export async function mergePlan(
  file: DevFile,
  brief: IssueReference,
  print: PrintLine,
  signal: AbortSignal,
): Promise<tasks.PullRequestView | undefined> {
  const opened = await waitForPlan(file, brief, signal);
  if (opened?.state !== 'open' || signal.aborted) return opened;
  print(`  • the council's plan: ${opened.url}`);
  await mergePullRequest(file.gitea, file.tokens.gitea, { ...brief, number: opened.number }, signal);
  print('  • the developer merged the plan');
  return (await waitForPlan(file, brief, signal, ({ state }) => state !== 'open')) ?? opened;
}
