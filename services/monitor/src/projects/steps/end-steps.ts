/** Closes the issues of steps that have ended, and finds the steps that people have done themselves. */
import { STEP_RULES } from '@whoosh/contracts/work-kinds';
import { closingComment } from './domain/issue-text.ts';
import { type StepRun, type TrackedStep } from './step-run.ts';

export async function closeEndedSteps(run: StepRun): Promise<void> {
  const isToClose = ({ kind, next, status, task, work, marks }: TrackedStep): boolean => {
    if (STEP_RULES[kind].reportsToProject || next !== 'nothing' || task.issueState === 'closed') return false;
    if (status === 'dropped') return marks.isClosedAsDropped !== true;
    return work?.attempt === task.attempt && marks.closedAttempt !== task.attempt;
  };
  await run.each(run.tracked.filter(isToClose), (step) => closeIssue(run, step));
}

async function closeIssue(run: StepRun, step: TrackedStep): Promise<void> {
  const { due, remote } = run.context;
  const { issue, task, status, marks } = step;
  const comment = closingComment(step, due.issue);
  if (comment !== undefined)
    await run.deps.comments.ensure({ taskId: task.id, attempt: task.attempt }, comment);
  const pull = step.work?.pullRequest;
  if (pull?.state === 'open' || pull?.state === 'draft') await remote.pulls.close(pull.number);
  if (!(await remote.issues.close(issue))) {
    for (const blocker of marks.blockers ?? []) await remote.issues.removeBlocker(issue, blocker);
    await run.mark(step, { blockers: [] });
    // A dependency that a person has added keeps the issue open. The step has ended anyway.
    await remote.issues.close(issue);
  }
  await run.deps.recordIssue(due.repositoryId, issue);
  await run.mark(step, { closedAttempt: task.attempt, isClosedAsDropped: status === 'dropped' });
}

/** A step counts as merged when a person's own pull request has closed its issue. */
export async function findPeoplesMerges(run: StepRun): Promise<void> {
  const { issues, pulls } = run.context.remote;
  const { target, merged } = run.project;
  const isNew = ({ kind, status, task, marks }: TrackedStep): boolean =>
    STEP_RULES[kind].opensPullRequest && status === 'skipped' && marks.searchedAttempt !== task.attempt;
  await run.each(run.tracked.filter(isNew), async (step) => {
    const { closedBy } = await issues.getTimeline(step.issue);
    const closing = await Promise.all(closedBy.map((number) => pulls.find(number)));
    const pull = closing.find(
      (each) => each?.isMerged && [target.branch, merged.baseBranch].includes(each.baseBranch),
    );
    await run.mark(step, {
      searchedAttempt: step.task.attempt,
      ...(pull && { mergedByPerson: pull.number }),
    });
  });
}

/** All tasks of a repository end when WHOOSH cannot read it for a while. A later scan may find only the issues that have a label. */
export async function confirmRemovals(run: StepRun): Promise<void> {
  const unconfirmed = run.steps.filter(
    ({ task, marks }) => task?.removedAt != null && task.removedAt !== marks.confirmedRemoval,
  );
  await run.each(unconfirmed, async (step) => {
    await run.deps.recordIssue(run.context.due.repositoryId, step.issue ?? 0);
    await run.mark(step, { confirmedRemoval: step.task?.removedAt ?? 0 });
  });
}
