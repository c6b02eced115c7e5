/** Turns what the trial and the acceptance tests have found into steps. */
import { acceptance, type briefs } from '@whoosh/contracts';
import { codeBlock } from '@whoosh/pull-request-text';
import { type Plan, type Step } from '@whoosh/repository-rules/plans';
import { truncateCodePoints } from '@whoosh/stdx';
import { hasTest } from './criteria.ts';

const GAP_ID = /^gap:(\d+):\d+$/;
/** The outputs of tests and the evidence of the trial in one description. */
const DETAILS_MAX = 5;

export interface Found {
  readonly plan: Plan;
  /** By their acceptance tests. */
  readonly tested: readonly briefs.CriterionView[];
  readonly report: acceptance.TrialReport;
}

/** The trial's gaps, and one for the failed criteria of each planned step that none of them names. */
export function collectGaps(found: Found): acceptance.Gap[] {
  const { plan, report } = found;
  const known = plan.criteria.map(({ id }) => id);
  const reported = report.gaps.map((gap) => ({
    ...gap,
    criteria: known.filter((id) => gap.criteria.includes(id)),
  }));
  const others = plan.criteria.filter(
    ({ id }) =>
      describeFailure(id, found).length > 0 && !reported.some(({ criteria }) => criteria.includes(id)),
  );
  const groups = Map.groupBy(
    others,
    ({ id }) => plan.steps.findLast(({ criteria }) => criteria.includes(id)) ?? id,
  );
  const added = [...groups.values()].map((criteria) => ({
    title: stepTitle(`Meet ${criteria.map(({ id }) => id).join(', ')}: ${criteria[0]?.text ?? ''}`),
    description: 'The steps of the plan are over, but the product does not meet these criteria.',
    criteria: criteria.map(({ id }) => id),
  }));
  return [...reported, ...added].map((gap) => {
    const details = gap.criteria.flatMap((id) => describeFailure(id, found)).slice(0, DETAILS_MAX);
    return { ...gap, description: [gap.description, ...details].join('\n\n') };
  });
}

function describeFailure(id: string, { plan, tested, report }: Found): string[] {
  const test = hasTest(plan, id) ? tested.find((each) => each.id === id) : undefined;
  const tried = report.criteria.find(({ criterion }) => criterion === id);
  const isForPerson = plan.criteria.some((each) => each.id === id && each.by_person);
  return [
    ...(test?.status === 'failed' ? [`The test of ${id} fails:\n\n${codeBlock(test.evidence ?? '')}`] : []),
    ...(tried?.verdict === 'not_met' && !isForPerson
      ? [`The trial has found ${id} not met:\n\n${codeBlock(tried.evidence)}`]
      : []),
  ];
}

/** What a person has skipped is not built again. So after a skip, a gap must provably belong to other steps. */
export function mayBuild(
  { criteria }: acceptance.Gap,
  plan: Plan,
  skipped: readonly briefs.StepView[],
): boolean {
  if (skipped.length === 0) return true;
  const isOfOthers = (id: string): boolean =>
    plan.steps.some((step) => step.criteria.includes(id)) &&
    !skipped.some((step) => step.criteria.includes(id));
  return criteria.length > 0 && criteria.every(isOfOthers);
}

export function gapSteps(trial: number, gaps: readonly acceptance.Gap[]): Step[] {
  return gaps.map((gap, index) => ({ ...gap, id: `gap:${trial}:${index + 1}`, dependsOn: [] }));
}

/** The numbers of the trials whose gaps have become steps. */
export function gapRounds(steps: readonly briefs.StepView[]): ReadonlySet<number> {
  return new Set(
    steps
      .filter(({ kind, corrects }) => kind === 'gap' && corrects === undefined)
      .map(({ id }) => Number(GAP_ID.exec(id)?.[1])),
  );
}

export function stepTitle(title: string): string {
  return truncateCodePoints(title.replaceAll(/\s+/g, ' '), acceptance.STEP_TITLE_CHARACTERS_MAX);
}
