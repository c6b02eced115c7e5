import { work } from '@whoosh/contracts';
import { causeOf, isSetupProblem } from '@whoosh/contracts/check-verdicts';
import { type ChosenPlan, offerTranslation, planWarnings } from '@whoosh/environment-plan';
import { beginningOf } from '@whoosh/stdx';

/** Adds what the choice of the plan means for these results. Where a workflow may have what the checks lack, it is the next step. */
export function explainChecks(
  checks: readonly work.CheckResult[],
  chosen: ChosenPlan,
  repository: string,
): { checks: work.CheckResult[]; notices: string[] } {
  const offer = offerTranslation(chosen, `whoosh repos setup ${repository}`);
  const notices = planWarnings(chosen);
  if (offer === undefined) return { checks: [...checks], notices };
  const step = { next_step: beginningOf(offer, work.NOTICE_CHARACTERS_MAX) };
  const hasOtherGap = !checks.some(isSetupProblem) && (checks.length === 0 || checks.some(causeOf));
  return {
    checks: checks.map((check) => (isSetupProblem(check) ? { ...check, ...step } : check)),
    notices: hasOtherGap ? [...notices, offer] : notices,
  };
}
