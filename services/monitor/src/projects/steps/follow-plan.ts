/** Lets the stored steps and their issues follow the plan on the target. */
import { isRunning } from '../progress/domain/progress.ts';
import { addSteps } from './add-steps.ts';
import { refOf } from './create-issues.ts';
import { changeComment, changeFeedback, digestsOf, issueText } from './domain/issue-text.ts';
import { blockerChanges, comparePlan } from './domain/plan-changes.ts';
import { tellAgents } from './start-steps.ts';
import { type StepRun, type TrackedStep } from './step-run.ts';
import { saveDefinition, saveMarks, saveTime } from './store.ts';

export async function storePlanSteps(run: StepRun): Promise<void> {
  const { db, clock } = run.deps;
  const { plan, merged } = run.project;
  const { added, changed, dropped } = comparePlan(run.steps, plan.steps);
  if (added.length + changed.length + dropped.length === 0) return;
  await db.transaction().execute(async (trx) => {
    await addSteps(trx, merged.councilId, added);
    for (const step of dropped) await saveTime(trx, step, 'dropped_at', clock.now());
    for (const { step, definition } of changed) {
      await saveDefinition(trx, step, definition);
      // An earlier release made other titles from the same text.
      if (step.marks.text === undefined && step.description !== definition.description)
        await saveMarks(trx, step, digestsOf(step, plan));
    }
  });
  await run.read();
}

export async function updateIssues(run: StepRun): Promise<void> {
  const { remote } = run.context;
  const { plan, merged, target } = run.project;
  const isOutdated = (step: TrackedStep) =>
    !step.isDropped && step.marks.definition !== digestsOf(step, plan).definition;
  await run.each(run.tracked.filter(isOutdated), (step) => updateText(run, step));

  const hasOtherBranch = ({ status, marks: { branch = merged.baseBranch } }: TrackedStep) =>
    branch !== target.branch && status !== 'merged' && status !== 'unchanged';
  await run.each(run.tracked.filter(hasOtherBranch), async (step) => {
    await remote.issues.update(step.issue, { ref: refOf(run) });
    await run.mark(step, { branch: target.branch });
  });

  const isBack = ({ isDropped, marks }: TrackedStep) => !isDropped && marks.isClosedAsDropped === true;
  await run.each(run.tracked.filter(isBack), async (step) => {
    if (step.status === 'skipped') await remote.issues.update(step.issue, { state: 'open' });
    await run.deps.recordIssue(run.context.due.repositoryId, step.issue);
    await run.mark(step, { isClosedAsDropped: false });
  });
}

async function updateText(run: StepRun, step: TrackedStep): Promise<void> {
  const { task, work, status, marks } = step;
  const digests = digestsOf(step, run.project.plan);
  // The issue is from an earlier release. A failure from that time waits for a person, so that the update starts no council.
  if (marks.definition === undefined)
    return run.mark(step, {
      ...digests,
      ...(status === 'failed' && work && { reportedAttempt: work.attempt }),
    });
  const [text, hasNewText] = [issueText(step, run.origin), marks.text !== digests.text];
  if (hasNewText) await run.context.remote.issues.update(step.issue, text);
  if (hasNewText && isRunning(step))
    await tellAgents(run, step, `plan-${marks.text}-${digests.text}`, changeFeedback(text));
  const hasEnded = step.next === 'nothing';
  if (marks.isClosedAsDropped !== true && (hasNewText || (work !== undefined && !hasEnded))) {
    const comment = changeComment(step, digests.definition, hasNewText);
    await run.deps.comments.ensure({ taskId: task.id, attempt: task.attempt }, comment);
  }
  await run.mark(step, {
    ...digests,
    ...(status === 'failed' && work && { outdatedAttempt: work.attempt }),
    ...(status === 'merged' && hasNewText && { changedAfterMerge: step.merged?.attempt ?? 0 }),
  });
}

export async function removeBlockers(run: StepRun): Promise<void> {
  const stale = (step: TrackedStep) => blockerChanges(step, run.steps).remove;
  await run.each(
    run.tracked.filter((step) => stale(step).length > 0),
    async (step) => {
      for (const blocker of stale(step)) await run.context.remote.issues.removeBlocker(step.issue, blocker);
      await run.mark(step, {
        blockers: (step.marks.blockers ?? []).filter((one) => !stale(step).includes(one)),
      });
    },
  );
}

export async function addBlockers(run: StepRun): Promise<void> {
  const missing = (step: TrackedStep) => blockerChanges(step, run.steps).add;
  await run.each(
    run.tracked.filter((step) => missing(step).length > 0),
    async (step) => {
      for (const blocker of missing(step)) await run.context.remote.issues.addBlocker(step.issue, blocker);
      await run.mark(step, { blockers: [...(step.marks.blockers ?? []), ...missing(step)] });
    },
  );
}
