import { type Bus, type BusOptions, connectBus } from '@whoosh/bus';
import { type StreamName } from '@whoosh/contracts';
import { type DB, openDatabase } from '@whoosh/db';
import { Registry } from '@whoosh/lifecycle/telemetry';
import { cloneDatabase, quietLog, startNats, type TestNats } from '@whoosh/testkit';
import { type Kysely } from 'kysely';

/** A nats-server and a database for one test, and the test's own connection to each. */
export interface TestEnvironment {
  /** Closed when the test ends. Add what the test starts. */
  readonly resources: AsyncDisposableStack;
  readonly nats: TestNats;
  readonly databaseUrl: string;
  readonly db: Kysely<DB>;
  readonly bus: Bus;
}

export interface TestEnvironmentOptions {
  /** The name of the test on the bus, and the queue group of the calls that it serves. */
  readonly service: string;
  readonly streams: readonly StreamName[];
  /** An existing database. Without it, the test gets a new one. */
  readonly databaseUrl?: string | undefined;
  readonly profile?: BusOptions['profile'];
}

export async function openTestEnvironment({
  service,
  streams,
  databaseUrl,
  profile,
}: TestEnvironmentOptions): Promise<TestEnvironment> {
  await using resources = new AsyncDisposableStack();
  const url = databaseUrl ?? resources.use(await cloneDatabase()).url;
  const nats = resources.use(await startNats());
  const db = openTestDatabase(url);
  resources.defer(() => db.destroy());
  const bus = resources.use(await connectTestBus(nats.url, service, { ...(profile && { profile }) }));
  await bus.ensureStreams(streams);
  return { resources: resources.move(), nats, databaseUrl: url, db, bus };
}

/** The pool of a service, with fewer connections. Close it with `db.destroy()`. */
export function openTestDatabase(url: string | { reveal(): string }, service = 'test'): Kysely<DB> {
  return openDatabase(
    {
      url: typeof url === 'string' ? { reveal: () => url } : url,
      maxConns: 8,
      maxIdleConns: 8,
      lifetimeMs: 600_000,
      idleTimeMs: 60_000,
      logLevel: 'none',
    },
    { service, log: quietLog(), registry: new Registry() },
  );
}

/**
 * Connects to NATS. The default profile has long timeouts, so a busy machine does not lose the connection. A test of a lost
 * connection uses the profile `beat`.
 */
export async function connectTestBus(
  servers: string,
  service: string,
  { registry = new Registry(), profile = 'agent' }: Partial<Pick<BusOptions, 'registry' | 'profile'>> = {},
): Promise<Bus> {
  const identity = { kind: 'service', id: service, role: 'service' } as const;
  return await connectBus({ servers, service, identity, profile, log: quietLog(), registry });
}
