import { until } from '@whoosh/testkit';
import { sql } from 'kysely';
import { expect, test } from 'vitest';
import { startComposition } from './composition.ts';
import { startTestEnvironment } from './test-environment.ts';

test('the start waits when PostgreSQL drops the connection that stores the profiles', async () => {
  await using environment = await startTestEnvironment();
  const { db } = environment;
  const { starting } = await db.transaction().execute(async (trx) => {
    await sql`lock table agents`.execute(trx);
    const started = Promise.allSettled([startComposition(environment)]);
    const dropWaiting = sql`select pg_terminate_backend(pid) from pg_stat_activity
      where datname = current_database() and wait_event_type = 'Lock' and query like 'select "agent_id" from "agents" where "source"%'`;
    await until(async () => (await dropWaiting.execute(db)).rows.length > 0);
    return { starting: started };
  });
  const [result] = await starting;
  await using _composition = result.status === 'fulfilled' ? result.value : undefined;
  expect(result).toMatchObject({ status: 'fulfilled' });
});
