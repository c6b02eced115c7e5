import { type HealthReport } from '@whoosh/bus';
import { databaseHealth, LockConnection } from '@whoosh/db';
import { newId, supervise, systemClock as clock } from '@whoosh/lifecycle';
import { Hlc, nodeSuffix } from 'hlc-ts';
import { type ConnectedService } from '../connect-service.ts';
import { Inbox } from '../inbox/inbox.ts';
import { OutboxRelay } from '../outbox-relay.ts';
import { OutboxWriter } from '../outbox-writer.ts';
import { type Retention } from '../table-cleaner.ts';
import { type OutboxService } from '../tables.ts';
import { EntityWriter } from './entity-writer.ts';
import { RepositoryIds, type Table } from './repository-ids.ts';

interface EntityServiceOptions extends ConnectedService {
  readonly service: OutboxService;
  /** The table of its entities. */
  readonly table: Table;
  readonly retention: Retention | undefined;
  readonly onCommit?: () => void;
}

export interface EntityService {
  readonly locks: LockConnection;
  readonly inbox: Inbox;
  readonly writer: EntityWriter;
  /** The state of this replica and of what it depends on, for `$SRV.STATS`. */
  readonly health: (otherDependencies?: Readonly<Record<string, string>>) => Promise<HealthReport>;
}

/** Starts what a service with one kind of entity needs: the relay of its events, its inbox, and the job that stores repositories. */
export function startEntityService(
  options: EntityServiceOptions,
  resources: AsyncDisposableStack,
): EntityService {
  const { service, bus, db, log, registry, retention } = options;
  const locks = resources.use(new LockConnection({ url: options.databaseUrl, name: service, log }));
  const relay = new OutboxRelay({ service, db, locks, bus, log, registry, retention });
  resources.use(supervise('outbox relay', (signal) => relay.run(signal), { log }));
  const repositoryIds = new RepositoryIds({ db, bus, log, tables: [options.table] });
  resources.use(supervise('repository ids', (signal) => repositoryIds.run(signal), { log }));
  const inbox = resources.use(new Inbox({ service, db, bus, log, registry }));
  const hlc = new Hlc({ physicalMs: () => clock.now(), node: nodeSuffix(options.instance) });
  const outbox = new OutboxWriter({ service, clock, hlc, newId });
  const onCommit = (): void => {
    relay.wake();
    options.onCommit?.();
  };
  const health: EntityService['health'] = async (otherDependencies) => {
    const database = await databaseHealth(db);
    const isConnected = bus.isConnected();
    const { isDegraded, ...inboxDetails } = await inbox.health();
    return {
      status: isConnected && database.state === 'ok' && !isDegraded ? 'ok' : 'degraded',
      dependencies: {
        database: database.state,
        bus: isConnected ? 'ok' : 'disconnected',
        ...otherDependencies,
      },
      details: { database: database.statistics, outbox_lag_seconds: relay.lagSeconds(), inbox: inboxDetails },
    };
  };
  return { locks, inbox, writer: new EntityWriter({ service, db, outbox, onCommit }), health };
}
