/** Whether a team has a reviewer, and who is preferred for this seat. */
import { workRules } from '@whoosh/contracts/work-kinds';
import { byPreference } from './balance.ts';
import { type Decision, isProfile, type Scored } from './match.ts';

/** What the task and its repository ask of a team. */
export type TeamPreferences = Pick<Decision['input'], 'goal' | 'review'>;

const RISKY_COMPLEXITY_MIN = 0.4;

/** Null when the team has a reviewer. */
export function reasonForNoReviewer(
  { classification, strategy }: Decision['analysis'],
  { goal, review = 'always' }: TeamPreferences,
  size: { readonly min: number; readonly max: number },
): string | null {
  const { roles } = workRules({ goal });
  if (!roles.includes('executor')) return null;
  if (!roles.includes('reviewer')) return 'the task changes no branch';
  if (size.max < 2) return 'the team size is limited to one';
  if (review === 'never') return '.whoosh.yaml says "review: never"';
  const { complexity, risk_level: risk } = classification;
  const isRisky = (complexity ?? 0) >= RISKY_COMPLEXITY_MIN || (risk ?? 'low') !== 'low';
  const isRequired = strategy === 'balanced_standard' || size.min > 1;
  if (review === 'always' || isRisky || isRequired) return null;
  return '.whoosh.yaml says "review: risky", and the issue does not look risky';
}

/**
 * The candidates for the reviewer's seat in their final order: an agent that has claimed it, suitable other agents, then the author.
 *
 * The author needs no further skill. Only a running agent does with `balanced_standard`: its team waits for a second agent instead.
 */
export function reviewersFor(
  author: string,
  candidates: readonly Scored[],
  { input, analysis, weights }: Pick<Decision, 'input' | 'analysis' | 'weights'>,
): Scored[] {
  // The built-in script would approve what it cannot judge.
  const scripts = new Set(input.agents.filter((agent) => agent.is_builtin).map((agent) => agent.agent_id));
  // The others take turns among themselves, also when the author has a better score than all of them.
  const others = byPreference(
    candidates.filter(({ agent_id: id }) => id !== author && !scripts.has(id)),
    weights,
  );
  const own = candidates
    .filter(({ agent_id: id }) => id === author)
    .map((one) => {
      if (!one.qualified && !isProfile(one) && analysis.strategy === 'balanced_standard') return one;
      const reasons = one.reasons.filter((reason) => !one.rejections?.includes(reason));
      return {
        ...one,
        qualified: true,
        reasons: [...reasons, 'would review its own work, in a new session'],
      };
    });
  const claimant = input.claims?.find(({ role }) => role === 'reviewer')?.agent_id;
  const rank = ({ agent_id: id, qualified }: Scored): number => (!qualified ? 2 : id === claimant ? 0 : 1);
  return [...others, ...own].toSorted((a, b) => rank(a) - rank(b));
}
