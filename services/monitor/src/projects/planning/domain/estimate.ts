import { costText, type TaskCost } from '../../../pull-requests/domain/cost-text.ts';

/** Amounts are in US dollars. */
export interface CostFacts {
  /** The councils of this brief. */
  readonly councils: TaskCost;
  /** The newest merged tasks of the repository that have a cost. */
  readonly earlierTasks: readonly number[];
  /** Null: no limit. Undefined: unknown. */
  readonly budget: number | null | undefined;
}

/** @param steps how many are still to be built */
export function estimateText({ councils, earlierTasks, budget }: CostFacts, steps: number): string {
  const sorted = earlierTasks.toSorted((a, b) => a - b);
  const median = sorted[Math.floor(sorted.length / 2)];
  const own = councils === 'unknown' ? 0 : councils.cost_usd;
  const each = median ?? own;
  const count = steps === 1 ? '1 step' : `${steps} steps`;
  const basis =
    median === undefined
      ? 'This is a rough guess. This repository has no merged task with a recorded cost, so it assumes that each step costs as much as the planning has.'
      : `It assumes ${dollars(median)} for each, ${sorted.length === 1 ? 'the cost of the one merged task' : `the median of the last ${sorted.length} merged tasks`} in this repository.`;
  const estimate =
    each > 0
      ? `About **${dollars(each * steps)}** for ${count}. ${basis} The trial of the product and its repairs come on top.`
      : `The cost of ${count} is unknown, because WHOOSH has no recorded cost for this council or for a merged task of this repository.`;
  const isOver = budget != null && own + each * steps > budget;
  const limit =
    budget === undefined
      ? 'unknown, because WHOOSH could not read it.'
      : budget === null
        ? 'no limit.'
        : `${dollars(budget)}.${isOver ? ' **The estimate exceeds it.**' : ''} The work stops when it is used up.`;
  if (each <= 0 && councils !== 'unknown')
    return `Unknown, because WHOOSH has no recorded cost yet. Budget of the project: ${limit}`;
  return [
    ...(steps === 0 ? [] : [`- ${estimate}`]),
    `- Planning so far: ${costText(councils).replace(/\.?$/, '.')}`,
    `- Budget of the project: ${limit}`,
  ].join('\n');
}

function dollars(amount: number): string {
  return `$${Math.max(amount, 0.01).toFixed(2)}`;
}
