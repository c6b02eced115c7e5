/** Whether a change of the plan could help after a failure. */
import { type tasks } from '@whoosh/contracts';
import { failureCauseOf } from '@whoosh/contracts/sentences';

/** The causes of a draft that agents have tried to repair. */
const UNREPAIRED: ReadonlySet<string> = new Set<tasks.DraftCause>([
  'review_blocking',
  'checks_failed',
  'criteria_failed',
  'ci_failed',
  'conflict',
]);

/** A team that fails without a failed round has not been refused a model call. */
export function causeOfFailure(result: tasks.RoundResult | null): string {
  return result?.outcome === 'failed' ? (result.cause ?? failureCauseOf(result.reason ?? '')) : 'work';
}

export function isUnrepaired(draftCauses: readonly string[]): boolean {
  return draftCauses.some((cause) => UNREPAIRED.has(cause));
}
