/**
 * Spreads the seats over running agents that are equally suitable. Without this rule, the agent with the best record would get every seat,
 * and its record would improve with each one. Each agent gets a share in proportion to its record, by role (weighted fair share).
 */
import { isProfile, round4, type Weights, type Scored } from './match.ts';

/** A seat counts 1 when an agent gets it, and half after each of these periods. So a new agent soon gets only its share. */
export const SEAT_HALF_LIFE_MS = 24 * 3_600_000;
/** Equally suitable are agents at most this far below the best one. Another team costs an agent more than this. */
const EQUAL_SCORE_DIFFERENCE = 0.05;
/** An agent with a lower record comes after the profiles. One failure without a success gives 0.33, two give 0.25. */
const RECORD_BEFORE_PROFILES_MIN = 0.3;
/** Beyond it, a seat counts as almost nothing, and PostgreSQL would report an underflow. */
export const HALF_LIVES_MAX = 1_000;

/** What a seat counts that an agent got so long ago. */
export function seatWeight(ageMs: number): number {
  return 0.5 ** Math.min(HALF_LIVES_MAX, Math.max(0, ageMs) / SEAT_HALF_LIFE_MS);
}

/** The candidates for one role, the preferred one first. The same candidates always give the same order. */
export function byPreference(candidates: readonly Scored[], weights: Weights, defaultId?: string): Scored[] {
  const ranked = withDefaultFirst(candidates.toSorted(byScore), defaultId);
  const qualified = ranked.filter((one) => one.qualified);
  const best = Math.max(...qualified.map((one) => suitability(one, weights)));
  const hasProfile = qualified.some(isProfile);
  const shares = new Map(
    qualified
      .filter((one) => !isProfile(one) && suitability(one, weights) >= round4(best - EQUAL_SCORE_DIFFERENCE))
      .filter(({ parts }) => !hasProfile || parts.track_record >= RECORD_BEFORE_PROFILES_MIN)
      .map((one) => [one, one.recent_seats / one.parts.track_record]),
  );
  const equal = [...shares.keys()].toSorted((a, b) => (shares.get(a) ?? 0) - (shares.get(b) ?? 0));
  return [
    ...equal,
    ...qualified.filter((one) => !shares.has(one)),
    ...ranked.filter((one) => !one.qualified),
  ];
}

/** The operator's choice comes before each other profile that has no better skills, whatever their records and loads are. */
function withDefaultFirst(ranked: readonly Scored[], id: string | undefined): readonly Scored[] {
  const chosen = ranked.find((one) => one.agent_id === id && one.qualified);
  if (chosen === undefined) return ranked;
  const at = ranked.findIndex((one) => isProfile(one) && one.parts.skills <= chosen.parts.skills);
  const first = { ...chosen, reasons: ['is the default agent', ...chosen.reasons] };
  return ranked.filter((one) => one !== chosen).toSpliced(at, 0, first);
}

/** The score without the record, because the record decides about the share. */
function suitability({ parts }: Scored, weights: Weights): number {
  return round4(
    parts.skills * weights.skills + parts.availability * weights.availability + parts.load * weights.load,
  );
}

/** At the same score, a running agent comes first: it starts sooner than one that is started with a profile. */
function byScore(a: Scored, b: Scored): number {
  return (
    b.score - a.score || Number(isProfile(a)) - Number(isProfile(b)) || (a.agent_id < b.agent_id ? -1 : 1)
  );
}
