/** Chooses a profile or a running agent for each seat. One may fill several seats, because one member works at a time. */
import { workRules } from '@whoosh/contracts/work-kinds';
import { type TaskAnalysis } from './analysis.ts';
import { COORDINATOR, type Decision, requirementsFor, round4, type TeamRole, type Scored } from './match.ts';
import { reasonForNoReviewer, type TeamPreferences } from './review-rule.ts';

type Member = Decision['team']['members'][number];
type Alternative = NonNullable<Decision['alternatives']>[number];

export interface SizeLimits {
  readonly min: number;
  readonly max: number;
}

/** The seats of a team. */
export const SEAT_ORDER: readonly TeamRole[] = ['executor', 'reviewer', COORDINATOR];
/** A team can wait for an executor and a reviewer, never for a coordinator. */
export const NEEDED_SEATS_MAX = 2;
export const ALTERNATIVES_MAX = 2;
/** Lowers the confidence when no word of the text led to the type of the task. */
const NO_EVIDENCE_FACTOR = 0.8;

export const NO_PROFILE_REASON =
  'no agent is configured. Set WHOOSH_AGENT, for example WHOOSH_AGENT=claude, and start WHOOSH again';

/** The seats for a task. Only `balanced_standard` has a coordinator, and only for a change. */
export function wantedRoles(analysis: TaskAnalysis, wishes: TeamPreferences, size: SizeLimits): TeamRole[] {
  const { roles } = workRules(wishes);
  if (roles.length === 1) return [...roles];
  const hasReviewer = reasonForNoReviewer(analysis, wishes, size) === null;
  const hasCoordinator = analysis.strategy === 'balanced_standard' && size.max >= SEAT_ORDER.length;
  return SEAT_ORDER.filter(
    (role) =>
      roles.includes(role) && { executor: true, reviewer: hasReviewer, coordinator: hasCoordinator }[role],
  );
}

/** How many seats need an agent before the team starts: executor and reviewer for `balanced_standard`, otherwise the configured minimum. */
function neededSeats(analysis: TaskAnalysis, min: number): number {
  return analysis.strategy === 'balanced_standard' ? NEEDED_SEATS_MAX : Math.max(1, min);
}

export interface Composition {
  readonly team: Decision['team'];
  readonly alternatives: Decision['alternatives'];
}

/** @param scores of all candidates, the preferred one first for each role. */
export function compose(
  analysis: TaskAnalysis,
  scores: readonly Scored[],
  { roles, min, hasAlternatives }: { roles: readonly TeamRole[]; min: number; hasAlternatives: boolean },
): Composition {
  const needed = neededSeats(analysis, min);
  const seats = roles
    .map((role) => ({ role, qualified: scores.filter((one) => one.role === role && one.qualified) }))
    // No team waits for a coordinator. A reviewer's seat that the team does not need yet returns when it has an executor.
    .filter(({ role, qualified }, at) => qualified.length > 0 || (at < needed && role !== COORDINATOR));
  const members = seats.map(({ role, qualified: [best] }): Member =>
    best === undefined
      ? { role, agent_id: null, score: null, reasons: [reasonForEmptySeat(role, scores, analysis)] }
      : { role, agent_id: best.agent_id, score: best.score, reasons: best.reasons },
  );
  const team = { strategy: analysis.strategy, members, confidence: confidenceOf(members, analysis) };
  return { team, alternatives: hasAlternatives ? alternativesTo(members, seats, analysis) : null };
}

function reasonForEmptySeat(role: TeamRole, scores: readonly Scored[], analysis: TaskAnalysis): string {
  if (scores.length === 0) return NO_PROFILE_REASON;
  const wanted = requirementsFor(role, analysis).map(({ skill }) => skill);
  return `no configured agent has enough of these skills: ${wanted.join(', ')}`;
}

/** The same team with the next best executors. */
function alternativesTo(
  members: readonly Member[],
  [executor]: readonly { readonly qualified: readonly Scored[] }[],
  analysis: TaskAnalysis,
): Alternative[] {
  return (executor?.qualified ?? []).slice(1, 1 + ALTERNATIVES_MAX).map((other) => {
    const changed = members.map((member) => (member.role === other.role ? { ...member, ...other } : member));
    return {
      members: changed.flatMap(({ role, agent_id: agent }) =>
        agent === null ? [] : [{ role, agent_id: agent }],
      ),
      confidence: confidenceOf(changed, analysis),
    };
  });
}

function confidenceOf(
  members: readonly Pick<Member, 'role' | 'score'>[],
  { classification }: TaskAnalysis,
): number {
  const working = members.filter(({ role }) => role !== COORDINATOR);
  const mean = working.reduce((sum, { score }) => sum + (score ?? 0), 0) / Math.max(1, working.length);
  return round4(classification.evidence.length > 0 ? mean : mean * NO_EVIDENCE_FACTOR);
}
