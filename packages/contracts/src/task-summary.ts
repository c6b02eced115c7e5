/** What BarReports say about tasks. The monitor counts them, and WHOOSH's own StatusClaims carry the result to reverb as `metadata.tasks`. */
import * as z from 'zod';
import { Id } from './common.ts';
import { call } from './define.ts';

/** Each has the category `tasks_STATE` in a BarReport. */
export const COUNTED_STATES = ['working', 'in_review', 'needs_you', 'failed', 'done'] as const;
export type CountedState = (typeof COUNTED_STATES)[number];

/** With these limits, a summary fits into one StatusClaim. */
export const PROBLEMS_NAMED_MAX = 10;
export const WORKING_NAMED_MAX = 100;
export const NAME_CHARACTERS_MAX = 160;

const NamedTask = z.object({
  id: Id,
  name: z.string().max(NAME_CHARACTERS_MAX).describe('`owner/name#7`, or the id of a task without an issue'),
});
export type NamedTask = z.infer<typeof NamedTask>;

export const TaskSummary = z.object({
  counts: z.record(z.string(), z.int().min(0)).describe('By state. A state without a task is missing'),
  working: z.array(NamedTask).max(WORKING_NAMED_MAX).describe('The newest tasks of this state'),
  needs_you: z.array(NamedTask).max(PROBLEMS_NAMED_MAX).describe('The newest tasks of this state'),
  failed: z.array(NamedTask).max(PROBLEMS_NAMED_MAX).describe('The newest tasks of this state'),
});
export type TaskSummary = z.infer<typeof TaskSummary>;

export const getTaskSummary = call('monitor', 'task.get_summary', {
  request: z.strictObject({}),
  reply: TaskSummary,
  errors: [],
  description: 'How many tasks of all repositories are in each state, and the names of some',
});

/** Returns undefined for a missing or invalid summary, because `metadata` may contain anything. */
export function readTaskSummary(
  metadata: Readonly<Record<string, unknown>> | undefined,
): TaskSummary | undefined {
  const tasks = metadata?.['tasks'];
  return tasks === undefined ? undefined : TaskSummary.safeParse(tasks).data;
}

export function isTaskCategory(category: string): boolean {
  return category.startsWith('tasks_');
}
