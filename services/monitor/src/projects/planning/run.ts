import { workRules } from '@whoosh/contracts/work-kinds';
import { marker } from '../../base/domain/marker.ts';
import { type Service } from '../../base/service.ts';
import { type CommentTopic } from '../../tasks/domain/status-comment.ts';
import { type Task } from '../../tasks/domain/task.ts';
import { type BriefContext, type PartNeeds } from '../parts.ts';
import { type BriefKey } from '../store.ts';
import { type StoredQuestion } from './domain/planning.ts';
import { type Kickoff } from './kickoff-store.ts';
import { type PlanningRecord } from './store.ts';

export type PlanningDeps = Pick<Service, 'bus' | 'db' | 'clock' | 'log' | 'newId' | 'writer'> & PartNeeds;

/** One reconciliation of the planning. Its steps replace the mutable fields when they store a change. */
export interface Run extends PlanningDeps, BriefContext {
  readonly record: PlanningRecord;
  readonly isLive: boolean;
  /** The label for a project branch counts. */
  readonly mergesSteps: boolean;
  kickoff: Kickoff | undefined;
  folder: string;
  question: StoredQuestion | null;
}

/** False when the issue is closed, its label is gone, or a newer attempt has begun. */
export function isLive(task: Task, { attempt }: Pick<BriefKey, 'attempt'>): boolean {
  return task.attempt === attempt && workRules(task).leadsProject && task.issueState === 'open';
}

/**
 * Writes one comment for each topic.
 *
 * @param number an issue or pull request. Null stands for the brief
 */
export async function reply(
  { comments, due }: Run,
  number: number | null,
  topic: CommentTopic,
  body: string,
): Promise<void> {
  await comments.ensure(due, {
    topic,
    body,
    ...(number !== null && number !== due.issue && { pullRequest: number }),
  });
}

/** The one comment with the result of the newest council. Earlier releases also announced a revision, so it has that marker too. */
export async function replyForCouncil(run: Run, number: number | null, body: string): Promise<void> {
  const { planNumber, council } = run.record.state;
  const started = marker(run.installation, run.due.attempt, `plan_started_${planNumber}`);
  await reply(
    run,
    number,
    `plan_answers_${planNumber}`,
    council?.pull == null ? body : `${body}\n\n${started}`,
  );
}

/** Whether the first council is over, and no pull request will follow. */
export function hasEndedWithoutPlan({ kickoff, record, task }: Run): boolean {
  if (kickoff !== undefined) return record.state.withoutPull !== null;
  return (
    task.councilId !== null &&
    (task.status === 'cancelled' || (task.status === 'waiting' && task.stuck === null))
  );
}
