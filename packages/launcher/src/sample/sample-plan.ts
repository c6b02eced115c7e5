/** Follows a brief from its council to the pull request with the plan. */
import { setTimeout as delay } from 'node:timers/promises';
import { type tasks } from '@whoosh/contracts';
import { type DevFile } from '../run/dev-file.ts';
import { Rest } from '../run/rest.ts';
import { type IssueReference } from './sample-issues.ts';
import { readTask } from './sample-task.ts';

/** Stays well below the gateway's rate limit. */
const POLL_MS = 700;

/** Returns the last known state of the brief: when it has a pull request, when it is cancelled, or when the signal aborts. */
export async function waitForPlan(
  { gateway, tokens }: DevFile,
  brief: IssueReference,
  signal: AbortSignal,
): Promise<tasks.TaskView | undefined> {
  const rest = new Rest(gateway, tokens.admin);
  let task: tasks.TaskView | undefined;
  while (!signal.aborted) {
    task = await readTask(rest, brief).catch(() => task);
    if (task?.status === 'cancelled' || task?.pull_request) break;
    await delay(POLL_MS, undefined, { signal }).catch(() => {});
  }
  return task;
}
