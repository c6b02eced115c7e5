import type { proof } from '@whoosh/contracts';
import { PROOF_CAUSES } from '@whoosh/contracts/check-verdicts';
import { words } from './words.ts';
import { describeConsents, lacksConsent } from '@whoosh/contracts/consent';

type Found = Pick<proof.Proof, 'verdict' | 'kind' | 'is_kind_claimed'> &
  Partial<Pick<proof.Proof, 'weakened' | 'weakened_files' | 'consents' | 'finding' | 'cause'>>;

const NEEDS_NONE: ReadonlySet<Found['kind']> = new Set(['documentation', 'tests', 'refactoring']);

export function proofText(found: Found): string {
  if (lacksConsent(found)) return `failed: tests are removed or weakened (${found.weakened?.join('; ')})`;
  return [verdictText(found), ...describeConsents(found)].join('; ');
}

/** The verdict, and why a change without proof needs none. */
function verdictText({ verdict, finding, cause, kind, is_kind_claimed: isClaimed }: Found): string {
  if (cause !== undefined && !NEEDS_NONE.has(kind))
    return `${cause === 'presentation' ? 'needs none' : 'none'}: ${PROOF_CAUSES[cause]}`;
  if (finding !== undefined)
    return finding === 'new_code' ? 'new code, behaviour not shown' : `the tests are ${words(finding)}`;
  if (verdict === 'passes_without' && !NEEDS_NONE.has(kind))
    return 'none: the tests also pass without the change';
  if (verdict === 'proven' || !NEEDS_NONE.has(kind)) return words(verdict);
  return `needs none (only ${kind}${isClaimed ? ', says the agent' : ''}); ${words(verdict)}`;
}
