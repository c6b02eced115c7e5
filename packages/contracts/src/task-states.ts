import * as z from 'zod';

export const TASK_STATUSES = [
  'open',
  'forming',
  'waiting',
  'assigned',
  'in_progress',
  'in_review',
  'completed',
  'cancelled',
] as const;
/** The state of a task in a person's terms. */
export const TASK_STATES = [
  'waiting',
  'working',
  'needs_you',
  'in_review',
  'failed',
  'stopped',
  'done',
] as const;
export const TaskState = z
  .enum(TASK_STATES)
  .describe(
    '`waiting`: for a slot, an agent, a provider or another issue. `needs_you`: a question, or work that is stuck or cannot start. `in_review`: its pull request or plan waits for people or CI',
  );
export type TaskState = z.infer<typeof TaskState>;

/** What keeps a pull request a draft until a person acts. */
export const DRAFT_CAUSES = [
  'round',
  'review_blocking',
  'review_missing',
  'checks_failed',
  'checks_unknown',
  'criteria_failed',
  'criteria_unknown',
  'plan_changed',
  'ci_failed',
  'ci_stalled',
  'conflict',
  'warning',
  'title',
] as const;
export type DraftCause = (typeof DRAFT_CAUSES)[number];
