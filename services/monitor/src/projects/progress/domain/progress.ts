/** How far each step is, and what must happen next. */
import { type briefs, type project, type tasks } from '@whoosh/contracts';
import { STEP_RULES } from '@whoosh/contracts/work-kinds';
import { plainReason } from '../../../tasks/domain/task-reading.ts';
import { presentTeamState } from '../../../tasks/domain/team-state.ts';
import { causeOfFailure, isUnrepaired } from './failures.ts';
import { dependenciesOf, type StepTask, type StepWork, type StoredStep } from './step.ts';

/** What a step waits for. `person`: one must look at it, and no change of the plan would help. */
export type Next =
  | 'nothing'
  | 'dependencies'
  | 'start'
  | 'agents'
  | 'merge'
  | 'answer'
  | 'dispute'
  | 'amendment'
  | 'budget'
  | 'person';

export interface Progress {
  readonly status: project.StepStatus;
  readonly next: Next;
  /** Plain text. */
  readonly reason: string | null;
}

export type JudgedStep = StoredStep & Progress;

const STARTS: Progress = { status: 'waiting', next: 'start', reason: null };
const DROPPED = ended('dropped', 'The plan no longer has it.');

export function judgeSteps(steps: readonly StoredStep[]): JudgedStep[] {
  const judged = steps.map((step) => ({ ...step, ...judgeStep(step) }));
  return judged.map((step) => {
    const mayWait = step.next === 'start' || (step.next === 'person' && step.work === undefined);
    const open = mayWait ? openDependencies(step, judged) : [];
    if (open.length === 0) return step;
    const names = open.map(({ step: number, issue }) => (issue === null ? `step ${number}` : `#${issue}`));
    return { ...step, next: 'dependencies', reason: `It waits for ${names.join(', ')}.` };
  });
}

/** It looks through the steps that have ended: after a skipped step, the next one still needs what the skipped one waited for. */
function openDependencies(step: JudgedStep, all: readonly JudgedStep[]): JudgedStep[] {
  const reached = new Set(dependenciesOf(step, all));
  for (const each of reached)
    if (each.next === 'nothing' && each.status !== 'dropped')
      for (const further of dependenciesOf(each, all)) reached.add(further);
  return all.filter((each) => reached.has(each) && each !== step && each.next !== 'nothing');
}

function judgeStep(step: StoredStep): Progress {
  const { task, work, merged, marks, isDropped } = step;
  const isClosed = task === undefined ? step.isGone : task.issueState === 'closed';
  const isMerged = merged !== undefined || marks.mergedByPerson !== undefined;
  if (isMerged && (isClosed || work === undefined || work === merged)) return mergedProgress(step);
  // A person can reopen a dropped step, and let agents work on it.
  const isWanted = !isClosed && marks.isClosedAsDropped && (work?.attempt ?? 0) > (marks.closedAttempt ?? 0);
  if (isDropped && !isWanted) return DROPPED;
  if (isClosed && hasChangedNothing(work)) return unchanged(work);
  if (isClosed) return ended('skipped', 'Its issue was closed or deleted without a merge.');
  if (task === undefined) return STARTS;
  if (work === undefined) return beforeWork(task, marks.startedAttempt ?? 0);
  const progress = duringWork(task, work);
  if (progress.status !== 'failed') return progress;
  if (STEP_RULES[step.kind].reportsToProject) return { ...progress, next: 'nothing' };
  if (marks.outdatedAttempt === work.attempt) return STARTS;
  // The plan does not have the step, so no amendment can change it.
  return step.kind === 'gap' || isDropped ? { ...progress, next: 'person' } : progress;
}

function mergedProgress({ merged, marks: { mergedByPerson, changedAfterMerge } }: StoredStep): Progress {
  const notes = [
    ...(mergedByPerson === undefined || merged !== undefined
      ? []
      : [`A person has done it in #${mergedByPerson}.`]),
    ...(changedAfterMerge === (merged?.attempt ?? 0) ? ['The plan has changed it after its merge.'] : []),
  ];
  return ended('merged', notes.join(' ') || null);
}

function beforeWork({ attempt, status, notStarted, isQuestion }: StepTask, started: number): Progress {
  if (isQuestion && status !== 'completed' && status !== 'cancelled')
    return { status: 'waiting', next: 'agents', reason: 'An agent answers a question about it.' };
  if (started < attempt) return STARTS;
  const reason = notStarted === null ? 'Its label was removed. Set it to start.' : plainReason(notStarted);
  return { status: 'waiting', next: 'person', reason };
}

function duringWork(task: StepTask, work: StepWork): Progress {
  const { pullRequest: pull, result } = work;
  const team = presentTeamState(work.team, task, result === null ? [] : [result]);
  const cause = causeOfFailure(result);
  if (task.status === 'completed' && hasChangedNothing(work)) return unchanged(work);
  if (task.status === 'cancelled' && task.step && STEP_RULES[task.step.kind].reportsToProject)
    return failed(result?.reason ?? team.reason, cause);
  if (task.status === 'cancelled')
    return needsPerson('waiting', 'Its work was stopped. To start again, set its label anew.');
  if (pull?.state === 'closed')
    return needsPerson('in_review', `Its pull request #${pull.number} is closed, and its issue is open.`);
  if (task.stuck !== null) return needsPerson('in_work', task.stuck);
  if (team.feedback === null && task.status === 'waiting')
    return failed(team.reason, result?.round === team.round ? cause : 'work');
  if (!team.isIdle || work.feedback > (team.feedback ?? Infinity) || (result?.round ?? 0) > team.round)
    return inWork(task);
  if (result?.round !== team.round)
    return needsPerson('in_work', `Its last round has ended without a result: ${team.reason ?? 'no reason'}`);
  if (result.outcome === 'failed') return failed(result.reason, cause, team.isReviewRound);
  if (result.wrong_tests !== undefined) return disputes(result.wrong_tests);
  if (result.outcome === 'question') return asks(result.reason);
  if (pull !== null) return inReview(pull, work);
  return hasChangedNothing(work) ? unchanged(work) : inWork(task);
}

function inReview(
  { number, state, draft_reason: why, draft_causes: causes = [] }: tasks.PullRequestView,
  { mergeRefusal, hasLaterHead = false }: StepWork,
): Progress {
  if (state === 'open') return { status: 'in_review', next: 'merge', reason: mergeRefusal };
  if (why === undefined) return { status: 'in_review', next: 'agents', reason: null };
  const reason = `Its pull request #${number} stays a draft, because ${why}.`;
  // No agent has tried to repair a later head, so its failure says nothing about the plan.
  return isUnrepaired(causes) && !hasLaterHead
    ? { status: 'failed', next: 'amendment', reason }
    : needsPerson('in_review', reason);
}

function failed(why: string | null, cause: string, isReviewer = false): Progress {
  const reason = why ?? 'No reason was given.';
  if (cause === 'project_budget') return { status: 'waiting', next: 'budget', reason };
  if (isReviewer) return needsPerson('in_review', `Its reviewer has failed: ${reason}`);
  return { status: 'failed', next: cause === 'work' ? 'amendment' : 'person', reason };
}

function hasChangedNothing(work: StepWork | undefined): work is StepWork {
  return work?.result?.outcome === 'no_change' && work.pullRequest === null;
}

function unchanged({ result }: StepWork): Progress {
  return ended('unchanged', result?.reason ?? null);
}

function asks(question: string | null): Progress {
  return { status: 'in_work', next: 'answer', reason: `Its agent asks: ${question ?? ''}` };
}

function disputes(criteria: readonly string[]): Progress {
  const reason = `Its agent says that the acceptance test of ${criteria.join(', ')} is wrong.`;
  return { status: 'in_work', next: 'dispute', reason };
}

function inWork({ queued, status }: StepTask): Progress {
  const waiting = status === 'waiting' ? 'It waits for an agent.' : null;
  const reason = queued === undefined ? waiting : `It is queued: ${queued.reason}`;
  return { status: 'in_work', next: 'agents', reason };
}

function needsPerson(status: project.StepStatus, reason: string): Progress {
  return { status, next: 'person', reason };
}

function ended(status: project.StepStatus, reason: string | null): Progress {
  return { status, next: 'nothing', reason };
}

/** Whether agents have begun, and feedback would reach them. */
export function isRunning({ status, next }: JudgedStep): boolean {
  return status === 'in_work' || status === 'in_review' || next === 'budget';
}

export function stepViews(steps: readonly JudgedStep[]): briefs.StepView[] {
  return steps.map((each) => ({
    step: each.step,
    id: each.id,
    kind: each.kind,
    ...(each.marks.correction && { corrects: each.marks.correction.cause }),
    title: each.title,
    depends_on: dependenciesOf(each, steps).map(({ step }) => step),
    criteria: [...each.criteria],
    status: each.status,
    reason: each.reason,
    issue: each.issue,
    task_id: each.task?.id ?? null,
    pull_request: ((each.status === 'merged' && each.merged) || each.work)?.pullRequest ?? null,
  }));
}
