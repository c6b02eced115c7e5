import { WakeSignal } from '@whoosh/lifecycle';
import { cloneDatabase, quietLog, until } from '@whoosh/testkit';
import { Kysely, PostgresDialect, sql } from 'kysely';
import pg from 'pg';
import { expect, test } from 'vitest';
import { type DB, WorkWatch } from '../src/index.ts';

test('a job without work sleeps until a row is due, it is woken, or the database gives no answer', async () => {
  await using database = await cloneDatabase();
  await using resources = new AsyncDisposableStack();
  // Dropping the database can end a connection that is still closing.
  const pool = new pg.Pool({ connectionString: database.url }).on('error', () => {});
  const db = new Kysely<DB>({ dialect: new PostgresDialect({ pool }) });
  resources.defer(() => db.destroy());
  await sql`create table work (due_at int)`.execute(db);
  let now = 0;
  const watch = new WorkWatch({ db, clock: { now: () => now }, log: quietLog() });
  const busy = watch.add(() => sql`true`);
  const job = watch.add((at) => sql`exists (select from work where due_at <= ${at})`);
  const [wake, { signal }] = [new WakeSignal(), new AbortController()];
  let isAwake = false;
  /** Many intervals of another job show that the job sleeps beyond its own. */
  const staysAsleep = async (): Promise<boolean> => {
    await watch.look();
    for (let passes = 0; passes < 5; passes += 1) await busy.sleep(new WakeSignal(), 1, signal);
    return !isAwake;
  };
  const fallAsleep = async (): Promise<void> => {
    await watch.look();
    // One more pass follows the end of the work.
    await job.sleep(wake, 1, signal);
    isAwake = false;
    void job.sleep(wake, 1, signal).then(() => (isAwake = true));
    expect(await staysAsleep()).toBe(true);
  };

  await fallAsleep();
  await sql`insert into work values (10)`.execute(db);
  expect(await staysAsleep()).toBe(true);
  now = 10;
  expect(await staysAsleep()).toBe(false);

  await sql`delete from work`.execute(db);
  await fallAsleep();
  wake.wake();
  await until(() => isAwake);

  await fallAsleep();
  await sql`drop table work`.execute(db);
  expect(await staysAsleep()).toBe(false);
});
