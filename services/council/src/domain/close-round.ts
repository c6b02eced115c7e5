/**
 * The end of a round.
 *
 * 1. A missing vote is recorded. It is neither yes nor no, and its seat can still vote in the next round.
 * 2. A version without problems is ratified when more than half of the claimed core seats vote yes.
 */
import { councils, tasks } from '@whoosh/contracts';
import { type Instant } from '@whoosh/stdx';
import {
  type Council,
  newestArtifacts,
  newestOf,
  type Round,
  type RoundOutcome,
  type RoundRecord,
  ROUNDS_MAX,
  type Vote,
  withVotes,
} from './council.ts';
import { type Accepted, accepted, type CouncilTransition, end, transition } from './transitions.ts';
import { hasMajority, missingVotes } from './voters.ts';

export interface Moment {
  readonly at: Instant;
  /** The first beat of its bar. */
  readonly beat: number;
}

/** The reason of a failed council names so many problems of each artifact. */
const PROBLEMS_NAMED_MAX = 3;

export function closeRound(council: Council, round: Round, input: Moment): Accepted {
  const counted = ratify(withMissingVotes(council, input));
  const open = councils.ARTIFACT_KINDS.filter((kind) => newestOf(counted, kind)?.ratified !== true);
  const outcome = outcomeOf(round, open.length);
  const closed = transition(
    council,
    'round_closed',
    {
      votes: counted.votes,
      artifacts: counted.artifacts,
      rounds: recordRound(council, round, { outcome, beat: input.beat }),
      round: outcome === 'revise' ? nextRound(round, input) : round,
    },
    { at: input.at, reason: roundReason(round, outcome, open) },
  );
  const ended = endAfterRound(closed.state, { outcome, open, at: input.at });
  return ended ? accepted(closed, ended) : accepted(closed);
}

function withMissingVotes(council: Council, { at }: Moment): Council {
  const missing = missingVotes(council).map((seat): Vote => ({
    ...seat,
    vote: 'no',
    reason: 'no vote by the end of the phase',
    isMissing: true,
    castAt: at,
  }));
  return { ...council, votes: withVotes(council, missing) };
}

function ratify(council: Council): Council {
  const newest = new Set(newestArtifacts(council).map(({ id }) => id));
  const artifacts = council.artifacts.map((artifact) => {
    if (artifact.ratified || !newest.has(artifact.id) || artifact.problems.length > 0) return artifact;
    return hasMajority(council, artifact.id) ? { ...artifact, ratified: true } : artifact;
  });
  return { ...council, artifacts };
}

function outcomeOf(round: Round, openKinds: number): RoundOutcome {
  if (openKinds === 0) return 'ratified';
  return round.number >= ROUNDS_MAX ? 'not_ratified' : 'revise';
}

function nextRound({ number }: Round, { at, beat }: Moment): Round {
  return {
    number: number + 1,
    phase: 'propose',
    openedAtBeat: beat,
    phaseOpenedAtBeat: beat,
    phaseOpenedAt: at,
  };
}

function recordRound(
  { rounds }: Council,
  round: Round,
  { outcome, beat }: { outcome: RoundOutcome; beat: number },
): RoundRecord[] {
  const closed = rounds.map((record) =>
    record.number === round.number ? { ...record, closedAtBeat: beat, outcome } : record,
  );
  if (outcome !== 'revise') return closed;
  return [...closed, { number: round.number + 1, openedAtBeat: beat, closedAtBeat: null, outcome: null }];
}

function roundReason({ number }: Round, outcome: RoundOutcome, open: readonly string[]): string {
  if (outcome === 'ratified') return `round ${number} ratified all artifacts`;
  return `round ${number} did not ratify ${open.join(', ')}`;
}

function endAfterRound(
  council: Council,
  { outcome, open, at }: { outcome: RoundOutcome; open: readonly string[]; at: Instant },
): CouncilTransition | undefined {
  if (outcome === 'ratified') return end(council, 'completed', { at, reason: 'all artifacts are ratified' });
  if (outcome === 'revise') return undefined;
  const reason = `not_ratified: ${open.join(', ')} after ${ROUNDS_MAX} rounds. ${problemsText(council)}${tasks.RETRY_HINT}`;
  return end(council, 'failed', { at, reason });
}

function problemsText(council: Council): string {
  return newestArtifacts(council)
    .filter(({ problems }) => problems.length > 0)
    .map(({ kind, problems }) => {
      const further = problems.length > PROBLEMS_NAMED_MAX ? 'It has further problems. ' : '';
      return `${kind} is invalid: ${problems.slice(0, PROBLEMS_NAMED_MAX).join(' ')} ${further}`;
    })
    .join('');
}
