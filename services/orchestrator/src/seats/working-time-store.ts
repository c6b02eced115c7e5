import { type agents } from '@whoosh/contracts';
import { type Database } from '@whoosh/db';
import { type Kysely } from 'kysely';

export interface Attempt {
  /** A deployment or an assignment. */
  readonly seatId: string;
  readonly generation: number;
}

/** The table `working_times`: how long each agent has worked, by its own reports. */
export class WorkingTimeStore {
  readonly #db: Kysely<Database>;

  constructor(db: Kysely<Database>) {
    this.#db = db;
  }

  /** Keeps the longest time of an agent, because reports can arrive in another order. */
  async save({ seatId, generation }: Attempt, workedMs: number): Promise<void> {
    await this.#db
      .insertInto('working_times')
      .values({ seat_id: seatId, generation, worked_ms: workedMs })
      .onConflict((conflict) =>
        conflict.columns(['seat_id', 'generation']).doUpdateSet((eb) => ({
          worked_ms: eb.fn<string>('greatest', ['working_times.worked_ms', 'excluded.worked_ms']),
        })),
      )
      .execute();
  }

  /** The time that counts in the limit of an agent, in ms: of all agents of its team, or of its seat in a council. */
  async total({ id, owner_kind: kind, owner_id: ownerId }: TimeOwner): Promise<number> {
    const ofTeam = this.#db
      .selectFrom('deployments')
      .select('id')
      .where('owner_kind', '=', 'team')
      .where('owner_id', '=', ownerId)
      .unionAll(this.#db.selectFrom('assignments').select('id').where('team_id', '=', ownerId));
    const { total } = await this.#db
      .selectFrom('working_times')
      .select((eb) => eb.fn.coalesce(eb.fn.sum<string>('worked_ms'), eb.lit(0)).as('total'))
      .where('seat_id', 'in', kind === 'team' ? ofTeam : [id])
      .executeTakeFirstOrThrow();
    return Number(total);
  }
}

type TimeOwner = Pick<agents.AgentSeat, 'owner_kind' | 'owner_id'> & { readonly id: string };
