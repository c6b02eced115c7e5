/** Whether a team has a reviewer, and who is preferred for this seat. */
import { type Scored } from './balance.ts';
import { type Decision } from './match.ts';

/** What the task and its repository ask of a team. */
export type TeamWishes = Pick<Decision['input'], 'goal' | 'review'>;

const RISKY_COMPLEXITY_MIN = 0.4;

/** Null when the team has a reviewer. */
export function reasonForNoReviewer(
  { classification, strategy }: Decision['analysis'],
  { goal = 'change', review = 'always' }: TeamWishes,
  size: { readonly min: number; readonly max: number },
): string | null {
  if (goal === 'review') return null;
  if (goal === 'answer' || goal === 'suggestion') return 'the task changes no branch';
  if (size.max < 2) return 'the team size is limited to one';
  if (review === 'never') return '.whoosh.yaml says "review: never"';
  const { complexity, risk_level: risk } = classification;
  const isRisky = (complexity ?? 0) >= RISKY_COMPLEXITY_MIN || (risk ?? 'low') !== 'low';
  const isRequired = strategy === 'balanced_standard' || size.min > 1;
  if (review === 'always' || isRisky || isRequired) return null;
  return '.whoosh.yaml says "review: risky", and the issue does not look risky';
}

/**
 * The candidates for the reviewer's seat in their final order: an agent that has claimed it, suitable other agents, then the author. The
 * author is always suitable, because it has the skills for the work itself.
 *
 * @param ranked the preferred one first
 */
export function reviewersFor(
  author: string,
  ranked: readonly Scored[],
  claimant: string | undefined,
): Scored[] {
  const rank = ({ agent_id: id, qualified }: Scored): number => {
    if (qualified && (id === claimant || id !== author)) return 0;
    return id === author ? 1 : 2;
  };
  return ranked
    .toSorted((a, b) => rank(a) - rank(b))
    .map((one) => {
      if (one.agent_id !== author) return one;
      const reasons = one.reasons.filter((reason) => !reason.startsWith('rejected:'));
      return {
        ...one,
        qualified: true,
        reasons: [...reasons, 'would review its own work, in a new session'],
      };
    });
}
