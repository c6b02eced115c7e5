/** What follows when the steps of a brief are over: a trial, steps for its gaps, or the verdict. */
import { type acceptance, briefs, type project } from '@whoosh/contracts';
import { STEP_RULES } from '@whoosh/contracts/work-kinds';
import { type Plan, type Step } from '@whoosh/repository-rules/plans';
import { type CriteriaFacts } from '../../../domain/facts.ts';
import { type CriteriaEvidence, hasTest, judgeCriteria } from './criteria.ts';
import { collectGaps, gapRounds, gapSteps, mayBuild } from './gaps.ts';
import { RECHECKS_MAX, type Trial, type TrialOutcome } from './trial.ts';

const OVER: ReadonlySet<project.StepStatus> = new Set(['merged', 'unchanged', 'skipped', 'dropped']);

export interface EndFacts {
  readonly plan: Plan;
  readonly steps: readonly briefs.StepView[];
  readonly tests: Pick<CriteriaFacts, 'criteria' | 'isTesting'>;
  /** Whether the tests have an outcome for `commit`. */
  readonly isTested: boolean;
  readonly isAmending: boolean;
  /** False once the brief is closed or has lost its label: nothing new starts. */
  readonly isActive: boolean;
  readonly basis: string;
  readonly trial: (Trial & { readonly outcome: TrialOutcome }) | null;
  readonly commit: string;
  /** The merge of the project branch. It brings nothing new to try. */
  readonly mergeCommit: string | undefined;
  readonly accepted: CriteriaEvidence['accepted'];
}

export interface Verdict {
  readonly criteria: readonly briefs.CriterionView[];
  readonly skipped: readonly briefs.StepView[];
  /** What was found, and is not built. */
  readonly gaps: readonly acceptance.Gap[];
  readonly hasUsedRounds: boolean;
  readonly trial: { readonly number: number; readonly issue: number | null; readonly hasReport: boolean };
  /** Nothing is open, apart from criteria that only a person can judge. */
  readonly isComplete: boolean;
  /** New commits start another trial once the acceptance tests pass. */
  readonly mayRecheck: boolean;
}

export type Decision =
  | { readonly next: 'wait'; readonly state: 'early' | 'verifying' }
  | { readonly next: 'trial'; readonly cause: Trial['cause'] }
  | { readonly next: 'gaps'; readonly steps: readonly Step[] }
  | { readonly next: 'verdict'; readonly verdict: Verdict };

export function decide(facts: EndFacts): Decision {
  const { plan, steps, tests, trial, isActive } = facts;
  const isOver = (step: briefs.StepView): boolean =>
    STEP_RULES[step.kind].reportsToProject || OVER.has(step.status);
  const hasAllSteps = plan.steps.every(({ id }) => steps.some((step) => step.id === id));
  if (facts.isAmending || !hasAllSteps || !steps.every(isOver)) return { next: 'wait', state: 'early' };
  if (trial?.outcome.state === 'running' || !facts.isTested)
    return { next: 'wait', state: isActive || isUnderWay(facts) ? 'verifying' : 'early' };
  if (trial === null || trial.basis !== facts.basis)
    return isActive ? { next: 'trial', cause: 'steps' } : { next: 'wait', state: 'early' };

  const report = trial.outcome.state === 'reported' ? trial.outcome.report : undefined;
  // A person who closes a correction has taken the feedback back, so it leaves nothing open.
  const skipped = steps.filter(
    ({ id, kind, status, corrects }) =>
      status === 'skipped' &&
      corrects === undefined &&
      (kind === 'gap' || plan.steps.some((step) => step.id === id)),
  );
  const gaps = report === undefined ? [] : collectGaps({ plan, tested: tests.criteria, report });
  const rounds = gapRounds(steps);
  const hasUsedRounds = rounds.size >= briefs.GAP_ROUNDS_MAX;
  const toBuild = gaps.filter((gap) => mayBuild(gap, plan, skipped));
  if (isActive && toBuild.length > 0 && !hasUsedRounds && !rounds.has(trial.number))
    return { next: 'gaps', steps: gapSteps(trial.number, toBuild) };

  const evidence = { plan, tested: tests.criteria, report, accepted: facts.accepted };
  const unskipped = judgeCriteria({ ...evidence, skipped: [] });
  const open = skipped.filter((step) => report === undefined || !isMadeUpFor(step, trial, unskipped, gaps));
  const criteria = judgeCriteria({ ...evidence, skipped: open });
  const isComplete =
    report !== undefined && gaps.length === 0 && open.length === 0 && criteria.every(isSettled);
  const mayRecheck = report !== undefined && trial.rechecks < RECHECKS_MAX && !open.some(needsPerson);
  const hasMoved = facts.commit !== report?.commit && facts.commit !== facts.mergeCommit;
  const isGreen = tests.criteria.every((each) => !hasTest(plan, each.id) || isSettled(each));
  if (isActive && !isComplete && mayRecheck && hasMoved && isGreen)
    return { next: 'trial', cause: 'commits' };
  const issue = 'issue' in trial.outcome ? trial.outcome.issue : null;
  const tried = { number: trial.number, issue, hasReport: report !== undefined };
  return {
    next: 'verdict',
    verdict: { criteria, skipped: open, gaps, hasUsedRounds, trial: tried, isComplete, mayRecheck },
  };
}

/** After the end of a brief, a trial that waits never starts, and tests without an outcome are given up. */
function isUnderWay({ steps, tests, trial }: EndFacts): boolean {
  if (trial?.outcome.state !== 'running') return tests.isTesting;
  return steps.some(({ id, status }) => id === trial.stepId && status !== 'waiting');
}

function isSettled({ status }: briefs.CriterionView): boolean {
  return status === 'passed' || status === 'for_person';
}

/** Nothing can show that such a step was built by hand, unless a person says so by asking for a trial. */
function needsPerson({ kind, criteria }: briefs.StepView): boolean {
  return kind === 'planned' && criteria.length === 0;
}

/** Whether people have done a skipped step by hand. The trial that directly follows the steps is no sign of that. */
function isMadeUpFor(
  step: briefs.StepView,
  { cause }: Trial,
  criteria: readonly briefs.CriterionView[],
  gaps: readonly acceptance.Gap[],
): boolean {
  if (needsPerson(step)) return cause === 'person' && gaps.length === 0;
  if (step.criteria.length === 0) return gaps.length === 0;
  return cause !== 'steps' && criteria.filter(({ id }) => step.criteria.includes(id)).every(isSettled);
}
