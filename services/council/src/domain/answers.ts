/** The texts with which members answer a phase. `turns.ts` says who owes one. */
import { councils } from '@whoosh/contracts';
import { type Answer, type ArtifactKind, type Council, newestArtifacts, seatHeldBy } from './council.ts';
import { type InputOf } from './input.ts';
import { votesAgainst } from './objections.ts';
import { closedQuestion, owesRewrite } from './question.ts';
import {
  accepted,
  type CouncilStep,
  rejected,
  rejectionIfEnded,
  transition,
  unchanged,
} from './transitions.ts';
import { RESPONSIBLE_ROLE } from './artifacts.ts';

/**
 * The holder of a seat answers once per phase, and a repeated answer changes nothing. Only after a reply to the question does the first
 * author answer again.
 */
export function addAnswer(council: Council, input: InputOf<'answer'>): CouncilStep {
  const { at, agentId, round, phase } = input;
  const seat = council.seats.find((one) => one.agentId === agentId);
  if (seat === undefined) {
    return rejected('permission_denied', `Agent ${agentId} holds no seat in this council.`);
  }
  const { role } = seat;
  const earlier = answerOf(council, { round, phase, role });
  const isRewrite = phase === 'propose' && owesRewrite(council, role);
  if (earlier && !isRewrite) return unchanged(council);
  const ended = rejectionIfEnded(council);
  if (ended) return ended;
  if (seatHeldBy(council, agentId) === undefined) {
    return rejected('permission_denied', `Agent ${agentId} no longer holds the seat ${role}.`);
  }
  if (!isInTime(council, input)) {
    return rejected('failed_precondition', `The council is not in the phase "${phase}" of round ${round}.`, {
      round: council.round?.number ?? null,
      phase: council.round?.phase ?? null,
    });
  }
  const { text = '', hasObjection = null, points = [] } = input;
  const kept = (earlier?.points ?? []).filter(({ point }) => !points.some((one) => one.point === point));
  const answer: Answer = {
    round,
    phase,
    role,
    agentId,
    answeredAt: at,
    text,
    hasObjection,
    objectsTo: namedKinds(council, role, input),
    points: [...kept, ...points],
    ...(input.draft && { draft: input.draft }),
  };
  const answers = [...council.answers.filter((one) => one !== earlier), answer];
  const patch = { answers, ...(isRewrite && { question: closedQuestion(council) }) };
  return accepted(
    transition(council, 'seat_changed', patch, { at, reason: `${role} answered in the phase ${phase}` }),
  );
}

/** An author's answer can follow the end of its phase within the round, so that its answers to the points of people are not lost. */
function isInTime({ round }: Council, { round: number, phase }: InputOf<'answer'>): boolean {
  if (round?.number !== number) return false;
  const late = councils.ROUND_PHASES.indexOf(round.phase) - councils.ROUND_PHASES.indexOf(phase);
  return late === 0 || (late > 0 && phase !== 'critique');
}

/** A member can also name the artifacts of its objection by its votes against them. */
function namedKinds(council: Council, role: string, input: InputOf<'answer'>): ArtifactKind[] {
  const { phase, hasObjection, objectsTo = [] } = input;
  if (objectsTo.length > 0 || phase !== 'critique' || hasObjection !== true) return [...new Set(objectsTo)];
  return newestArtifacts(council)
    .filter(({ id, ratified }) => !ratified && votesAgainst(council, id).some((vote) => vote.role === role))
    .map(({ kind }) => kind);
}

export function answerOf(
  { answers }: Council,
  { round, phase, role }: { round: number; phase: string; role: string },
): Answer | undefined {
  return answers.find((one) => one.round === round && one.phase === phase && one.role === role);
}

export function hasAuthorAnswered(council: Council, kind: ArtifactKind): boolean {
  const { round } = council;
  const role = RESPONSIBLE_ROLE[kind];
  return round !== null && answerOf(council, { round: round.number, phase: round.phase, role }) !== undefined;
}
