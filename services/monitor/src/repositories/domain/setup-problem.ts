import { type repositories } from '@whoosh/contracts';
import { CHECK_CAUSES } from '@whoosh/contracts/check-verdicts';

/** Returns undefined without a cause, and for one that only a later release knows. */
export function describeSetupProblem(code: string | undefined): repositories.RepositoryView['setup_problem'] {
  const found = Object.entries(CHECK_CAUSES).find(([cause]) => cause === code);
  if (found === undefined) return undefined;
  const [cause, { reason, nextStep }] = found;
  return { cause, reason, next_step: nextStep };
}
