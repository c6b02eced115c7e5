/**
 * Handles tasks in a process of its own, until it is killed or gets SIGTERM. Each message adds a row to the table `effects`, in the
 * transaction that marks it as done.
 */
import { setTimeout as wait } from 'node:timers/promises';
import { connectBus } from '@whoosh/bus';
import { CONSUMERS } from '@whoosh/contracts';
import { openDatabase, transaction } from '@whoosh/db';
import { openLog, Registry } from '@whoosh/lifecycle/telemetry';
import { sql } from 'kysely';
import { Inbox, inboxEvent } from '../src/index.ts';

const { DATABASE_URL = '', NATS_URL = '' } = process.env;
const log = openLog({ service: 'inbox-process', level: 'silent', pretty: false });
const registry = new Registry();
const db = openDatabase(
  {
    url: { reveal: () => DATABASE_URL },
    maxConns: 10,
    maxIdleConns: 10,
    lifetimeMs: 600_000,
    idleTimeMs: 60_000,
    logLevel: 'none',
  },
  { service: 'inbox-process', log, registry },
);
const bus = await connectBus({ servers: NATS_URL, service: 'composer', profile: 'agent', log, registry });
const inbox = new Inbox({ service: 'composer', db, bus, log, registry });

await inbox.consume(CONSUMERS['composer-tasks'], async (message) => {
  await wait(2);
  const { title } = inboxEvent(message).data as { title: string };
  await transaction(db, async (trx) => {
    await sql`insert into effects (entity, title) values (${message.entity}, ${title})`.execute(trx);
    await message.lease.complete(trx);
  });
  message.lease.committed();
});

process.on('SIGTERM', () => {
  void inbox[Symbol.asyncDispose]()
    .then(() => bus[Symbol.asyncDispose]())
    .then(() => process.exit(0));
});
process.send?.('ready');
