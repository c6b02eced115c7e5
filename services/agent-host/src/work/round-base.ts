import { type work } from '@whoosh/contracts';
import { type CheckRun } from '../checks/types.ts';
import { failedStepNotices } from '../domain/steps.ts';
import { type Prepared } from './prepare.ts';

export function roundBase(
  { baseBranch, base, read, steps }: Prepared,
  run: CheckRun | undefined,
): work.RoundBase {
  return {
    branch: baseBranch.name,
    commit: base,
    is_empty: read.isEmpty === true,
    notices: [...read.notices, ...(run?.notices ?? []), ...failedStepNotices(steps, run?.namedSteps)],
  };
}
