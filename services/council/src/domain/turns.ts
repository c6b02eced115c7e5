/**
 * Who owes what in each phase, and whose turn it is. A phase can end when nobody owes anything.
 *
 * | phase | what a seat owes |
 * |---|---|
 * | propose | a new valid version of each of its artifacts that is not ratified, or a text once they all exist |
 * | critique | a text with its points |
 * | revise | a text that says what it changed. Only authors against whose artifacts something stands owe it (`objections.ts`) |
 * | vote | a vote on each version that is not ratified and has no problem. Only core seats owe it (`voters.ts`) |
 *
 * In propose and revise, the authors work in the order of their seats. The order is advice: work out of turn is accepted.
 */
import { councils } from '@whoosh/contracts';
import { type Instant } from '@whoosh/stdx';
import { answerOf } from './answers.ts';
import { RESPONSIBLE_ROLE } from './artifacts.ts';
import {
  AGENT_RETURN_MS_MAX,
  type Artifact,
  type ArtifactKind,
  type Council,
  newestOf,
  phaseKey,
  type Round,
  type Seat,
  seatHeldBy,
  withSeat,
} from './council.ts';
import { type InputOf } from './input.ts';
import { needsRevision } from './objections.ts';
import { isQuestionOpen, owesRewrite } from './question.ts';
import { accepted, type CouncilStep, transition, unchanged } from './transitions.ts';
import { missingVotes } from './voters.ts';

/** The seats that should work now. */
export function turnOf(council: Council, at: Instant = council.updatedAt): Seat[] {
  const { status, round } = council;
  if (status !== 'active' || round === null || isQuestionOpen(council)) return [];
  const owing = owingSeats(council, round, at);
  return isInOrder(round) ? owing.slice(0, 1) : owing;
}

export function isInOrder({ phase }: Round): boolean {
  return phase === 'propose' || phase === 'revise';
}

/** When the time of the present turn began. An author's work ends its turn, and so begins that of the next one. */
export function turnOpenedAt(council: Council, round: Round): Instant {
  // The members of a further council can vote one after another.
  if (round.phase === 'vote' && council.planNumber > 1)
    return Math.max(round.phaseOpenedAt, ...council.votes.map(({ castAt }) => castAt));
  if (!isInOrder(round)) return round.phaseOpenedAt;
  const answers = council.answers.filter((one) => one.round === round.number && one.phase === round.phase);
  const versions = council.artifacts.filter(({ addedIn }) => addedIn === phaseKey(round));
  return Math.max(
    round.phaseOpenedAt,
    ...answers.map(({ answeredAt }) => answeredAt),
    ...versions.map(({ createdAt }) => createdAt),
  );
}

/** A member has its whole time from the moment at which it gets a slot. */
export function onQueue(council: Council, { at, agentId, isQueued }: InputOf<'queue'>): CouncilStep {
  const seat = seatHeldBy(council, agentId);
  if (seat === undefined || seat.isQueued === isQueued) return unchanged(council);
  const { round } = council;
  const patch = {
    seats: withSeat(council, seat.role, { isQueued }),
    ...(round && turnOf(council, at).includes(seat) && { round: { ...round, phaseOpenedAt: at } }),
  };
  const reason = `${seat.role} ${isQueued ? 'waits' : 'no longer waits'} for a slot`;
  return accepted(transition(council, 'seat_changed', patch, { at, reason }));
}

/**
 * The seats that the phase still waits for. An agent that is offline for {@link AGENT_RETURN_MS_MAX} is not waited for. An empty seat is
 * waited for only in the phase propose, while one of its artifacts is missing.
 */
export function owingSeats(council: Council, round: Round, at: Instant): Seat[] {
  return council.seats.filter((seat) => isExpected(council, seat, round, at) && owes(council, seat, round));
}

function isExpected(council: Council, seat: Seat, round: Round, at: Instant): boolean {
  if (seat.skippedIn === phaseKey(round)) return false;
  if (seat.status === 'claimed') {
    return seat.agentLostAt === null || at - seat.agentLostAt < AGENT_RETURN_MS_MAX;
  }
  return seat.status === 'open' && round.phase === 'propose' && lacksArtifact(council, seat);
}

function owes(council: Council, seat: Seat, round: Round): boolean {
  const { role } = seat;
  const { number, phase } = round;
  const hasAnswered = answerOf(council, { round: number, phase, role }) !== undefined;
  const kinds = openKinds(council, seat);
  switch (phase) {
    case 'propose':
      if (lacksArtifact(council, seat) || owesRewrite(council, role)) return true;
      return !hasAnswered && !kinds.every((kind) => isProposed(council, newestOf(council, kind), round));
    case 'critique':
      return !hasAnswered;
    case 'revise': {
      // A new version does not end the turn, because its author may have a second one to add.
      const hasBegun = kinds.some((kind) => newestOf(council, kind)?.addedIn === phaseKey(round));
      return !hasAnswered && (hasBegun || kinds.some((kind) => needsRevision(council, kind, number)));
    }
    case 'vote':
      return missingVotes(council).some((vote) => vote.role === role);
  }
}

/** The artifacts of the seat that are not ratified. */
function openKinds(council: Council, { role }: Seat): ArtifactKind[] {
  return councils.ARTIFACT_KINDS.filter(
    (kind) => RESPONSIBLE_ROLE[kind] === role && newestOf(council, kind)?.ratified !== true,
  );
}

function lacksArtifact(council: Council, seat: Seat): boolean {
  return openKinds(council, seat).some((kind) => newestOf(council, kind) === undefined);
}

function isProposed(council: Council, version: Artifact | undefined, round: Round): boolean {
  if (version === undefined || version.problems.length > 0) return false;
  // In earlier releases, the end of a round left votes on every version that it did not ratify.
  if (version.addedIn === null) return council.votes.every(({ artifactId }) => artifactId !== version.id);
  return version.addedIn === phaseKey(round);
}
