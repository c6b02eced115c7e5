/** The monitor in the process of a test. */
import { Secret } from '@whoosh/lifecycle/config';
import { connectTestBus, openTestDatabase } from '@whoosh/outbox/testing';
import { newRegistry, type Registry } from '@whoosh/lifecycle/telemetry';
import { quietLog, type TestClock, timed } from '@whoosh/testkit';
import { type MonitorSettings } from '../src/config.ts';
import { startMonitor, type Monitor, type MonitorOptions } from '../src/monitor.ts';

/** The id of the installation. */
export const INSTALLATION = 'test-installation';
export const SECRET_KEY = 'a key for the tests, of 32 characters';

export interface MonitorTestOptions {
  /** The proxy when left out. */
  readonly gitea?: string;
  readonly token?: string;
  /** The environment has no connection to Gitea. */
  readonly isConnectedByPage?: boolean;
  /** One key when left out. */
  readonly secretKeys?: readonly string[];
  /** The login of the second user. */
  readonly reviewer?: string;
  /** Its token, for a test `ON_GITEA`. */
  readonly reviewerToken?: string | undefined;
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
  readonly upkeep?: MonitorSettings['upkeep'];
  readonly filesMax?: number;
  readonly branchPrefix?: string;
  readonly triggers?: Partial<MonitorSettings['triggers']>;
  /** For a test that reads the metrics. */
  readonly registry?: Registry;
}

export interface MonitorAddresses extends MonitorTestOptions {
  /** They replace the Gitea at this address. */
  readonly forges?: Pick<MonitorOptions, 'forge' | 'reviewer'>;
  readonly clock: TestClock;
  readonly nats: string;
  readonly database: string;
  readonly gitea: string;
  readonly token: string;
}

/** The whole monitor in this process; several may run at once. */
export async function runMonitor(addresses: MonitorAddresses): Promise<Monitor> {
  await using resources = new AsyncDisposableStack();
  const { options } = resources.use(await openMonitorOptions(addresses));
  const monitor = resources.use(await timed('monitor', () => startMonitor(options)));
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
    clock: addresses.clock,
    timers: addresses.clock,
    ...addresses.forges,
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
    upkeep: addresses.upkeep,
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
    pollIntervalMs: addresses.pollIntervalMs ?? 1_000,
    sweepIntervalMs: addresses.sweepIntervalMs ?? 3_600_000,
    installs: { msMax: 3_600_000, oneMibMax: 1_024, allMibMax: 4_096, ...addresses.installs },
    ciLimits: addresses.ciLimits ?? { startMs: 900_000, runMs: 10_800_000 },
    checkIntervalMs: addresses.checkIntervalMs ?? 3_600_000,
  };
}
