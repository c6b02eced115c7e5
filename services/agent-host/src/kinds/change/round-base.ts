import { type work } from '@whoosh/contracts';
import { type Verification } from '@whoosh/verifier';
import { failedStepNotices } from '../../prompts/steps.ts';
import { type Prepared } from '../../round/prepare.ts';

export function roundBase(
  { baseBranch, base, read, steps }: Prepared,
  run: Pick<NonNullable<Verification['checked']>, 'notices' | 'namedSteps'> | undefined,
): work.RoundBase {
  return {
    branch: baseBranch.name,
    commit: base,
    is_empty: read.isEmpty === true,
    notices: [
      ...new Set([...read.notices, ...(run?.notices ?? []), ...failedStepNotices(steps, run?.namedSteps)]),
    ],
  };
}
