/** The stage of a brief follows from the facts of one reconciliation and from its task. */
import { type briefs, type project } from '@whoosh/contracts';
import { workRules } from '@whoosh/contracts/work-kinds';
import { codeBlock } from '@whoosh/pull-request-text';
import { sha256Hex } from '@whoosh/stdx';
import { type Task } from '../../../tasks/domain/task.ts';
import {
  type BriefFacts,
  type BuildFacts,
  type Need,
  type PlanningFacts,
  WAITS_FOR_REPLY,
} from '../../domain/facts.ts';
import { isRunning, progressText } from './progress-text.ts';

export type BriefTask = Pick<Task, 'attempt' | 'kind' | 'issueState' | 'status' | 'removedAt'>;

export interface Judgement {
  readonly stage: project.BriefStage;
  /** One line of plain text. */
  readonly text: string;
  readonly needs: readonly Need[];
  /** `resting`: only a change of a task, a trigger event or a scan can change it. `ended`: nothing can. */
  readonly attention: 'watched' | 'resting' | 'ended';
}

export interface Context {
  readonly task: BriefTask;
  /** The attempt that the facts are about. */
  readonly attempt: number;
  /** Whether a user with write access has closed the issue. Only matters when {@link mayBeAccepted}. */
  readonly isAccepted: boolean;
}

const PROBLEM_CHARACTERS_MAX = 4_000;

const NO_ISSUES: Need = {
  key: 'no_issues',
  text: 'The plan is merged, but no agent builds it, because `WHOOSH_COUNCIL_CREATE_ISSUES` is `false`. Open an issue for each step yourself. WHOOSH does not verify this project.',
};

export function judge(facts: BriefFacts, { task, attempt, isAccepted }: Context): Judgement {
  const { planning, build } = facts;
  const endsAccepted = isAccepted && mayBeAccepted(facts, task, attempt);
  const progress = build && progressText(build.steps.steps, build.finish.criteria, endsAccepted);
  if (build?.finish.state === 'verified' || endsAccepted)
    return { stage: 'done', text: progress ?? '', needs: [], attention: 'ended' };
  const end = findEnd(task, attempt);
  if (end !== undefined && !goesOnAfterEnd(build)) {
    // Nobody at the issue has cancelled the council, so they must learn of it.
    const needs = findWithdrawal(task, attempt) === undefined ? planning.needs : [];
    const text = progress === null ? end : `${end}; ${progress}`;
    return { stage: 'cancelled', text, needs, attention: attentionAfterEnd(facts, task) };
  }
  const needs = collectNeeds(facts);
  if (build !== null)
    return { stage: buildStage(build, planning, needs), text: progress ?? '', needs, attention: 'watched' };
  return { ...beforeBuild(facts), needs };
}

/** Closing the issue is how a person says that the criteria which only a person can judge are met. */
export function mayBeAccepted({ build }: BriefFacts, task: BriefTask, attempt: number): boolean {
  const isClosed = task.issueState === 'closed' && task.removedAt === null && task.attempt === attempt;
  return isClosed && build?.finish.awaitsJudgement === true;
}

/** Why the brief is no longer wanted, in plain text. */
export function findEnd(task: BriefTask, attempt: number): string | undefined {
  return (
    findWithdrawal(task, attempt) ?? (task.status === 'cancelled' ? 'its council was cancelled' : undefined)
  );
}

/** What has happened at the issue. */
function findWithdrawal(task: BriefTask, attempt: number): string | undefined {
  if (task.attempt !== attempt) return 'a new attempt has begun';
  if (task.removedAt !== null) return 'its issue cannot be read any more';
  if (task.issueState === 'closed') return 'its issue was closed';
  return workRules(task).leadsProject ? undefined : 'its label or its title was changed';
}

/** The steps of a numbered list do not depend on their brief, and a merged result still gets its verdict. */
function goesOnAfterEnd(build: BuildFacts | null): boolean {
  if (build?.finish.state === 'verifying' && build.finish.result?.state === 'merged') return true;
  if (build?.project.plan.form !== 'list') return false;
  return build.steps.steps.some(
    (step) => step.kind === 'planned' && (step.status === 'waiting' || isRunning(step)),
  );
}

function attentionAfterEnd({ planning, build }: BriefFacts, task: BriefTask): Judgement['attention'] {
  const pulls = [planning.pullRequest, planning.amendment, build?.finish.result];
  const hasOpenPull = pulls.some((pull) => pull?.state === 'open' || pull?.state === 'draft');
  if (hasOpenPull || build?.criteria.isTesting || build?.finish.state === 'verifying') return 'watched';
  // An issue that can be read again keeps its attempt.
  return task.removedAt !== null || build?.steps.steps.some(isRunning) ? 'resting' : 'ended';
}

function collectNeeds({ planning, planProblem, build }: BriefFacts): Need[] {
  const parts = [build?.finish, planning, build?.project.target, build?.steps, build?.criteria];
  const needs = parts.flatMap((part) => part?.needs ?? []);
  if (planProblem !== null) needs.push(invalidPlan(planProblem, build !== null));
  else if (planning.merged !== null && build === null) needs.push(NO_ISSUES);
  return needs.filter(({ key }, index) => needs.findIndex((other) => other.key === key) === index);
}

function invalidPlan(problem: string, hasEarlierPlan: boolean): Need {
  const effect = hasEarlierPlan ? 'The work goes on with the last valid plan' : 'No step can start';
  const problems = codeBlock(problem.slice(0, PROBLEM_CHARACTERS_MAX).toWellFormed());
  return {
    key: `invalid_plan_${sha256Hex(problem).slice(0, 8)}`,
    text: `The plan in the repository is invalid. ${effect}. Correct its files, and WHOOSH reads them again.\n\n${problems}`,
  };
}

function beforeBuild({ planning, planProblem }: BriefFacts): Omit<Judgement, 'needs'> {
  const { state, merged, question, pullRequest, activity, dueAt } = planning;
  const watched = (stage: project.BriefStage, text: string) =>
    ({ stage, text, attention: 'watched' }) as const;
  if (planProblem !== null) return watched('needs_you', 'the merged plan is invalid');
  if (merged !== null)
    return { stage: 'needs_you', text: 'the plan is merged, and no agent builds it', attention: 'resting' };
  if (state === 'halted') {
    const attention = pullRequest === null && dueAt === undefined ? 'resting' : 'watched';
    return { stage: 'needs_you', text: 'the planning has stopped', attention };
  }
  if (isOpen(question)) return watched('needs_you', WAITS_FOR_REPLY);
  if (state === 'in_review') return watched('plan_in_review', 'the plan waits for its review');
  return watched('planning', activity ?? 'the council works on the plan');
}

function buildStage(
  { steps: { steps, isMoving }, criteria, finish }: BuildFacts,
  { activity, amendment, question }: PlanningFacts,
  needs: readonly Need[],
): project.BriefStage {
  const waitsForMerge = steps.some(
    ({ status, pull_request: pull }) => status === 'in_review' && pull?.state === 'open',
  );
  const isTesting = criteria.isTesting && criteria.needs.length === 0;
  if (finish.state !== 'open' && (isMoving || waitsForMerge || isTesting))
    return finish.state === 'verifying' ? 'verifying' : 'building';
  if (isOpen(question)) return 'needs_you';
  if (activity !== null) return 'planning';
  if (amendment !== null) return 'plan_in_review';
  if (finish.state === 'open' || needs.length > 0 || steps.some(isHeld)) return 'needs_you';
  return finish.state === 'verifying' ? 'verifying' : 'building';
}

function isHeld({ status, pull_request: pull }: briefs.StepView): boolean {
  return status === 'in_review' && pull?.draft_reason !== undefined;
}

function isOpen(question: briefs.Question | null): boolean {
  return question?.state === 'open';
}
