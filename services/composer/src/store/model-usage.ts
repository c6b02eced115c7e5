import { type Connection } from '@whoosh/db';
import { sql } from 'kysely';

export interface DailyLimits {
  readonly calls: number;
  readonly tokens: number;
}

const today = sql<Date>`(now() at time zone 'utc')::date`;

/** Counts the requests to language models and their tokens. All replicas share the limits of a day. */
export class ModelUsage {
  readonly #db: Connection;
  readonly #limits: DailyLimits;

  constructor(db: Connection, limits: DailyLimits) {
    this.#db = db;
    this.#limits = limits;
  }

  /** Counts a request before it is sent. Returns false when a limit of this day is reached. */
  async reserveCall(): Promise<boolean> {
    const { calls, tokens } = this.#limits;
    const reserved = await this.#db
      .insertInto('composer_model_usage')
      .values({ day: today, calls: 1, tokens: 0 })
      .onConflict((conflict) =>
        conflict
          .column('day')
          .doUpdateSet({ calls: sql`composer_model_usage.calls + 1` })
          .where('composer_model_usage.calls', '<', calls)
          .where('composer_model_usage.tokens', '<', String(tokens)),
      )
      .returning('calls')
      .executeTakeFirst();
    return reserved !== undefined;
  }

  async addTokens(count: number): Promise<void> {
    await this.#db
      .updateTable('composer_model_usage')
      .set({ tokens: sql`tokens + ${count}` })
      .where('day', '=', today)
      .execute();
  }
}
