/** Takes "this acceptance test is wrong" to the council, and its outcome back to the step or to a person. */
import { type tasks } from '@whoosh/contracts';
import { assert } from '@whoosh/stdx';
import * as workStore from '../../tasks/work-store.ts';
import { type Need } from '../domain/facts.ts';
import { addReviewItem } from '../planning/add-review-item.ts';
import { testsPath } from '../planning/domain/plan-files.ts';
import { findPlanning, listReviewItemsOn } from '../planning/store.ts';
import { type Dispute } from '../progress/domain/step.ts';
import {
  AMENDED,
  bothReasons,
  decisionText,
  type DisputePoint,
  disputeReviewItem,
  isPending,
  judgeDispute,
  NO_COUNCIL,
  type Standing,
  upheldFeedback,
} from './domain/dispute.ts';
import { tellAgents } from './start-steps.ts';
import { type StepRun, type TrackedStep } from './step-run.ts';

export interface Disputes {
  readonly needs: readonly Need[];
  /** Whether a dispute is new to the council. */
  readonly hasReported: boolean;
}

export async function followDisputes(run: StepRun): Promise<Disputes> {
  const found = { needs: [] as Need[], hasReported: false };
  if (run.project.target.isMissing === true) return found;
  await run.each(
    run.tracked.filter(({ next }) => next === 'dispute' || (next === 'answer' && run.isActive)),
    async (step) => {
      if (!run.isActive) return comment(run, step, `ended_${resultOf(step).round}`, NO_COUNCIL);
      // A change of the plan can also be the answer to an ordinary question.
      if (step.next === 'answer') return resumeIfAmended(run, step);
      const outcome = await followDispute(run, step);
      if (outcome === 'reported') found.hasReported = true;
      else if (outcome !== undefined) found.needs.push(outcome);
      return undefined;
    },
  );
  return found;
}

async function followDispute(run: StepRun, step: TrackedStep): Promise<Need | 'reported' | undefined> {
  const { round } = resultOf(step);
  const dispute = step.marks.dispute?.attempt === step.task.attempt ? step.marks.dispute : undefined;
  if (dispute?.round !== round)
    return (await resumeIfAmended(run, step)) ? undefined : report(run, step, dispute);
  const { point, standing } = await readStanding(run, dispute);
  if (isPending(standing) || (await resumeIfAmended(run, step))) return undefined;
  if (standing.state === 'merged' || standing.state === 'upheld') {
    await resume(run, step, standing.state === 'merged' ? AMENDED : upheldFeedback(point));
    return undefined;
  }
  if (dispute.asked === undefined)
    await run.mark(step, { dispute: { ...dispute, asked: bothReasons(step, point) } });
  const text = decisionText(step, point, standing);
  await comment(run, step, String(point.point), text);
  return { key: `wrong_test_${step.step}_${point.point}`, text, issues: [step.issue] };
}

async function report(
  run: StepRun,
  step: TrackedStep,
  before: Dispute | undefined,
): Promise<'reported' | undefined> {
  const { db, clock } = run.deps;
  const { id: taskId, attempt } = step.task;
  const { round, feedback, wrong_tests: criteria = [] } = resultOf(step);
  // After a comment, the agent repeats its claim. The council has it already.
  const isRepeated = before !== undefined && criteria.every((id) => before.criteria.includes(id));
  if (isRepeated && isPending((await readStanding(run, before)).standing)) {
    await run.mark(step, { dispute: { ...before, round } });
    return undefined;
  }
  const comments = (await workStore.feedback(db, { taskId, attempt })).filter(
    ({ number, author }) => author !== null && number > (before?.feedback ?? 0),
  );
  const source = `test_${step.step}_${attempt}_${round}`;
  const point = {
    key: source,
    // The limit of automatic amendments must not stop the decision of a person.
    kind: before?.asked !== undefined && comments.length > 0 ? 'comment' : 'failed_step',
    path: testsPath(run.project.merged.folder),
    body: disputeReviewItem(step, comments),
  } as const;
  await addReviewItem(db, run.context.due, point, clock.now());
  await run.mark(step, { dispute: { attempt, round, criteria, source, feedback } });
  return 'reported';
}

/** A person's answer on the brief takes the place of the agent's point. */
async function readStanding(
  { deps: { db }, context: { due }, project }: StepRun,
  { source, asked }: Dispute,
): Promise<{ readonly point: DisputePoint; readonly standing: Standing }> {
  const points = await listReviewItemsOn(db, due, testsPath(project.merged.folder));
  const point = points.findLast(
    (each) => each.source === source || (asked !== undefined && each.number === due.issue),
  );
  const planning = await findPlanning(db, due);
  assert(point && planning, 'the point is stored before its mark');
  return { point, standing: judgeDispute(point, planning.state) };
}

/** A person, or the amendment for another step, can have changed the plan since the round began. Returns whether the step goes on. */
async function resumeIfAmended(run: StepRun, step: TrackedStep): Promise<boolean> {
  const { id: taskId, attempt } = step.task;
  const before = (await workStore.results(run.deps.db, { taskId, attempt })).at(-1)?.base?.commit;
  const { commit } = run.project.target;
  const samePlan = `${before} ${commit}`;
  if (before === undefined || before === commit || step.marks.samePlan === samePlan) return false;
  const isSame = await hasSamePlan(run, before, commit);
  await (isSame ? run.mark(step, { samePlan }) : resume(run, step, AMENDED));
  return !isSame;
}

async function hasSamePlan({ context, project }: StepRun, ...commits: [string, string]): Promise<boolean> {
  const { branches } = context.remote;
  const lists = await Promise.all(commits.map((commit) => branches.listFiles(project.merged.folder, commit)));
  for (const path of new Set(lists.flat())) {
    const [one, other] = await Promise.all(commits.map((commit) => branches.findFile(path, commit)));
    if (one !== other) return false;
  }
  return true;
}

function resume(run: StepRun, step: TrackedStep, text: string): Promise<void> {
  return tellAgents(run, step, `resume-${resultOf(step).round}`, text);
}

async function comment({ deps }: StepRun, { task }: TrackedStep, key: string, body: string): Promise<void> {
  await deps.comments.ensure(
    { taskId: task.id, attempt: task.attempt },
    { topic: `plan_dispute_${key}`, body },
  );
}

function resultOf({ work }: TrackedStep): tasks.RoundResult {
  assert(work?.result, 'a step asks with its result');
  return work.result;
}
