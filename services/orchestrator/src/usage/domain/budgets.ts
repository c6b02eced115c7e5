/** Which budgets a model call counts in, and what their limits are. */
import { type usage } from '@whoosh/contracts';
import { type Instant, isoTime } from '@whoosh/stdx';

export type BudgetScope = (typeof usage.BUDGET_SCOPES)[number] | 'project' | 'upkeep';

/** In millionths of a US dollar. Undefined: no limit. Zero: no call is allowed. */
export type BudgetLimits = Readonly<Partial<Record<BudgetScope, number | undefined>>>;

export interface Budget {
  readonly scope: BudgetScope;
  /** Names the row in `model_budgets`. */
  readonly name: string;
  readonly period: string | null;
}

/** The subject of a call or of a question about the budgets. */
export interface BudgetSubject {
  readonly taskId?: string | undefined;
  readonly repository?: string | null | undefined;
  readonly briefId?: string | null | undefined;
  /** Set for a revision or an amendment. Otherwise the first council of a brief could leave nothing for them. */
  readonly planNumber?: number | null | undefined;
  /** Set for upkeep. All runs of a schedule are attempts of one task, so each has a budget of its own. */
  readonly upkeepAttempt?: number | null | undefined;
}

/**
 * The budgets of a call that begins at `at`. Always in this order: every transaction locks the rows in the same order, so none waits
 * for another in a circle. A call counts in the day and month in which it began.
 */
export function budgetsOf(subject: BudgetSubject, at: Instant): Budget[] {
  const { taskId, repository, briefId, planNumber, upkeepAttempt } = subject;
  const day = isoTime(at).slice(0, 10);
  const month = day.slice(0, 7);
  const part = planNumber ?? upkeepAttempt ?? 1;
  const task = taskId !== undefined && part > 1 ? `${taskId} ${part}` : taskId;
  return [
    { scope: 'total', name: month, period: month },
    { scope: 'day', name: day, period: day },
    ...(upkeepAttempt ? [{ scope: 'upkeep', name: month, period: month } as const] : []),
    ...(repository ? [{ scope: 'repository', name: `${repository} ${month}`, period: month } as const] : []),
    ...(briefId ? [{ scope: 'project', name: briefId, period: null } as const] : []),
    ...(task === undefined ? [] : [{ scope: 'task', name: task, period: null } as const]),
  ];
}

const NAMES: Readonly<Record<BudgetScope, string>> = {
  total: 'budget of this month',
  day: 'budget of today',
  upkeep: "upkeep's budget of this month",
  repository: "repository's budget of this month",
  project: 'budget of this project',
  task: 'budget of this task',
};

/** Tells people which limit stopped a call, and how to raise it. */
export function exhaustedText(scope: BudgetScope, limit: number): string {
  const dollars = `$${toUsd(limit).toFixed(2)}`;
  const rest = limit === 0 ? 'allows no model calls' : `of ${dollars} is used up`;
  return `The ${NAMES[scope]} ${rest}. An administrator can raise it: \`whoosh settings set WHOOSH_BUDGET_${scope.toUpperCase()} AMOUNT\`.`;
}

const MILLIONTHS = 1_000_000;

export function toUsd(cost: number | string): number {
  return Number(cost) / MILLIONTHS;
}

export function fromUsd(usd: number): number {
  return Math.round(usd * MILLIONTHS);
}
