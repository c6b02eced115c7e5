import { type Council, isCarried, newestOf, seatHeldBy, votesOn, withVotes } from './council.ts';
import { type InputOf } from './input.ts';
import {
  accepted,
  type CouncilStep,
  rejected,
  rejectionIfEnded,
  transition,
  unchanged,
} from './transitions.ts';

/** The holder of a core seat votes once per version. It votes after the phase `propose`, on the newest version of the artifact. Its vote replaces one of an earlier council. */
export function castVote(council: Council, input: InputOf<'vote'>): CouncilStep {
  const { at, agentId, artifactId, vote, reason } = input;
  const artifact = council.artifacts.find(({ id }) => id === artifactId);
  if (artifact === undefined) return rejected('not_found', `The council has no artifact ${artifactId}.`);
  const seat = council.seats.find((one) => one.agentId === agentId && one.required);
  if (seat === undefined) {
    const held = seatHeldBy(council, agentId);
    return rejected('permission_denied', 'Only agents that hold a core seat may vote.', {
      holds: held?.role ?? null,
    });
  }
  const earlier = votesOn(council, artifactId).find(
    (one) => one.role === seat.role && !isCarried(council, one),
  );
  if (earlier?.vote === vote && earlier.agentId === agentId) return unchanged(council);
  if (earlier) {
    return rejected('taken', `${seat.role} has already voted ${earlier.vote} on this version.`, {
      vote: earlier.vote,
    });
  }
  const ended = rejectionIfEnded(council);
  if (ended) return ended;
  if (seat.status !== 'claimed') {
    return rejected('permission_denied', `Agent ${agentId} no longer holds the seat ${seat.role}.`);
  }
  if (council.round === null || council.round.phase === 'propose') {
    const phase = council.round?.phase ?? null;
    return rejected(
      'failed_precondition',
      'Votes are accepted in the phases "critique", "revise" and "vote".',
      { phase },
    );
  }
  const newest = newestOf(council, artifact.kind);
  if (newest?.id !== artifactId) {
    return rejected(
      'failed_precondition',
      `There is a newer version of ${artifact.kind}. Vote on that one.`,
      {
        artifact_id: newest?.id,
      },
    );
  }
  const votes = withVotes(council, [{ artifactId, role: seat.role, agentId, vote, reason, castAt: at }]);
  const summary = `${seat.role} voted ${vote} on ${artifact.kind}, version ${artifact.version}`;
  return accepted(transition(council, 'vote_cast', { votes }, { at, reason: summary }));
}
