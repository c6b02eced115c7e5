/** Whose votes a version still needs. Each vote costs a turn, so a further council asks its members without an objection only while the majority is missing. */
import { answerOf } from './answers.ts';
import { claimedCoreSeats } from './core-seats.ts';
import { type Artifact, type Council, isUnchanged, newestArtifacts, type Seat, votesOn } from './council.ts';

/** Whether more than half of the claimed core seats have voted yes. */
export function hasMajority(council: Council, artifactId: string): boolean {
  const seats = claimedCoreSeats(council);
  const yes = votesOn(council, artifactId).filter(
    ({ vote, role }) => vote === 'yes' && seats.some((seat) => seat.role === role),
  );
  return yes.length * 2 > seats.length;
}

/** The votes that the council waits for. */
export function missingVotes(
  council: Council,
): { artifactId: string; role: string; agentId: string | null }[] {
  return newestArtifacts(council)
    .filter(({ ratified, problems }) => !ratified && problems.length === 0)
    .flatMap((version) =>
      dueVoters(council, version).map(({ role, agentId }) => ({ artifactId: version.id, role, agentId })),
    );
}

function dueVoters(council: Council, version: Artifact): Seat[] {
  const isDecided = hasMajority(council, version.id);
  if (isDecided && isUnchanged(council, version.id)) return [];
  const voted = new Set(votesOn(council, version.id).map(({ role }) => role));
  const pending = claimedCoreSeats(council).filter(({ role }) => !voted.has(role));
  const due = pending.filter((seat) => !isInReserve(council, seat));
  if (due.length > 0 || isDecided) return due;
  // The technical members sit last. One that may not answer is asked only when nobody else is left.
  const isDoubtful = ({ agentLostAt, skippedIn }: Seat) => agentLostAt !== null || skippedIn !== null;
  const next =
    pending.findLast((seat) => !isDoubtful(seat)) ??
    pending.findLast(({ agentLostAt }) => agentLostAt === null);
  return next === undefined ? pending : [next];
}

/** A member that sends no `has_objection` does not follow the turns, so the council waits for all its votes. */
function isInReserve(council: Council, { role }: Seat): boolean {
  const round = council.round?.number ?? 0;
  return (
    council.planNumber > 1 && answerOf(council, { round, phase: 'critique', role })?.hasObjection === false
  );
}
