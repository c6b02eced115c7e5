import { type Bus } from '@whoosh/bus';
import { Secret } from '@whoosh/config';
import { type CloudEvent, STREAMS } from '@whoosh/contracts';
import { seedAccounts, startFakeGitea, type FakeGitea } from '@whoosh/fake-gitea';
import { connectTestBus, openTestEnvironment, openTestDatabase } from '@whoosh/outbox/testing';
import { newRegistry } from '@whoosh/telemetry';
import { quietLog, until, type TestNats } from '@whoosh/testkit';
import pg from 'pg';
import { type MonitorSettings } from '../src/config.ts';
import { IssueDocument } from '../src/gitea/documents.ts';
import { toReadTexts } from '../src/intake/issue-content.ts';
import { startMonitor, type Monitor, type MonitorOptions } from '../src/monitor.ts';

export const TOKEN = 'monitor-test-token-0123456789abcdef0123';
/** The id of the installation. */
export const INSTALLATION = 'test-installation';
export const SECRET_KEY = 'a key for the tests, of 32 characters';

/** Broker, database, Gitea and what a test wants to look at them with. */
export interface IntakeEnvironment extends AsyncDisposable {
  readonly nats: TestNats;
  readonly gitea: FakeGitea;
  readonly giteaClock: { offsetMs: number };
  readonly databaseUrl: string;
  readonly sql: pg.Pool;
  /** A client of the bus that is none of our services. */
  readonly bus: Bus;
  /** Every event that reached the stream, in its order. */
  readonly events: CloudEvent[];
  startMonitor(options?: MonitorTestOptions): Promise<Monitor>;
  /** Until a label that is set now counts for the present text of an issue, although its author has no write access. */
  untilTextIsKnown(number: number): Promise<void>;
}

export async function openIntakeEnvironment(): Promise<IntakeEnvironment> {
  const streams = Object.keys(STREAMS) as (keyof typeof STREAMS)[];
  const { resources, nats, databaseUrl, bus } = await openTestEnvironment({ service: 'test', streams });
  const clock = { offsetMs: 0, now: () => Date.now() + clock.offsetMs };
  const gitea = resources.use(await startFakeGitea({ deliveryDelayMs: 0, seed: seedAccounts, clock }));
  gitea.admin.createOrganization('acme');
  gitea.admin.createRepository('acme', { name: 'orders' });
  // WHOOSH has its own user; `operator` and `dev` are people.
  gitea.admin.createUser({ username: 'whoosh' });
  gitea.admin.addCollaborator('acme/orders', 'whoosh', 'admin');
  gitea.admin.addCollaborator('acme/orders', 'dev', 'write');
  gitea.admin.createToken('whoosh', {
    text: TOKEN,
    scopes: ['write:issue', 'write:repository', 'read:organization', 'read:user'],
  });
  const sql = new pg.Pool({ connectionString: databaseUrl, max: 2 });
  sql.on('error', () => {});
  resources.defer(() => sql.end());
  const events: CloudEvent[] = [];
  bus.connection.subscribe('whoosh.v1.event.>', {
    callback: (_error, message) => void events.push(message.json<CloudEvent>()),
  });
  await bus.flush();
  return {
    nats,
    gitea,
    giteaClock: clock,
    databaseUrl,
    sql,
    bus,
    events,
    startMonitor: (options = {}) =>
      runMonitor({ nats: nats.url, database: databaseUrl, gitea: gitea.url, ...options }),
    async untilTextIsKnown(number) {
      const [text] = toReadTexts([IssueDocument.parse(gitea.admin.issue('acme/orders', number))]);
      // Gitea's times have whole seconds.
      const query = `select 1 from issue_texts where number = $1 and sha256 = $2 and updated_at < date_trunc('second', now())`;
      const isKnown = async () => (await sql.query(query, [number, text?.sha256])).rowCount === 1;
      await until(isKnown, { describe: `the text of #${number} is known` });
    },
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  };
}

export interface MonitorTestOptions {
  /** The fake server when left out. */
  readonly gitea?: string;
  readonly token?: string;
  /** The environment has no connection to Gitea. */
  readonly isConnectedByPage?: boolean;
  /** One key when left out. */
  readonly secretKeys?: readonly string[];
  readonly reviewerToken?: string;
  readonly webhook?: MonitorSettings['webhook'];
  readonly pollIntervalMs?: number;
  readonly sweepIntervalMs?: number;
  readonly checkIntervalMs?: number;
  readonly commenting?: boolean;
  readonly publicUrl?: string;
}

interface MonitorAddresses extends MonitorTestOptions {
  readonly nats: string;
  readonly database: string;
  readonly gitea: string;
}

/** The whole monitor in this process; several may run at once. */
async function runMonitor(addresses: MonitorAddresses): Promise<Monitor> {
  await using resources = new AsyncDisposableStack();
  const { options } = resources.use(await openMonitorOptions(addresses));
  const monitor = resources.use(await startMonitor(options));
  const owned = resources.move();
  return { health: () => monitor.health(), [Symbol.asyncDispose]: () => owned.disposeAsync() };
}

/** What a monitor needs, with its own connections. */
export async function openMonitorOptions(
  addresses: MonitorAddresses,
): Promise<{ readonly options: MonitorOptions } & AsyncDisposable> {
  await using resources = new AsyncDisposableStack();
  const registry = newRegistry('monitor');
  const db = openTestDatabase(addresses.database, 'monitor');
  resources.defer(() => db.destroy());
  const bus = resources.use(await connectTestBus(addresses.nats, 'monitor', { registry }));
  const options = {
    bus,
    db,
    databaseUrl: new Secret(addresses.database),
    settings: settingsOf(addresses),
    installation: INSTALLATION,
    instance: 'test',
    log: quietLog(),
    registry,
  };
  const owned = resources.move();
  return { options, [Symbol.asyncDispose]: () => owned.disposeAsync() };
}

function settingsOf(addresses: MonitorAddresses): MonitorSettings {
  return {
    gitea: {
      access: addresses.isConnectedByPage
        ? undefined
        : { baseUrl: addresses.gitea, token: new Secret(addresses.token ?? TOKEN) },
      secretKeys: (addresses.secretKeys ?? [SECRET_KEY]).map((key) => new Secret(key)),
      reviewerToken: addresses.reviewerToken === undefined ? undefined : new Secret(addresses.reviewerToken),
      retriesMax: 2,
      retryDelayMs: 20,
      debugUrls: false,
    },
    webhook: addresses.webhook,
    eagerFilter: true,
    fullRescan: false,
    commenting: addresses.commenting ?? true,
    createsIssues: true,
    publicUrl: addresses.publicUrl,
    triggers: { bots: ['renovate'], acceptOwnUser: false },
    pollIntervalMs: addresses.pollIntervalMs ?? 100,
    sweepIntervalMs: addresses.sweepIntervalMs ?? 3_600_000,
    checkIntervalMs: addresses.checkIntervalMs ?? 3_600_000,
  };
}
