/** Earlier releases stored and sent only a sentence, and their services still do during an update. No other module reads these sentences. */
import { type tasks } from '@whoosh/contracts';

export function saysBlocked(notStarted: string | null): boolean {
  return notStarted?.startsWith('**Waiting**') === true;
}

export function saysShortWait(councilWaitsFor: string): boolean {
  return ['the next bar', 'a reply to its question'].includes(councilWaitsFor);
}

const DRAFT_REASONS: readonly (readonly [tasks.DraftCause, RegExp])[] = [
  ['review_blocking', /blocking defect/],
  ['checks_failed', /(?<!reviewer has|agent has) fail(?:s|ed)?\b/],
  ['conflict', /conflicts with/],
];

/** Finds only the causes that lead to a decision. */
export function draftCausesOf(reason: string): tasks.DraftCause[] {
  return DRAFT_REASONS.flatMap(([cause, pattern]) => (pattern.test(reason) ? [cause] : []));
}

const NO_MODEL =
  /WHOOSH_BUDGET_|The model provider answered|WHOOSH has refused the model call|has stopped waiting|credit balance|insufficient.(?:quota|balance)|usage limit|invalid api key|not logged in/i;

export function failureCauseOf(reason: string): tasks.FailureCause {
  if (reason.includes('WHOOSH_BUDGET_PROJECT')) return 'project_budget';
  return NO_MODEL.test(reason) ? 'model' : 'work';
}
