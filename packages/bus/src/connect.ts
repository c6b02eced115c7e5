import { type ConnectionOptions, type NatsConnection } from '@nats-io/transport-node';
import { NATS_VERSION_MIN, PAYLOAD_BYTES_MAX, type Principal } from '@whoosh/contracts';
import {
  connectToNats,
  ConnectionReport,
  type NatsLogin,
  loginOptions,
  NATS_CHECK,
  type ReadinessChecks,
} from '@whoosh/nats-connect';
import { type Log, type Registry } from '@whoosh/lifecycle/telemetry';
import { type Revealed } from './call-identity.ts';

export interface BusOptions {
  /** One or more addresses, separated by commas. */
  readonly servers: string | readonly string[];
  /** Also the queue group of the served calls. */
  readonly service: string;
  /** Identifies this process among the replicas. */
  readonly instance?: string;
  readonly profile: 'beat' | 'service' | 'agent';
  /** Replaces the interval of the profile. */
  readonly pingIntervalMs?: number | undefined;
  /** The largest message of this process. A lower limit of the server is logged. Default: the largest message of all contracts. */
  readonly payloadBytesMax?: number;
  /** The disk space of all streams together. The default is small on a server without a cluster. */
  readonly storageMib?: number | undefined;
  readonly log: Log;
  readonly registry: Registry;
  readonly auth?: NatsLogin | { readonly token: Revealed } | undefined;
  /**
   * The first one signs the identity of calls, and all verify it. Without a secret, every program that reaches NATS can claim any
   * identity.
   */
  readonly callSecrets?: readonly Revealed[] | undefined;
  /** The identity of calls that name no other. The gateway has none: it passes on the identity of its clients. */
  readonly identity?: Principal | undefined;
  /** Gets the check `nats`, which shows why there is no connection. */
  readonly readiness?: ReadinessChecks;
}

/**
 * `beat`: for the processes that send and count beats, near the server. They leave a dead server within half a second, and so also a slow
 * one. `service`: tolerates a delay of seconds, and leaves a dead server within 4 s. `agent`: for many clients on any network. They do not
 * all reconnect at once.
 */
const PROFILES = {
  beat: { timeout: 150, pingInterval: 100, maxPingOut: 2, reconnectTimeWait: 20, reconnectJitter: 20 },
  service: { timeout: 3_000, pingInterval: 1_000, maxPingOut: 3, reconnectTimeWait: 50, reconnectJitter: 50 },
  agent: {
    timeout: 5_000,
    pingInterval: 10_000,
    maxPingOut: 2,
    reconnectTimeWait: 100,
    reconnectJitter: 1_900,
  },
} as const satisfies Record<BusOptions['profile'], ConnectionOptions>;

export function serverList(servers: string | readonly string[]): string[] {
  const list = typeof servers === 'string' ? servers.split(',') : [...servers];
  return list.map((server) => server.trim()).filter((server) => server !== '');
}

/** Waits for the first connection and reports the reason meanwhile. Throws for a server that is too old. The client reconnects without limit. */
export async function openConnection(options: BusOptions): Promise<NatsConnection> {
  const { service, instance, profile, log, readiness, payloadBytesMax = PAYLOAD_BYTES_MAX } = options;
  const servers = serverList(options.servers);
  const report = new ConnectionReport({ servers, log });
  readiness?.check(NATS_CHECK, report.status);
  const connection = await connectToNats({
    servers,
    how: {
      ...PROFILES[profile],
      pingInterval: options.pingIntervalMs ?? PROFILES[profile].pingInterval,
      name: instance === undefined ? service : `${service} ${instance}`,
      maxReconnectAttempts: -1,
      // Otherwise the client captures two stack traces for each request.
      noAsyncTraces: true,
      // An operator may replace credentials while the process runs. Without this, the client gives up.
      ignoreAuthErrorAbort: true,
      ...credentials(options.auth),
    },
    onFailure: report.failed,
  });
  await requireVersion(connection);
  report.connected();
  const acceptedBytesMax = connection.info?.max_payload ?? 0;
  if (acceptedBytesMax < payloadBytesMax) {
    log.warn(
      { max_payload: acceptedBytesMax, needed: payloadBytesMax },
      'NATS rejects large messages: set max_payload in its configuration',
    );
  }
  return connection;
}

/** An older server ignores some settings of streams and consumers without an error. */
async function requireVersion(connection: NatsConnection): Promise<void> {
  const version = connection.info?.version ?? '';
  const [major = 0, minor = 0] = version.split('.').map(Number);
  if (major === NATS_VERSION_MIN[0] ? minor >= NATS_VERSION_MIN[1] : major > NATS_VERSION_MIN[0]) return;
  const server = connection.getServer();
  await connection.close();
  throw new Error(
    `The NATS server ${server} has version ${version}. WHOOSH needs ${NATS_VERSION_MIN.join('.')} or newer: update it, or set NATS_URL to another one.`,
  );
}

function credentials(auth: BusOptions['auth']): ConnectionOptions {
  return auth !== undefined && 'token' in auth ? { token: auth.token.reveal() } : loginOptions(auth);
}
