/**
 * One replica of a service with 8 handlers that wait 20 ms each, as for an answer of Gitea. `FAILING_ENTITY` fails until `FAILS_UNTIL`.
 * Ends with its parent.
 */
import { setTimeout as wait } from 'node:timers/promises';
import { connectBus } from '@whoosh/bus';
import { CONSUMERS } from '@whoosh/contracts';
import { openDatabase } from '@whoosh/db';
import { Inbox } from '@whoosh/outbox';
import { openLog, Registry } from '@whoosh/lifecycle/telemetry';

const { DATABASE_URL = '', NATS_URL = '', FAILING_ENTITY, FAILS_UNTIL = '0' } = process.env;
const HANDLER_MS = 20;

const log = openLog({ service: 'inbox-worker', level: 'error', pretty: false });
const registry = new Registry();
const db = openDatabase(
  {
    url: { reveal: () => DATABASE_URL },
    maxConns: 10,
    maxIdleConns: 10,
    lifetimeMs: 3_600_000,
    idleTimeMs: 60_000,
    logLevel: 'none',
  },
  { service: 'inbox-worker', log, registry },
);
const bus = await connectBus({ servers: NATS_URL, service: 'composer', profile: 'agent', log, registry });
const inbox = new Inbox({ service: 'composer', db, bus, log, registry });
await inbox.consume(CONSUMERS['composer-tasks'], async ({ entity }) => {
  await wait(HANDLER_MS);
  if (entity === FAILING_ENTITY && Date.now() < Number(FAILS_UNTIL)) {
    throw Object.assign(new Error('the source of this entity fails'), {
      failure: { class: 'source_failed' },
    });
  }
});
process.on('disconnect', () => process.exit(0));
process.send?.('ready');
