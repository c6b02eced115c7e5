import { type NatsConnection } from '@nats-io/nats-core';
import { type NodeConnectionOptions } from '@nats-io/transport-node';
import { CallError } from '@whoosh/contracts';
import { connectToNats, NATS_CHECK, type ReadinessChecks } from '@whoosh/nats-connect';
import { Agent } from './agent.ts';
import { BeatLink, type LinkOptions } from './beat-link.ts';
import { BrokerWatch, PROCESS_WARNINGS } from './broker-watch.ts';
import { Fleet } from './fleet.ts';
import { type LinkIdentity, SharedLinks, type Opened, type Opening } from './shared-links.ts';
import { BeatListener } from './listener.ts';
import { SecondConnection } from './second-connection.ts';
import { type Signer } from '@whoosh/beat-signatures';

/** Addresses of NATS servers, separated by commas. With more than one, frames arrive over two servers. */
export interface ServerAddresses {
  readonly natsUrl: string;
  readonly natsOptions?: NodeConnectionOptions;
}

interface SecondSource {
  readonly secondConnection?: ServerAddresses;
  /** @deprecated Use `secondConnection`. */
  readonly secondEar?: ServerAddresses;
}

/** An existing connection, or the address for a new one that the process shares. */
export type LinkSource =
  | ({ readonly connection: NatsConnection } & SecondSource)
  /** Any object with a connection, such as a `Bus`. */
  | ({ readonly bus: { readonly connection: NatsConnection } } & SecondSource)
  | ServerAddresses;

export type LinkSettings = Omit<LinkOptions, 'connection' | 'clusterId'> & {
  readonly clusterId: string;
  /** Gets a check named `nats`, which returns the problem of the connection from the first attempt on. */
  readonly readiness?: ReadinessChecks | undefined;
};
/** Agents of one process can have different keys and still share a link. */
export type ConnectOptions = ListenOptions & {
  readonly agentId: string;
  /** Signs the claims of this agent. */
  readonly signer?: Signer | undefined;
};
export type ListenOptions = LinkSource & LinkSettings;
export type FleetOptions = ListenOptions & {
  /**
   * Signs the claims of all agents of the fleet. The key's owner is the common prefix of their ids and `*`.
   */
  readonly signer?: Signer | undefined;
};

/**
 * Agents can wait longer for a slow server than services. The random delay keeps 10,000 agents from
 * connecting again at the same time.
 */
const AGENT_PROFILE: NodeConnectionOptions = {
  maxReconnectAttempts: -1,
  ignoreAuthErrorAbort: true,
  timeout: 5_000,
  pingInterval: 10_000,
  maxPingOut: 2,
  reconnectDelayHandler: () => 100 + Math.random() * 1_900,
};

/** The links of this process: those with a connection of their own, and those by existing connection. */
const ownLinks = new SharedLinks();
const linksOf = new WeakMap<NatsConnection, SharedLinks>();

/**
 * Connects an agent. Resolves when it receives frames and can send claims. While NATS is unavailable, `log`
 * and `readiness` report the reason; without a log, a process warning does. Rejects at once for an invalid address.
 * Without `log` and `readiness`, it also rejects at once when NATS refuses the login.
 */
export async function connect(options: ConnectOptions): Promise<Agent> {
  const { link, release } = await acquire(options);
  try {
    return new Agent(link, options, release);
  } catch (cause) {
    // An invalid agent id must not keep the link open.
    await release();
    throw cause;
  }
}

/** Follows the beat without being an agent, as services do. */
export async function listenToBeats(options: ListenOptions): Promise<BeatListener> {
  const { link, release } = await acquire(options);
  return new BeatListener(link, release);
}

/** Connects many agents of one process over one connection. Their claims are stored in atomic batches. */
export async function startFleetLink(options: FleetOptions): Promise<Fleet> {
  const { link, release } = await acquire(options);
  return new Fleet(link, options, release);
}

function acquire(options: ListenOptions): ReturnType<SharedLinks['acquire']> {
  return sharedLinksFor(options).acquire(
    identityOf(options),
    () => open(options),
    (broker) => options.readiness?.check(NATS_CHECK, broker),
  );
}

function sharedLinksFor(options: ListenOptions): SharedLinks {
  if ('natsUrl' in options) return ownLinks;
  const connection = connectionOf(options);
  const shared = linksOf.get(connection) ?? new SharedLinks();
  linksOf.set(connection, shared);
  return shared;
}

function identityOf(options: ListenOptions): LinkIdentity {
  const { clusterId, signatures, barLength, node, clock } = options;
  const { natsUrl, natsOptions }: Partial<ServerAddresses> =
    'natsUrl' in options ? options : (secondAddresses(options) ?? {});
  return { clusterId, servers: [natsUrl, natsOptions], signatures, barLength, node, clock };
}

function open(options: ListenOptions): Opening {
  const watch = new BrokerWatch({
    servers: 'natsUrl' in options ? addressesOf(options) : [],
    log: options.log ?? (options.readiness === undefined ? PROCESS_WARNINGS : undefined),
  });
  return { opened: openLink(options, watch), broker: watch.verdict };
}

async function openLink(options: ListenOptions, watch: BrokerWatch): Promise<Opened> {
  const resources = new AsyncDisposableStack();
  try {
    const isOwn = 'natsUrl' in options;
    const connection = isOwn ? await dialAgents(options, watch) : connectionOf(options);
    watch.reached();
    if (isOwn) resources.defer(() => connection.close());
    const link = await BeatLink.open({ ...options, connection });
    watch.subscribed(link);
    resources.defer(() => link.close());
    if (isOwn) resources.use(watch.expectFirstBeat(link));
    const second = isOwn ? options : secondAddresses(options);
    const servers = second === undefined ? [] : addressesOf(second);
    if (second !== undefined && servers.length > 1) {
      resources.use(
        await SecondConnection.open({
          link,
          servers,
          options: { ...AGENT_PROFILE, ...second.natsOptions },
          // The owner of an existing connection decides when it reconnects.
          onStalled: () => {
            if (isOwn) void connection.reconnect().catch(() => undefined);
          },
        }),
      );
    }
    return { link, close: () => resources.disposeAsync() };
  } catch (cause) {
    await resources.disposeAsync();
    throw cause;
  }
}

function secondAddresses(source: SecondSource): ServerAddresses | undefined {
  // The deprecated name counts only without the present one.
  return source.secondConnection ?? source.secondEar;
}

function dialAgents(source: ServerAddresses & LinkSettings, watch: BrokerWatch): Promise<NatsConnection> {
  const isWatched = source.log !== undefined || source.readiness !== undefined;
  return connectToNats({
    servers: addressesOf(source),
    how: { ...AGENT_PROFILE, ...source.natsOptions },
    rejectsRefusedLogin: !isWatched && source.natsOptions?.waitOnFirstConnect !== true,
    onFailure: watch.failed,
  });
}

function addressesOf({ natsUrl }: ServerAddresses): string[] {
  const servers = natsUrl
    .split(',')
    .map((server) => server.trim())
    .filter((server) => server !== '');
  // Without a server, the client would connect to this machine.
  if (servers.length === 0) throw new CallError('invalid_argument', 'natsUrl names no server');
  return servers;
}

function connectionOf(source: Exclude<LinkSource, { natsUrl: string }>): NatsConnection {
  return 'bus' in source ? source.bus.connection : source.connection;
}
