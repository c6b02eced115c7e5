import { type councils } from '@whoosh/contracts';
import { saysMissingVote } from '@whoosh/contracts/sentences';
import { assert } from '@whoosh/stdx';
import { type DB } from '@whoosh/db';
import { type Insertable, type Selectable } from 'kysely';
import {
  type Answer,
  type Artifact,
  type Council,
  type CouncilStatus,
  type Question,
  type RoundOutcome,
  type RoundPhase,
  type RoundRecord,
  type Seat,
  type SeatStatus,
  type Vote,
} from '../domain/council.ts';

/** All columns except the content, which only the call `council.artifact` reads. */
export const ARTIFACT_COLUMNS = [
  'id',
  'kind',
  'version',
  'media_type',
  'sha256',
  'bytes',
  'path',
  'ucxl_address',
  'author_agent_id',
  'author_role',
  'ratified',
  'problems',
  'added_in',
  'created_at',
] as const;
type ArtifactRow = Pick<Selectable<DB['council_artifacts']>, (typeof ARTIFACT_COLUMNS)[number]>;

type AnswerRow = Selectable<DB['council_answers']>;

/**
 * The table has one row per task and attempt, and earlier releases name this key in their statements. So the column `attempt` of a
 * further council is raised by this much for each plan number.
 */
export const PLAN_OFFSET = 100_000;

export function attemptColumn({ attempt, planNumber }: Pick<Council, 'attempt' | 'planNumber'>): number {
  return attempt + PLAN_OFFSET * (planNumber - 1);
}

export interface CouncilRows {
  readonly council: Selectable<DB['councils']>;
  readonly seats: readonly Selectable<DB['council_agents']>[];
  readonly artifacts: readonly ArtifactRow[];
  readonly votes: readonly Selectable<DB['council_votes']>[];
  readonly answers: readonly AnswerRow[];
  readonly rounds: readonly Selectable<DB['council_rounds']>[];
}

export function fromRows({ council: row, ...rows }: CouncilRows): Council {
  return {
    id: row.id,
    taskId: row.task_id,
    attempt: row.attempt % PLAN_OFFSET,
    planNumber: Math.floor(row.attempt / PLAN_OFFSET) + 1,
    projectName: row.project_name,
    title: row.title,
    strategy: row.strategy,
    status: row.status as CouncilStatus,
    reason: row.reason,
    seats: rows.seats.map(seatFrom),
    artifacts: rows.artifacts.map(artifactFrom),
    votes: rows.votes.map(voteFrom),
    answers: rows.answers.map(answerFrom),
    question: questionFrom(row),
    round: roundFrom(row),
    rounds: rows.rounds.map(recordFrom),
    seatDeadlineAt: millis(row.seat_deadline_at),
    seatDeadlineBeat: beatOf(row.seat_deadline_beat),
    revision: row.revision,
    createdAt: millis(row.created_at),
    updatedAt: millis(row.updated_at),
  };
}

/** The columns of `councils`. */
export function councilRow(council: Council): Insertable<DB['councils']> {
  const { round, question } = council;
  return {
    id: council.id,
    task_id: council.taskId,
    attempt: attemptColumn(council),
    project_name: council.projectName,
    title: council.title,
    strategy: council.strategy,
    status: council.status,
    reason: council.reason,
    question_state: question?.state ?? null,
    question_answer_by: question && new Date(question.answerBy),
    round_number: round?.number ?? null,
    round_phase: round?.phase ?? null,
    round_opened_at_beat: beatText(round?.openedAtBeat),
    phase_opened_at_beat: beatText(round?.phaseOpenedAtBeat),
    phase_opened_at: round === null ? null : new Date(round.phaseOpenedAt),
    seat_deadline_at: new Date(council.seatDeadlineAt),
    seat_deadline_beat: beatText(council.seatDeadlineBeat),
    revision: council.revision,
    created_at: new Date(council.createdAt),
    updated_at: new Date(council.updatedAt),
  };
}

export function seatRow(councilId: string, seat: Seat): Insertable<DB['council_agents']> {
  return {
    id: seat.id,
    council_id: councilId,
    role: seat.role,
    name: seat.name,
    required: seat.required,
    why: seat.why,
    position: seat.position,
    status: seat.status,
    agent_id: seat.agentId,
    deployment_id: seat.deploymentId,
    reserved_until: seat.reservedUntil === null ? null : new Date(seat.reservedUntil),
    claimed_at: seat.claimedAt === null ? null : new Date(seat.claimedAt),
    away_since: seat.agentLostAt === null ? null : new Date(seat.agentLostAt),
    is_queued: seat.isQueued,
    skipped_in: seat.skippedIn,
  };
}

/** The row of a new version. */
export function artifactRow(councilId: string, artifact: Artifact): Insertable<DB['council_artifacts']> {
  assert(artifact.content !== undefined, 'a new version has its content');
  return {
    id: artifact.id,
    council_id: councilId,
    kind: artifact.kind,
    version: artifact.version,
    media_type: artifact.mediaType,
    content: artifact.content,
    sha256: artifact.sha256,
    bytes: artifact.bytes,
    path: artifact.path,
    ucxl_address: artifact.ucxlAddress,
    author_agent_id: artifact.authorAgentId,
    author_role: artifact.authorRole,
    ratified: artifact.ratified,
    problems: JSON.stringify(artifact.problems),
    added_in: artifact.addedIn,
    created_at: new Date(artifact.createdAt),
  };
}

function seatFrom(row: Selectable<DB['council_agents']>): Seat {
  return {
    id: row.id,
    role: row.role,
    name: row.name,
    required: row.required,
    why: row.why,
    position: row.position,
    status: row.status as SeatStatus,
    agentId: row.agent_id,
    deploymentId: row.deployment_id,
    reservedUntil: row.reserved_until === null ? null : millis(row.reserved_until),
    claimedAt: row.claimed_at === null ? null : millis(row.claimed_at),
    agentLostAt: row.away_since === null ? null : millis(row.away_since),
    isQueued: row.is_queued,
    skippedIn: row.skipped_in,
  };
}

function artifactFrom(row: ArtifactRow): Artifact {
  return {
    id: row.id,
    kind: row.kind as Artifact['kind'],
    version: row.version,
    mediaType: row.media_type,
    sha256: row.sha256,
    bytes: row.bytes,
    path: row.path,
    ucxlAddress: row.ucxl_address,
    authorAgentId: row.author_agent_id,
    authorRole: row.author_role,
    ratified: row.ratified,
    problems: row.problems as string[],
    addedIn: row.added_in,
    createdAt: millis(row.created_at),
  };
}

function voteFrom(row: Selectable<DB['council_votes']>): Vote {
  return {
    artifactId: row.artifact_id,
    role: row.role,
    agentId: row.agent_id,
    vote: row.vote as Vote['vote'],
    reason: row.reason,
    ...((row.is_missing ?? saysMissingVote(row.reason)) && { isMissing: true }),
    castAt: millis(row.cast_at),
  };
}

function answerFrom(row: AnswerRow): Answer {
  return {
    round: row.round,
    phase: row.phase as Answer['phase'],
    role: row.role,
    agentId: row.agent_id,
    answeredAt: millis(row.answered_at),
    text: row.text,
    hasObjection: row.has_objection,
    objectsTo: (row.objects_to ?? []) as Artifact['kind'][],
    points: (row.points ?? []) as unknown as Answer['points'],
    ...(row.draft !== null && { draft: row.draft as councils.Draft }),
  };
}

function questionFrom({
  question_state: state,
  question_answer_by: by,
}: Selectable<DB['councils']>): Question | null {
  return state === null || by === null ? null : { state: state as Question['state'], answerBy: millis(by) };
}

function roundFrom(row: Selectable<DB['councils']>): Council['round'] {
  if (row.round_number === null) return null;
  const openedAtBeat = beatOf(row.round_opened_at_beat);
  const phaseOpenedAtBeat = beatOf(row.phase_opened_at_beat);
  assert(
    openedAtBeat !== null && phaseOpenedAtBeat !== null && row.phase_opened_at !== null,
    'a round has the beats and the time at which it and its phase began',
  );
  return {
    number: row.round_number,
    phase: row.round_phase as RoundPhase,
    openedAtBeat,
    phaseOpenedAtBeat,
    phaseOpenedAt: millis(row.phase_opened_at),
  };
}

function recordFrom(row: Selectable<DB['council_rounds']>): RoundRecord {
  return {
    number: row.number,
    openedAtBeat: Number(row.opened_at_beat),
    closedAtBeat: beatOf(row.closed_at_beat),
    outcome: row.outcome as RoundOutcome | null,
  };
}

// The driver returns int8 as text. Beats are below 2^53, so a number is exact.
function beatOf(column: string | number | bigint | null): number | null {
  return column === null ? null : Number(column);
}

function beatText(beat: number | null | undefined): string | null {
  return beat === null || beat === undefined ? null : String(beat);
}

function millis(column: Date): number {
  return column.getTime();
}
