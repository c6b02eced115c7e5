import { work } from '@whoosh/contracts';
import { causeOf, isSetupProblem } from '@whoosh/contracts/check-verdicts';
import { type EnvironmentPlan, offerTranslation } from '@whoosh/environment-plan';
import { beginningOf } from '@whoosh/stdx';

/** For a round whose install the proxy has refused. A step of the repository is not the cause then. */
export function withRefusedInstall(checks: readonly work.CheckResult[]): work.CheckResult[] {
  return checks.map((check) =>
    causeOf(check) === 'preparation' ? { ...check, cause: 'machine', is_network: true } : check,
  );
}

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
    checks: checks.map((check) =>
      isSetupProblem(check) && !check.is_network ? { ...check, ...step } : check,
    ),
    notices: hasOtherGap ? [offer] : [],
  };
}
