/** Whether a change of the plan could help after a failure. The result of an agent gives its reason only as text. */
import { type tasks } from '@whoosh/contracts';

/** The errors of the budgets and the model relay, and those that agents with their own login print. */
const NO_MODEL =
  /WHOOSH_BUDGET_|The model provider answered|WHOOSH has refused the model call|has stopped waiting|credit balance|insufficient.(?:quota|balance)|usage limit|invalid api key|not logged in/i;
/** The causes of a draft that agents have tried to repair. */
const UNREPAIRED: ReadonlySet<string> = new Set<tasks.DraftCause>([
  'review_blocking',
  'checks_failed',
  'criteria_failed',
  'ci_failed',
  'conflict',
]);

export function causeOfFailure(reason: string): 'project_budget' | 'model' | 'work' {
  if (reason.includes('WHOOSH_BUDGET_PROJECT')) return 'project_budget';
  return NO_MODEL.test(reason) ? 'model' : 'work';
}

export function isUnrepaired(draftCauses: readonly string[]): boolean {
  return draftCauses.some((cause) => UNREPAIRED.has(cause));
}
