import { randomUUID } from 'node:crypto';
import { sql } from 'kysely';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { OutboxLag } from '../src/outbox-lag.ts';
import { OutboxEnvironment } from './outbox-environment.ts';

let environment: OutboxEnvironment;
beforeAll(async () => {
  environment = await OutboxEnvironment.start();
});
afterAll(async () => {
  await environment[Symbol.asyncDispose]();
});

test('the lag grows while it cannot be measured', async () => {
  let now = 0;
  const lag = new OutboxLag({ db: environment.db, service: 'monitor', now: () => now });
  await lag.measure();
  expect(lag.seconds()).toBe(0);
  // A loop that hangs on a broken connection measures nothing.
  now = 60_000;
  expect(lag.seconds()).toBe(60);
  await environment.change(randomUUID(), 1);
  await sql`update monitor_outbox set created_at = now() - interval '100 s'`.execute(environment.db);
  await lag.measure();
  expect(Math.round(lag.seconds())).toBeGreaterThanOrEqual(100);
});
