import { type work } from '@whoosh/contracts';
import { type Instant } from '@whoosh/stdx';
import { failedRepairsComment } from '../../comments/domain/work-comment.ts';
import { type StatusComments } from '../../comments/status-comments.ts';
import { Conflicts } from '../domain/conflicts.ts';
import {
  feedbackOfChecks,
  feedbackOfConflict,
  isAfterLastRepair,
  type NewFeedback,
} from '../domain/feedback.ts';
import { type PullState } from '../domain/pull-request-state.ts';
import { type AttemptContext } from '../publish-results.ts';

/** Turns failures of CI and merge conflicts into feedback for the agent. */
export class CiFeedback {
  readonly #comments: StatusComments;
  readonly #conflicts = new Conflicts();

  constructor({ comments }: { readonly comments: StatusComments }) {
    this.#comments = comments;
  }

  /** @param known the feedback that is stored already */
  async read(
    context: AttemptContext,
    state: PullState,
    known: readonly work.Feedback[],
    now: Instant,
  ): Promise<{ found: readonly NewFeedback[]; isChecking: boolean }> {
    await this.#reportFailedRepairs(context, state, known);
    const { headCommit, baseBranch, isMergeable } = state.pull;
    const hasFailed = state.checks.state === 'failure';
    const merging = this.#conflicts.observe(headCommit, isMergeable, now);
    const isChecking = merging === 'checking' || state.checks.state === 'pending';
    // While an agent works, its next commit may repair the rest.
    if (context.task.status !== 'in_review')
      return { found: [], isChecking: isChecking || hasFailed || merging === 'conflict' };
    const at = new Date(now).toISOString();
    const checks = hasFailed ? feedbackOfChecks(headCommit, state.checks.failed, known, at) : undefined;
    const conflict = merging === 'conflict' ? feedbackOfConflict(headCommit, baseBranch, at) : undefined;
    return { found: [checks, conflict].filter((one) => one !== undefined), isChecking };
  }

  /** Agents repair failed checks only a few times. Then a comment asks for a person. */
  async #reportFailedRepairs(
    { due, task }: AttemptContext,
    { pull, checks: { state: checks, failed } }: PullState,
    known: readonly work.Feedback[],
  ): Promise<void> {
    const hasFailed = task.status === 'in_review' && checks === 'failure' && failed.length > 0;
    if (!hasFailed || !isAfterLastRepair(pull.headCommit, known)) return;
    const names = failed.map(({ name }) => name);
    const round = task.work.result?.round ?? 0;
    await this.#comments.ensure(due, { ...failedRepairsComment(round, names), pullRequest: pull.number });
  }
}
