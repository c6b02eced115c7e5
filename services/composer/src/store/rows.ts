import { type DB } from '@whoosh/db';
import { type Insertable, type Nullable, type Selectable } from 'kysely';
import { SEAT_ORDER } from '../domain/compose.ts';
import { type TeamRole } from '../domain/match.ts';
import {
  type DeploymentStatus,
  type Member,
  type Missing,
  type SeatStatus,
  type Team,
  type TeamStatus,
} from '../domain/team.ts';

type Assignment = Omit<Selectable<DB['team_assignments']>, 'id' | 'team_id' | 'team_role_id'>;
/** A role with the columns of its assignment, which are null while it has no agent. */
type SeatRow = Selectable<DB['team_roles']> & Nullable<Assignment>;

export interface TeamRows {
  readonly team: Selectable<DB['teams']>;
  readonly seats: readonly SeatRow[];
}

export function fromRows({ team: row, seats }: TeamRows): Team {
  const missing = row.missing as unknown as Missing[];
  const status = row.status as TeamStatus;
  return {
    id: row.id,
    taskId: row.task_id,
    attempt: row.attempt,
    name: row.name,
    projectName: row.project_name,
    requestedBy: row.requested_by,
    strategy: row.strategy as Team['strategy'],
    status,
    deploymentStatus: row.deployment_status as DeploymentStatus,
    confidence: row.confidence,
    classification: row.classification as unknown as Team['classification'],
    members: seats
      .toSorted(bySeat)
      .map((seat) => (seat.agent_id === null ? empty(seat, status, missing) : filled(seat))),
    round: row.round as unknown as Team['round'],
    missing,
    reason: row.reason,
    revision: row.revision,
    createdAt: row.created_at.getTime(),
    updatedAt: row.updated_at.getTime(),
  };
}

function bySeat(a: { role: string }, b: { role: string }): number {
  return SEAT_ORDER.indexOf(a.role as TeamRole) - SEAT_ORDER.indexOf(b.role as TeamRole);
}

function filled(row: SeatRow): Member {
  return {
    id: row.id,
    role: row.role as TeamRole,
    requiredSkills: row.required_skills as string[],
    agentId: row.agent_id,
    score: row.score,
    reasons: row.reasons as string[],
    status: row.status as SeatStatus,
    deploymentId: row.deployment_id,
    deploymentStatus: row.deployment_status,
    assignedAt: row.assigned_at?.getTime() ?? null,
  };
}

/** A seat without an agent. `missing` gives the reason. */
function empty(role: Selectable<DB['team_roles']>, status: TeamStatus, missing: readonly Missing[]): Member {
  const why = missing.find((one) => one.role === role.role)?.reason;
  return {
    id: role.id,
    role: role.role as TeamRole,
    requiredSkills: role.required_skills as string[],
    agentId: null,
    score: null,
    reasons: why === undefined ? [] : [why],
    status: status === 'waiting' ? 'assigned' : 'released',
    deploymentId: null,
    deploymentStatus: null,
    assignedAt: null,
  };
}

export function teamRow(team: Team): Insertable<DB['teams']> {
  return {
    id: team.id,
    task_id: team.taskId,
    attempt: team.attempt,
    name: team.name,
    project_name: team.projectName,
    requested_by: team.requestedBy,
    strategy: team.strategy,
    status: team.status,
    deployment_status: team.deploymentStatus,
    confidence: team.confidence,
    classification: json(team.classification),
    round: team.round && json(team.round),
    missing: json(team.missing),
    reason: team.reason,
    revision: team.revision,
    created_at: new Date(team.createdAt),
    updated_at: new Date(team.updatedAt),
  };
}

export function roleRow(teamId: string, member: Member): Insertable<DB['team_roles']> {
  return { id: member.id, team_id: teamId, role: member.role, required_skills: json(member.requiredSkills) };
}

/** The row of a seat with an agent. It has the id of the seat, so a seat has one assignment. */
export function assignmentRow(
  teamId: string,
  member: Member,
  agentId: string,
): Insertable<DB['team_assignments']> {
  return {
    id: member.id,
    team_id: teamId,
    team_role_id: member.id,
    agent_id: agentId,
    score: member.score ?? 0,
    reasons: json(member.reasons),
    deployment_id: member.deploymentId,
    deployment_status: member.deploymentStatus,
    status: member.status,
    assigned_at: new Date(member.assignedAt ?? 0),
  };
}

/** JSON as text, because the driver would turn a list into a PostgreSQL array. */
export function json(value: unknown): string {
  return JSON.stringify(value);
}
