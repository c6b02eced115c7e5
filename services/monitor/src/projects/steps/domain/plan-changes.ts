/** How the stored steps differ from a plan, and the dependencies in Gitea from the stored steps. */
import { type Step } from '@whoosh/repository-rules/plans';
import { canonicalJson } from '@whoosh/stdx';
import { type JudgedStep } from '../../progress/domain/progress.ts';
import { dependenciesOf, type StepDefinition, type StoredStep } from '../../progress/domain/step.ts';

export interface PlanChanges {
  readonly added: readonly StepDefinition[];
  /** Also those that were dropped, and are in the plan again. */
  readonly changed: readonly { readonly step: StoredStep; readonly definition: StepDefinition }[];
  readonly dropped: readonly StoredStep[];
}

export function comparePlan(stored: readonly StoredStep[], steps: readonly Step[]): PlanChanges {
  const planned = stored.filter(({ kind }) => kind === 'planned');
  const definitions = steps.map((step) => ({ ...step, kind: 'planned' }) as const);
  return {
    added: definitions.filter(({ id }) => !planned.some((step) => step.id === id)),
    changed: planned.flatMap((step) => {
      const definition = definitions.find(({ id }) => id === step.id);
      return definition && (step.isDropped || !isSame(step, definition)) ? [{ step, definition }] : [];
    }),
    dropped: planned.filter((step) => !step.isDropped && !steps.some(({ id }) => id === step.id)),
  };
}

function isSame(...steps: readonly [Step, Step]): boolean {
  const [one, other] = steps.map(({ title, description, dependsOn, criteria }) =>
    canonicalJson([title, description, dependsOn, criteria]),
  );
  return one === other;
}

/**
 * The dependencies that WHOOSH must add to the issue of a step in Gitea, and those of its own that it must remove. Gitea closes no issue
 * with an open dependency, and WHOOSH starts none.
 */
export function blockerChanges(
  step: JudgedStep,
  all: readonly JudgedStep[],
): { readonly add: readonly number[]; readonly remove: readonly number[] } {
  const { blockers = [] } = step.marks;
  if (step.task === undefined || step.task.issueState === 'closed') return { add: [], remove: [] };
  const wanted = dependenciesOf(step, all)
    .filter(({ next, task }) => task !== undefined && (next !== 'nothing' || task.issueState === 'closed'))
    .flatMap(({ issue }) => issue ?? []);
  const isWaiting = step.next === 'dependencies';
  return {
    add: isWaiting ? wanted.filter((issue) => !blockers.includes(issue)) : [],
    remove: blockers.filter((issue) => !wanted.includes(issue)),
  };
}
