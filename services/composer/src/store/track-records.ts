import { type DB } from '@whoosh/db';
import { type Instant } from '@whoosh/stdx';
import { type Kysely, sql } from 'kysely';
import { HALF_LIVES_MAX, SEAT_HALF_LIFE_MS } from '../domain/balance.ts';

/** The present and past teams of an agent. A team counts once, although an agent can have several of its seats. */
export interface TrackRecord {
  /** The teams whose current round is its own. */
  readonly load: number;
  /** This and `failed` count the teams in which it was the executor. */
  readonly completed: number;
  readonly failed: number;
  /** The sum of `seatWeight()` over its seats, by role. */
  readonly recent_seats: Record<string, number>;
}

export const EMPTY_TRACK_RECORD: TrackRecord = { load: 0, completed: 0, failed: 0, recent_seats: {} };

/** Small numbers keep their order, so that agents take turns even if each has a seat once a month. */
const SIGNIFICANT_DIGITS = 6;

interface TrackRecordFilter {
  readonly agentIds: readonly string[];
  readonly at: Instant;
  /** This team does not count. */
  readonly withoutTeam: string;
}

/** The track records of these agents. An agent that was never in a team has none. */
export async function trackRecords(
  db: Kysely<DB>,
  { agentIds, at, withoutTeam }: TrackRecordFilter,
): Promise<ReadonlyMap<string, TrackRecord>> {
  if (agentIds.length === 0) return new Map();
  const count = (statuses: string, role = sql`'executor'`) =>
    sql<number>`count(*) filter (where teams.status in (${sql.raw(statuses)}) and team_roles.role = ${role})::int`;
  const ageMs = sql`extract(epoch from ${new Date(at)}::timestamptz - team_assignments.assigned_at) * 1000`;
  const halfLives = sql`least(${HALF_LIVES_MAX}, greatest(0, ${ageMs}) / ${SEAT_HALF_LIFE_MS})`;
  const rows = await db
    .selectFrom('team_assignments')
    .innerJoin('teams', 'teams.id', 'team_assignments.team_id')
    .innerJoin('team_roles', 'team_roles.id', 'team_assignments.team_role_id')
    .select([
      'team_assignments.agent_id',
      'team_roles.role',
      count(`'composed', 'deployed', 'working'`, sql`teams.round ->> 'role'`).as('load'),
      count(`'completed'`).as('completed'),
      count(`'failed'`).as('failed'),
      sql<number>`sum(power(0.5::float8, (${halfLives})::float8))`.as('recent'),
    ])
    .where('team_assignments.agent_id', 'in', agentIds)
    .where('teams.id', '!=', withoutTeam)
    .groupBy(['team_assignments.agent_id', 'team_roles.role'])
    .orderBy('team_roles.role')
    .execute();
  const records = new Map<string, TrackRecord>();
  for (const { agent_id: id, role, load, completed, failed, recent } of rows) {
    const before = records.get(id) ?? EMPTY_TRACK_RECORD;
    records.set(id, {
      load: before.load + load,
      completed: before.completed + completed,
      failed: before.failed + failed,
      recent_seats: { ...before.recent_seats, [role]: Number(recent.toPrecision(SIGNIFICANT_DIGITS)) },
    });
  }
  return records;
}
