import { type councils } from '@whoosh/contracts';
import { isoTime } from '@whoosh/stdx';
import {
  type Answer,
  type Artifact,
  type Council,
  isUnchanged,
  newestArtifacts,
  type Round,
  type Seat,
  votesOn,
} from '../domain/council.ts';
import { openObjections, votesAgainst } from '../domain/objections.ts';
import { turnOf } from '../domain/turns.ts';
import { waitingFor, isWaitShort } from '../domain/waiting-for.ts';

/** The public view of a council, for calls and events. */
export function councilView(council: Council): councils.CouncilView {
  return {
    id: council.id,
    council_id: council.id,
    task_id: council.taskId,
    attempt: council.attempt,
    plan_number: council.planNumber,
    project_name: council.projectName,
    title: council.title,
    core_agents: council.seats.filter(({ required }) => required).map(seatView),
    optional_agents: council.seats.filter(({ required }) => !required).map(seatView),
    strategy: council.strategy,
    status: council.status,
    reason: council.reason,
    waiting_for: waitingFor(council),
    is_wait_short: isWaitShort(council),
    round: council.round && roundView(council.round),
    turn: turnOf(council).map(({ role }) => role),
    timed_out: council.seats.filter(({ skippedIn }) => skippedIn !== null).map(({ role }) => role),
    artifacts: newestArtifacts(council).map((artifact) => artifactView(council, artifact)),
    open_objections: openObjections(council),
    seat_deadline_at: isoTime(council.seatDeadlineAt),
    revision: council.revision,
    created_at: isoTime(council.createdAt),
    updated_at: isoTime(council.updatedAt),
  };
}

export function artifactView(council: Council, artifact: Artifact): councils.ArtifactView {
  const votes = votesOn(council, artifact.id);
  const yes = votes.filter(({ vote }) => vote === 'yes').length;
  return {
    id: artifact.id,
    council_id: council.id,
    kind: artifact.kind,
    version: artifact.version,
    media_type: artifact.mediaType,
    sha256: artifact.sha256,
    bytes: artifact.bytes,
    path: artifact.path,
    ucxl_address: artifact.ucxlAddress,
    author_agent_id: artifact.authorAgentId,
    author_role: artifact.authorRole,
    ratified: artifact.ratified,
    votes_yes: yes,
    votes_no: votes.length - yes,
    voted: votes.map(({ role }) => role),
    ...(isUnchanged(council, artifact.id) && { is_unchanged: true }),
    objections: votesAgainst(council, artifact.id).map(({ role, reason }) => ({
      role,
      reason: reason || 'No reason was given.',
    })),
    problems: [...artifact.problems],
    created_at: isoTime(artifact.createdAt),
  };
}

export function answerView(answer: Answer): councils.Answer {
  const { round, phase, role, text, hasObjection, objectsTo, points, draft } = answer;
  return {
    round,
    phase,
    role,
    agent_id: answer.agentId,
    text,
    ...(hasObjection !== null && { has_objection: hasObjection }),
    ...(objectsTo.length > 0 && { objects_to: [...objectsTo] }),
    ...(points.length > 0 && { points: [...points] }),
    ...(draft && { draft }),
    answered_at: isoTime(answer.answeredAt),
  };
}

function seatView(seat: Seat): councils.CouncilSeat {
  return {
    role: seat.role,
    name: seat.name,
    required: seat.required,
    why: seat.why,
    status: seat.status,
    agent_id: seat.agentId,
    deployment_id: seat.deploymentId,
    claimed_at: seat.claimedAt === null ? null : isoTime(seat.claimedAt),
  };
}

function roundView({ number, phase, openedAtBeat, phaseOpenedAtBeat }: Round): councils.RoundView {
  return { number, phase, opened_at_beat: openedAtBeat, phase_opened_at_beat: phaseOpenedAtBeat };
}
