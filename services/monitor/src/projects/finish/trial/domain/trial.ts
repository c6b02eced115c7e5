/** A trial: an agent with a fresh context uses the product on one commit. */
import { type acceptance, type briefs } from '@whoosh/contracts';
import { STEP_RULES } from '@whoosh/contracts/work-kinds';
import { type Plan } from '@whoosh/repository-rules/plans';
import { canonicalJson, type Instant, sha256Hex } from '@whoosh/stdx';
import { type ProjectBranch } from '../../../branch/domain/project-branch.ts';

/** How often new commits alone start another trial. A busy branch must not cause trials without end. */
export const RECHECKS_MAX = 2;

/** The newest trial of a brief. It is stored before its step is added. */
export interface Trial {
  readonly number: number;
  readonly stepId: string;
  /** The attempt of its task, when its issue was started again. */
  readonly attempt: number | null;
  /** `steps`: the steps are over. `commits`: something was open, and the branch has changed. `person`: somebody has asked for it. */
  readonly cause: 'steps' | 'commits' | 'person';
  /** The digest of what was planned and built when it began. */
  readonly basis: string;
  /** How many trials had the cause `commits`, with this one. */
  readonly rechecks: number;
  readonly at: Instant;
  readonly isIssueClosed: boolean;
}

/** The newest attempt that the label of a trial's issue has started. */
export interface TrialAttempt {
  readonly taskId: string;
  readonly attempt: number;
  readonly beganAt: Instant;
  readonly isRunning: boolean;
  /** The report in its last result. */
  readonly report: acceptance.TrialReport | null;
}

export type TrialOutcome =
  | { readonly state: 'running' }
  | { readonly state: 'reported'; readonly issue: number | null; readonly report: acceptance.TrialReport }
  /** It has failed, or a person has stopped it. */
  | { readonly state: 'unknown'; readonly issue: number | null };

/**
 * A merged step, an amendment, a changed brief or a lost project branch changes it, and so outdates a trial. Other commits do not.
 *
 * @param briefChanges how often the brief was changed. The plan can lack a change, because its council can fail
 */
export function basisOf(
  plan: Plan,
  steps: readonly briefs.StepView[],
  branch: ProjectBranch | null,
  briefChanges = 0,
): string {
  const built = steps
    .filter(
      ({ kind, status, corrects }) =>
        STEP_RULES[kind].opensPullRequest &&
        (status === 'merged' || (status === 'unchanged' && corrects === undefined)),
    )
    .map(({ id, pull_request: pull }) => `${id} ${pull?.number ?? ''}`);
  const place = branch && [branch.start, branch.state === 'abandoned'];
  return sha256Hex(canonicalJson([plan.criteria, plan.decisions, built.toSorted(), place, briefChanges]));
}

export function nextTrial(
  before: Trial | null,
  { cause, basis, at }: Pick<Trial, 'cause' | 'basis' | 'at'>,
): Trial {
  const number = (before?.number ?? 0) + 1;
  const rechecks = (before?.rechecks ?? 0) + (cause === 'commits' ? 1 : 0);
  return {
    number,
    stepId: trialStepId(number),
    attempt: null,
    cause,
    basis,
    rechecks,
    at,
    isIssueClosed: false,
  };
}

/** The id of a planned step cannot have a colon. */
function trialStepId(number: number): string {
  return `trial:${number}`;
}

export function trialStep({ number, stepId, cause }: Trial) {
  const reason =
    cause === 'commits' ? 'The branch has new commits since the last trial.' : 'The steps are over.';
  return {
    id: stepId,
    title: number === 1 ? 'Try the product' : `Try the product (${number})`,
    description: `${reason} An agent that has not seen the work installs the product, and uses it as the brief describes. It changes nothing. WHOOSH posts its findings here, and closes this issue.`,
    dependsOn: [],
    criteria: [],
  };
}

/** Returns the trial that a person has asked for by starting the issue of any trial again. */
export function findRepeated(
  trial: Trial,
  steps: readonly briefs.StepView[],
  attempts: readonly TrialAttempt[],
  basis: string,
): Trial | undefined {
  const newest = attempts.toSorted((a, b) => a.beganAt - b.beganAt).at(-1);
  const step = steps.find(({ task_id: taskId }) => taskId === newest?.taskId);
  if (newest === undefined || step === undefined || newest.attempt === 1) return undefined;
  const isKnown = step.id === trial.stepId ? newest.attempt === trial.attempt : newest.beganAt <= trial.at;
  if (isKnown) return undefined;
  // A trial that the budget has stopped starts again by itself, and nobody has asked for it.
  if (step.id === trial.stepId && !trial.isIssueClosed) return { ...trial, attempt: newest.attempt, basis };
  const next = nextTrial(trial, { cause: 'person', basis, at: newest.beganAt });
  return { ...next, stepId: step.id, attempt: newest.attempt };
}

export function outcomeOf(
  step: briefs.StepView | undefined,
  attempt: TrialAttempt | undefined,
): TrialOutcome {
  if (step === undefined || attempt?.isRunning === true) return { state: 'running' };
  const { issue, status } = step;
  if (attempt?.report) return { state: 'reported', issue, report: attempt.report };
  // After an attempt, it waits when the budget has stopped it.
  const isToCome = status === 'waiting' || (attempt === undefined && status === 'in_work');
  return isToCome ? { state: 'running' } : { state: 'unknown', issue };
}
