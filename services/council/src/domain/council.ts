/** The data of a council as the rules use it. Times are in milliseconds, beats are numbers. */
import { councils } from '@whoosh/contracts';
import { type Instant } from '@whoosh/stdx';

export type CouncilStatus = (typeof councils.COUNCIL_STATUSES)[number];
export type SeatStatus = (typeof councils.SEAT_STATUSES)[number];
export type RoundPhase = (typeof councils.ROUND_PHASES)[number];
export type AnswerPhase = (typeof councils.ANSWER_PHASES)[number];
export type ArtifactKind = (typeof councils.ARTIFACT_KINDS)[number];
export type RoundOutcome = 'ratified' | 'revise' | 'not_ratified';

/**
 * An open seat is in one of three states. It *waits* for its deployment (`reservedUntil` set, no `deploymentId`), it is
 * *reserved* for that deployment's agent (both set), or it is *free* (no `reservedUntil`). Only free seats are offered to
 * all agents.
 */
export interface Seat {
  readonly id: string;
  readonly role: string;
  readonly name: string;
  /** True for a core seat. */
  readonly required: boolean;
  /** Why the council has this seat. */
  readonly why: string;
  readonly position: number;
  readonly status: SeatStatus;
  readonly agentId: string | null;
  readonly deploymentId: string | null;
  readonly reservedUntil: Instant | null;
  readonly claimedAt: Instant | null;
  /** Since when the agent deployed for the seat is offline. The orchestrator starts it again under the same id. */
  readonly agentLostAt: Instant | null;
  /** Its agent wants to work, and waits for a slot. */
  readonly isQueued: boolean;
  /** The last phase in which its turn has timed out, as {@link phaseKey}. */
  readonly skippedIn: string | null;
}

/** One version of an artifact. */
export interface Artifact {
  readonly id: string;
  readonly kind: ArtifactKind;
  readonly version: number;
  readonly mediaType: string;
  readonly sha256: string;
  readonly bytes: number;
  readonly path: string;
  readonly ucxlAddress: string;
  readonly authorAgentId: string;
  readonly authorRole: string;
  readonly ratified: boolean;
  /** Why the plan cannot be executed with this version. A new version of another artifact can change them. */
  readonly problems: readonly string[];
  /** As {@link phaseKey}. Null when an earlier release has stored it. */
  readonly addedIn: string | null;
  readonly createdAt: Instant;
  /** Present only in a version that was just added. The store keeps it and does not load it with the council. */
  readonly content?: string;
}

export interface Vote {
  readonly artifactId: string;
  readonly role: string;
  readonly agentId: string | null;
  readonly vote: 'yes' | 'no';
  readonly reason: string | null;
  /** The seat has not voted by the end of the phase, so this is only a record, and no vote. */
  readonly isMissing?: true;
  readonly castAt: Instant;
}

/** What a seat said in a phase. Its artifacts and votes are answers too. */
export interface Answer {
  readonly round: number;
  readonly phase: AnswerPhase;
  readonly role: string;
  readonly agentId: string;
  readonly answeredAt: Instant;
  readonly text: string;
  /** Null from an agent that does not know the field. Its critique counts as an objection. */
  readonly hasObjection: boolean | null;
  readonly objectsTo: readonly ArtifactKind[];
  readonly points: readonly councils.PointAnswer[];
  readonly draft?: councils.Draft;
}

/** The question of the brief. It is `answered` from the reply until the first author has written again. */
export interface Question {
  readonly state: 'open' | 'answered' | 'closed';
  readonly answerBy: Instant;
}

/** The round in progress. */
export interface Round {
  readonly number: number;
  readonly phase: RoundPhase;
  readonly openedAtBeat: number;
  readonly phaseOpenedAtBeat: number;
  /** Moves when the members get their whole time again. */
  readonly phaseOpenedAt: Instant;
}

/** What is stored of each round, also after its end. */
export interface RoundRecord {
  readonly number: number;
  readonly openedAtBeat: number;
  readonly closedAtBeat: number | null;
  readonly outcome: RoundOutcome | null;
}

export interface Council {
  readonly id: string;
  readonly taskId: string;
  readonly attempt: number;
  /** Above 1, the council revises or amends the plan of this attempt. */
  readonly planNumber: number;
  readonly projectName: string;
  readonly title: string;
  readonly strategy: string;
  readonly status: CouncilStatus;
  /** Why the council ended, or why it cannot form at the moment. */
  readonly reason: string | null;
  /** Sorted by `position`. */
  readonly seats: readonly Seat[];
  /** All versions of all kinds, in any order. */
  readonly artifacts: readonly Artifact[];
  readonly votes: readonly Vote[];
  readonly answers: readonly Answer[];
  readonly question: Question | null;
  readonly round: Round | null;
  readonly rounds: readonly RoundRecord[];
  readonly seatDeadlineAt: Instant;
  readonly seatDeadlineBeat: number | null;
  readonly revision: number;
  readonly createdAt: Instant;
  readonly updatedAt: Instant;
}

/** The council fails when it has not ratified all artifacts after this many rounds. */
export const ROUNDS_MAX = 3;
/** Versions of one artifact. With four kinds, a view stays below its limit of 64 artifacts. */
export const VERSIONS_MAX = 16;
export const SEAT_DEADLINE_BEATS = 40;
/** A phase waits this long for an agent that is offline. */
export const AGENT_RETURN_MS_MAX = 120_000;

export function isEnded(status: CouncilStatus): boolean {
  return status === 'completed' || status === 'failed' || status === 'cancelled';
}

export function phaseKey({ number, phase }: Pick<Round, 'number' | 'phase'>): string {
  return `${number} ${phase}`;
}

export function seatOf(council: Council, role: string): Seat | undefined {
  return council.seats.find((seat) => seat.role === role);
}

/** The seat that this agent holds now. */
export function seatHeldBy(council: Council, agentId: string): Seat | undefined {
  return council.seats.find((seat) => seat.status === 'claimed' && seat.agentId === agentId);
}

/** All seats, with `patch` applied to the seat of this role. */
export function withSeat(council: Council, role: string, patch: Partial<Seat>): Seat[] {
  return council.seats.map((seat) => (seat.role === role ? { ...seat, ...patch } : seat));
}

export function newestOf(council: Council, kind: ArtifactKind): Artifact | undefined {
  const versions = council.artifacts.filter((artifact) => artifact.kind === kind);
  return versions.reduce<Artifact | undefined>(
    (newest, version) => (newest === undefined || version.version > newest.version ? version : newest),
    undefined,
  );
}

/** The newest version of each kind that has one. */
export function newestArtifacts(council: Council): Artifact[] {
  return councils.ARTIFACT_KINDS.flatMap((kind) => newestOf(council, kind) ?? []);
}

export function votesOn(council: Council, artifactId: string): Vote[] {
  return council.votes.filter((vote) => vote.artifactId === artifactId && !vote.isMissing);
}

/** A vote of an earlier council on the same content keeps its time. */
export function isCarried({ createdAt }: Council, { castAt }: Vote): boolean {
  return castAt < createdAt;
}

export function isUnchanged(council: Council, artifactId: string): boolean {
  return votesOn(council, artifactId).some((vote) => isCarried(council, vote));
}

/** All votes, in which these replace what their seats had on the same versions. */
export function withVotes({ votes }: Council, added: readonly Vote[]): Vote[] {
  const isReplaced = ({ artifactId, role }: Vote) =>
    added.some((vote) => vote.artifactId === artifactId && vote.role === role);
  return [...votes.filter((vote) => !isReplaced(vote)), ...added];
}
