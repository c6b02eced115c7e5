import { type Bus } from '@whoosh/bus';
import { Secret } from '@whoosh/config';
import { type CloudEvent, repositories, STREAMS } from '@whoosh/contracts';
import { type Forge } from '@whoosh/forge';
import { connectTestBus, openTestEnvironment, openTestDatabase } from '@whoosh/outbox/testing';
import { newRegistry, type Registry } from '@whoosh/telemetry';
import {
  type GiteaPerson,
  type GiteaProxy,
  openTestGitea,
  quietLog,
  startGiteaProxy,
  type TestGitea,
  type TestNats,
  until,
} from '@whoosh/testkit';
import pg from 'pg';
import { type MonitorSettings } from '../src/config.ts';
import { startMonitor, type Monitor, type MonitorOptions } from '../src/monitor.ts';
import { controlClock } from './gitea-clock.ts';

export const REPO = 'acme/orders';
const SCOPES = ['write:issue', 'write:repository', 'read:organization', 'read:user'];
/** The id of the installation. */
export const INSTALLATION = 'test-installation';
export const SECRET_KEY = 'a key for the tests, of 32 characters';

/** `until` for a predicate that asks Gitea. Each request costs some milliseconds of processor time. */
export const untilInGitea: typeof until = (predicate, options) =>
  until(predicate, { everyMs: 100, ...options });

/** Broker, database, Gitea and what a test wants to look at them with. */
export interface IntakeEnvironment extends AsyncDisposable {
  readonly nats: TestNats;
  readonly gitea: TestGitea;
  /** The monitor reaches Gitea through it. People do not. */
  readonly proxy: GiteaProxy;
  /** The token of WHOOSH's own user, `whoosh`. */
  readonly token: string;
  /** The administrator `operator`. */
  readonly admin: GiteaPerson;
  /** Has write access to the repository. */
  readonly dev: GiteaPerson;
  /** Gitea's id of the repository. */
  readonly giteaId: number;
  readonly databaseUrl: string;
  readonly sql: pg.Pool;
  /** A client of the bus that is none of our services. */
  readonly bus: Bus;
  /** Every event that reached the stream, in its order. */
  readonly events: CloudEvent[];
  startMonitor(options?: MonitorTestOptions): Promise<Monitor>;
  /** Adds a repository to WHOOSH, and returns its id when it is active. Then it has the standard labels. */
  addRepository(fullName?: string): Promise<string>;
  /** Sets how far Gitea's clock is ahead of ours. */
  setGiteaClock(offsetMs: number): Promise<void>;
  /** Waits until the monitor has asked for this many further pages of changed issues. */
  untilPolled(pages: number): Promise<void>;
  /** Until a label that is set now counts for the present text of an issue, although its author has no write access. */
  untilTextIsKnown(number: number): Promise<void>;
}

export async function openIntakeEnvironment({ empty = false } = {}): Promise<IntakeEnvironment> {
  const streams = Object.keys(STREAMS) as (keyof typeof STREAMS)[];
  const { resources, nats, databaseUrl, bus } = await openTestEnvironment({ service: 'test', streams });
  const gitea = resources.use(await openTestGitea());
  const proxy = resources.use(await startGiteaProxy(gitea.url));
  const { admin } = gitea;
  await gitea.createOrganization('acme');
  const { id: giteaId } = await gitea.createRepository(REPO, { empty });
  const dev = await gitea.createUser('dev');
  await gitea.createUser('whoosh');
  await admin.addCollaborator(REPO, 'whoosh', 'admin');
  await admin.addCollaborator(REPO, 'dev', 'write');
  const token = await gitea.createToken('whoosh', SCOPES);
  const sql = new pg.Pool({ connectionString: databaseUrl, max: 2 });
  sql.on('error', () => {});
  resources.defer(() => sql.end());
  const events: CloudEvent[] = [];
  bus.connection.subscribe('whoosh.v1.event.>', {
    callback: (_error, message) => void events.push(message.json<CloudEvent>()),
  });
  await bus.flush();
  const untilPolled = async (pages: number) => {
    const polled = () => proxy.count('GET /repos/issues/search');
    const wanted = polled() + pages;
    await until(() => polled() >= wanted, { describe: `${pages} pages of polls` });
  };
  return {
    nats,
    gitea,
    proxy,
    token,
    admin,
    dev,
    giteaId,
    databaseUrl,
    sql,
    bus,
    events,
    startMonitor: (options = {}) =>
      runMonitor({ nats: nats.url, database: databaseUrl, gitea: proxy.url, token, ...options }),
    async addRepository(fullName = REPO) {
      const request = { full_name: fullName, monitor_issues: true, chorus_labels_only: true };
      const { id } = await bus.call(repositories.addRepository, request);
      const isActive = async () =>
        (await bus.call(repositories.getRepository, { id })).sync_status === 'active';
      await until(isActive, { describe: `${fullName} is active` });
      return id;
    },
    setGiteaClock: controlClock(gitea, proxy),
    untilPolled,
    async untilTextIsKnown(number) {
      // A poll has at most two pages here, so one has begun and ended by then.
      await untilPolled(4);
      // Gitea's times have whole seconds.
      const query = `select 1 from issue_texts where number = $1 and updated_at < date_trunc('second', now())`;
      const isKnown = async () => (await sql.query(query, [number])).rowCount === 1;
      await until(isKnown, { describe: `the text of #${number} is known` });
    },
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  };
}

export interface MonitorTestOptions {
  /** The proxy when left out. */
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
  readonly installs?: Partial<MonitorSettings['installs']>;
  readonly checkIntervalMs?: number;
  readonly ciLimits?: MonitorSettings['ciLimits'];
  readonly commenting?: boolean;
  readonly questionWaitMs?: number;
  readonly publicUrl?: string;
  readonly signIn?: Partial<MonitorSettings['signIn']>;
  readonly filesMax?: number;
  readonly branchPrefix?: string;
  readonly triggers?: Partial<MonitorSettings['triggers']>;
  /** Replaces Gitea. */
  readonly forge?: Forge;
  /** For a test that reads the metrics. */
  readonly registry?: Registry;
}

interface MonitorAddresses extends MonitorTestOptions {
  readonly nats: string;
  readonly database: string;
  readonly gitea: string;
  readonly token: string;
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
  const registry = addresses.registry ?? newRegistry('monitor');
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
    ...(addresses.forge && { forge: addresses.forge }),
  };
  const owned = resources.move();
  return { options, [Symbol.asyncDispose]: () => owned.disposeAsync() };
}

function settingsOf(addresses: MonitorAddresses): MonitorSettings {
  return {
    gitea: {
      access: addresses.isConnectedByPage
        ? undefined
        : { baseUrl: addresses.gitea, token: new Secret(addresses.token) },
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
    branchPrefix: addresses.branchPrefix ?? 'whoosh/',
    filesMax: addresses.filesMax ?? 200,
    createsIssues: true,
    questionWaitMs: addresses.questionWaitMs ?? 1_800_000,
    publicUrl: addresses.publicUrl,
    signIn: {
      isEnabled: true,
      administrators: [],
      lifetimeMs: 3_600_000,
      rightsIntervalMs: 1,
      ...addresses.signIn,
    },
    triggers: { bots: ['renovate'], acceptOwnUser: false, account: 'auto', ...addresses.triggers },
    pollIntervalMs: addresses.pollIntervalMs ?? 100,
    sweepIntervalMs: addresses.sweepIntervalMs ?? 3_600_000,
    installs: { msMax: 3_600_000, oneMibMax: 1_024, allMibMax: 4_096, ...addresses.installs },
    ciLimits: addresses.ciLimits ?? { startMs: 900_000, runMs: 10_800_000 },
    checkIntervalMs: addresses.checkIntervalMs ?? 3_600_000,
  };
}
