/** Which criteria hold a step back. */
import { type acceptance, type briefs } from '@whoosh/contracts';
import { type Plan } from '@whoosh/repository-rules/plans';

export type StepState = Pick<briefs.StepView, 'step' | 'id' | 'kind' | 'criteria' | 'status'>;

/** Such a step adds nothing more to its criteria, and has left nothing out. */
const FINISHED: ReadonlySet<StepState['status']> = new Set(['merged', 'unchanged', 'dropped']);

/**
 * The criteria that the step completes, and those that pass on its target. Only criteria with a test count.
 *
 * @param onTarget the newest outcomes. A criterion that another merge has broken fails there, so it holds no unrelated step back
 */
export function requiredCriteria(
  plan: Pick<Plan, 'steps' | 'tests'>,
  own: StepState | undefined,
  steps: readonly StepState[],
  onTarget: readonly acceptance.CriterionResult[],
): string[] {
  const passing = onTarget.filter(({ status }) => status === 'passed').map(({ criterion }) => criterion);
  const required = new Set([...(own === undefined ? [] : completedBy(plan, own, steps)), ...passing]);
  return [...new Set(plan.tests.map(({ criterion }) => criterion))].filter((id) => required.has(id));
}

/** The plan decides, because an amendment can give a step other criteria. */
export function criteriaOf({ steps }: Pick<Plan, 'steps'>, step: StepState): readonly string[] {
  return (
    (step.kind === 'planned' ? steps.find(({ id }) => id === step.id) : undefined)?.criteria ?? step.criteria
  );
}

/** A skipped or failed step leaves its criteria open, so no other step can complete them. */
function completedBy(
  plan: Pick<Plan, 'steps'>,
  own: StepState,
  steps: readonly StepState[],
): readonly string[] {
  if (own.kind !== 'planned') return own.criteria;
  const finished = new Set(steps.filter(({ status }) => FINISHED.has(status)).map(({ id }) => id));
  const open = plan.steps.filter(({ id }) => id !== own.id && !finished.has(id));
  return criteriaOf(plan, own).filter((id) => !open.some(({ criteria }) => criteria.includes(id)));
}
