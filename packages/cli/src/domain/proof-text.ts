import type { proof } from '@whoosh/contracts';
import { words } from './words.ts';

type Found = Pick<proof.Proof, 'verdict' | 'kind' | 'is_kind_claimed'>;

const NEEDS_NONE: ReadonlySet<Found['kind']> = new Set(['documentation', 'tests', 'refactoring']);

/** The verdict, and why a change without proof needs none. */
export function proofText({ verdict, kind, is_kind_claimed: isClaimed }: Found): string {
  if (verdict === 'proven' || !NEEDS_NONE.has(kind)) return words(verdict);
  return `needs none (only ${kind}${isClaimed ? ', says the agent' : ''}); ${words(verdict)}`;
}
