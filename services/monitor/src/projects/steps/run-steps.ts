/** Moves the steps of a brief as far as they can go. Without a change, this only reads the database. */
import { type usage } from '@whoosh/contracts';
import { type PlanningFacts, type StepsFacts } from '../domain/facts.ts';
import { type JudgedStep, stepViews } from '../progress/domain/progress.ts';
import { findMilestone } from '../progress/milestone.ts';
import { findHolds, openAmendment, reportFailures } from './amendments.ts';
import { createIssues, linkTasks } from './create-issues.ts';
import { deleteMergedBranches } from './delete-branches.ts';
import { followDisputes } from './disputes.ts';
import { stepNeeds } from './domain/needs.ts';
import { closeEndedSteps, confirmRemovals, findPeoplesMerges } from './end-steps.ts';
import { addBlockers, removeBlockers, storePlanSteps, updateIssues } from './follow-plan.ts';
import { startSteps } from './start-steps.ts';
import { type StepRun } from './step-run.ts';

/** Nothing tells the monitor that an operator has raised the budget. */
const BUDGET_INTERVAL_MS = 20_000;

interface Advance {
  /** Why a step that is ready does not start. */
  readonly holdOf: (step: JudgedStep) => string | undefined;
  readonly hasReported?: boolean;
  readonly budget?: usage.ProjectBudget | 'unknown' | undefined;
}

export async function runSteps(run: StepRun, planning: PlanningFacts): Promise<StepsFacts> {
  const { db, clock } = run.deps;
  await run.read();
  const { holdOf, hasReported = false, budget } = await advance(run, planning);
  const disputes = await followDisputes(run);
  const errors = await run.settleErrors();
  const steps = run.steps.map((step) => ({
    ...step,
    hold: step.next === 'start' ? holdOf(step) : undefined,
  }));
  const mergesSteps = run.project.target.mergesSteps === true;
  const isAmending = hasReported || planning.activity !== null || openAmendment(planning) !== undefined;
  const moves = ({ next, hold, reason, marks }: (typeof steps)[number]): boolean =>
    next === 'agents' ||
    (next === 'merge' && mergesSteps && reason === null) ||
    (next === 'start' && hold === undefined && (errors.needs.length === 0 || !marks.failures));
  const times = [...errors.retryAt, ...(budget === undefined ? [] : [clock.now() + BUDGET_INTERVAL_MS])];
  return {
    steps: stepViews(steps.map((step) => ({ ...step, reason: step.hold ?? step.reason }))),
    milestoneUrl: (await findMilestone(db, run.context.due))?.url ?? null,
    isMoving: hasReported || disputes.hasReported || budget === 'unknown' || steps.some(moves),
    needs: [
      ...stepNeeds(steps, { mergesSteps, isAmending, budget: budget === 'unknown' ? undefined : budget }),
      ...disputes.needs,
      ...errors.needs,
    ],
    dueAt: times.length === 0 ? undefined : Math.min(...times),
  };
}

async function advance(run: StepRun, planning: PlanningFacts): Promise<Advance> {
  const mayStart = run.isActive && run.project.target.isMissing !== true;
  if (run.isActive) await storePlanSteps(run);
  if (mayStart) await createIssues(run);
  await linkTasks(run);
  if (run.isActive) await confirmRemovals(run);
  await findPeoplesMerges(run);
  if (mayStart) await updateIssues(run);
  await closeEndedSteps(run);
  await deleteMergedBranches(run);
  if (!mayStart) {
    const reason = run.isActive
      ? 'It waits for its branch.'
      : 'It does not start, because its brief has ended.';
    return { holdOf: () => reason };
  }
  await removeBlockers(run);
  const hasReported = await reportFailures(run, planning);
  const ready = run.tracked.filter(({ next }) => next === 'start');
  const holds = await findHolds(run, planning, ready);
  const budget = await startSteps(
    run,
    ready.filter(({ step }) => !holds.has(step)),
  );
  await addBlockers(run);
  const usedUp = typeof budget === 'object' ? 'The budget of the project is used up.' : undefined;
  return { holdOf: ({ step }) => holds.get(step) ?? usedUp, hasReported, budget };
}
