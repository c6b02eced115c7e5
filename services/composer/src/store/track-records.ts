import { type Connection } from '@whoosh/db';
import { type Instant } from '@whoosh/stdx';
import { sql } from 'kysely';
import { HALF_LIVES_MAX, SEAT_HALF_LIFE_MS } from '../domain/balance.ts';

/** The present and past teams of an agent. A team counts once, although an agent can have several of its seats. */
export interface TrackRecord {
  /** The teams whose current round is its own. */
  readonly load: number;
  /** This and `failed` count the teams in which it was the last executor. */
  readonly completed: number;
  /** A rejected pull request, or a team that an administrator has set to failed. An agent that could not be started does not count. */
  readonly failed: number;
  /** The sum of `seatWeight()` over its seats, by role. */
  readonly recent_seats: Record<string, number>;
}

export const EMPTY_TRACK_RECORD: TrackRecord = { load: 0, completed: 0, failed: 0, recent_seats: {} };

/** Small numbers keep their order, so that agents take turns even if each has a seat once a month. */
const SIGNIFICANT_DIGITS = 6;

/** A record covers the newest seats of an agent, so that a composition costs the same after any number of tasks. */
const SEATS_MAX = 500;

interface SeatSums extends Omit<TrackRecord, 'recent_seats'> {
  readonly agent_id: string;
  readonly role: string;
  readonly recent: number;
}

interface TrackRecordFilter {
  readonly agentIds: readonly string[];
  readonly at: Instant;
  /** This team does not count. */
  readonly withoutTeam: string;
}

/** The track records of these agents. An agent that was never in a team has none. */
export async function trackRecords(
  db: Connection,
  { agentIds, at, withoutTeam }: TrackRecordFilter,
): Promise<ReadonlyMap<string, TrackRecord>> {
  if (agentIds.length === 0) return new Map();
  const ids = [...new Set(agentIds)];
  const ageMs = sql`extract(epoch from ${new Date(at)}::timestamptz - assigned_at) * 1000`;
  const halfLives = sql`least(${HALF_LIVES_MAX}, greatest(0, ${ageMs}) / ${SEAT_HALF_LIFE_MS})`;
  // A team that still works can be older than the newest seats, so the load has its own part.
  const { rows } = await sql<SeatSums>`
    select agent_id, role, count(*) filter (where is_load)::int as load,
      count(*) filter (where status = 'completed' and role = 'executor')::int as completed,
      count(*) filter (where status = 'failed' and role = 'executor')::int as failed,
      coalesce(sum(power(0.5::float8, (${halfLives})::float8)) filter (where not is_load), 0) as recent
    from (
      select agent_id, assigned_at, false as is_load, (select role from team_roles where id = team_role_id),
        (select case when round ->> 'isRejected' = 'true' then 'failed'
          when deployment_status <> 'failed' then status end from teams where id = team_id) as status
      from unnest(${ids}::text[]) as agents (name) cross join lateral (
        select * from team_assignments where agent_id = name and team_id <> ${withoutTeam}
        order by assigned_at desc limit ${sql.lit(SEATS_MAX)}
      ) newest
      union all
      select agent_id, null, true, role, teams.status from teams
      join team_roles on team_roles.team_id = teams.id and role = round ->> 'role'
      join team_assignments seat on seat.team_id = teams.id and seat.team_role_id = team_roles.id
      where teams.status in ('composed', 'deployed', 'working')
        and teams.id <> ${withoutTeam} and agent_id = any(${ids}::text[])
    ) seats group by agent_id, role order by role`.execute(db);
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
