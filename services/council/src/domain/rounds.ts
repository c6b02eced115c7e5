/**
 * The rounds of a council: propose → critique → revise → vote.
 *
 * 1. A phase ends at the first downbeat at which all expected answers exist (`answers.ts`), so that all agents see the change at the same
 *    beat. It ends without them after `phaseMsMax`.
 * 2. A core seat that has not voted at the end of the phase has voted no.
 * 3. A version is ratified when more than half of the claimed core seats vote yes. It cannot change afterwards.
 * 4. An unfinished phase starts again if the council missed the downbeat that would have ended it, for example because no replica ran.
 * 5. No phase times out while a member waits for its model provider. After the wait, the members have `phaseMsMax` again.
 */
import { councils, tasks } from '@whoosh/contracts';
import { type Instant } from '@whoosh/stdx';
import { missingAnswers, missingVotes } from './answers.ts';
import { claimedCoreSeats } from './core-seats.ts';
import {
  type Council,
  newestArtifacts,
  newestOf,
  type Round,
  type RoundOutcome,
  type RoundPhase,
  type RoundRecord,
  ROUNDS_MAX,
  type Vote,
  votesOn,
} from './council.ts';
import { type InputOf } from './input.ts';
import {
  accepted,
  type CouncilStep,
  type CouncilTransition,
  end,
  transition,
  unchanged,
} from './transitions.ts';

/** The reason that is stored with a missing vote. */
export const NO_VOTE = 'no vote by the end of the phase';

const NEXT: Readonly<Record<Exclude<RoundPhase, 'vote'>, RoundPhase>> = {
  propose: 'critique',
  critique: 'revise',
  revise: 'vote',
};

export function onDownbeat(council: Council, input: InputOf<'downbeat'>): CouncilStep {
  const { round } = council;
  if (council.status !== 'active' || round === null) return unchanged(council);
  const { at, beat } = input;
  if (beat < round.phaseOpenedAtBeat) {
    const reason = `the pulse counts from a new beginning; the phase ${round.phase} goes on`;
    const patch = { round: { ...round, openedAtBeat: beat, phaseOpenedAtBeat: beat } };
    return accepted(transition(council, 'phase_changed', patch, { at, reason }));
  }
  // Another replica has applied this downbeat.
  if (beat === round.phaseOpenedAtBeat) return unchanged(council);
  if (missingAnswers(council, round, at).length > 0) {
    if (at - round.phaseOpenedAt < input.phaseMsMax) return unchanged(council);
    const { lastWaitedAt = -Infinity } = input;
    if (lastWaitedAt === at || at - lastWaitedAt < input.phaseMsMax) {
      const patch = { round: { ...round, phaseOpenedAtBeat: beat, phaseOpenedAt: lastWaitedAt } };
      const reason = `${round.phase} gets more time, because of a wait for the model provider`;
      return accepted(transition(council, 'phase_changed', patch, { at, reason }));
    }
    if (hasMissedDownbeat(round, input)) {
      const patch = { round: { ...round, phaseOpenedAtBeat: beat, phaseOpenedAt: at } };
      const reason = `${round.phase} starts again: the council missed a downbeat`;
      return accepted(transition(council, 'phase_changed', patch, { at, reason }));
    }
  }
  if (round.phase === 'vote') return closeRound(council, round, input);
  const phase = NEXT[round.phase];
  const patch = { round: { ...round, phase, phaseOpenedAtBeat: beat, phaseOpenedAt: at } };
  const reason = `round ${round.number} goes from ${round.phase} to ${phase}`;
  return accepted(transition(council, 'phase_changed', patch, { at, reason }));
}

/** Whether the time of the phase is over although answers are missing. */
export function isPhaseOverdue(council: Council, { at, phaseMsMax }: InputOf<'downbeat'>): boolean {
  const { status, round } = council;
  if (status !== 'active' || round === null || at - round.phaseOpenedAt < phaseMsMax) return false;
  return missingAnswers(council, round, at).length > 0;
}

/** Whether the phase should have ended at an earlier downbeat. One bar of tolerance, because downbeats can be late. */
function hasMissedDownbeat(round: Round, { at, barMs, phaseMsMax }: InputOf<'downbeat'>): boolean {
  return at - round.phaseOpenedAt >= phaseMsMax + 2 * barMs;
}

function closeRound(council: Council, round: Round, input: InputOf<'downbeat'>): CouncilStep {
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

function withMissingVotes(council: Council, { at }: InputOf<'downbeat'>): Council {
  const missing = missingVotes(council).map((seat): Vote => ({
    ...seat,
    vote: 'no',
    reason: NO_VOTE,
    castAt: at,
  }));
  return { ...council, votes: [...council.votes, ...missing] };
}

function ratify(council: Council): Council {
  const newest = new Set(newestArtifacts(council).map(({ id }) => id));
  const seats = claimedCoreSeats(council);
  const roles = new Set(seats.map(({ role }) => role));
  const artifacts = council.artifacts.map((artifact) => {
    if (artifact.ratified || !newest.has(artifact.id)) return artifact;
    const yes = votesOn(council, artifact.id).filter(({ vote, role }) => vote === 'yes' && roles.has(role));
    return yes.length * 2 > seats.length ? { ...artifact, ratified: true } : artifact;
  });
  return { ...council, artifacts };
}

function outcomeOf(round: Round, openKinds: number): RoundOutcome {
  if (openKinds === 0) return 'ratified';
  return round.number >= ROUNDS_MAX ? 'not_ratified' : 'revise';
}

function nextRound({ number }: Round, { at, beat }: InputOf<'downbeat'>): Round {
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
  const reason = `not_ratified: ${open.join(', ')} after ${ROUNDS_MAX} rounds. ${tasks.RETRY_HINT}`;
  return end(council, 'failed', { at, reason });
}
