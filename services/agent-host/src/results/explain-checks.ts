import { work } from '@whoosh/contracts';
import { causeOf, isSetupProblem } from '@whoosh/contracts/check-verdicts';
import { type EnvironmentPlan, offerTranslation } from '@whoosh/environment-plan';
import { beginningOf } from '@whoosh/stdx';

/** Where a workflow may have what the checks lack, it is the next step. */
export function explainChecks(
  checks: readonly work.CheckResult[],
  plan: EnvironmentPlan,
  repository: string,
): { checks: work.CheckResult[]; notices: string[] } {
  const offer = offerTranslation(plan, `whoosh repos setup ${repository}`);
  if (offer === undefined) return { checks: [...checks], notices: [] };
  const step = { next_step: beginningOf(offer, work.NOTICE_CHARACTERS_MAX) };
  const hasOtherGap = !checks.some(isSetupProblem) && (checks.length === 0 || checks.some(causeOf));
  return {
    checks: checks.map((check) => (isSetupProblem(check) ? { ...check, ...step } : check)),
    notices: hasOtherGap ? [offer] : [],
  };
}
