import { randomUUID } from 'node:crypto';
import { setTimeout as wait } from 'node:timers/promises';
import { jetstream, type JetStreamClient, type JetStreamManager, jetstreamManager } from '@nats-io/jetstream';
import { type NatsConnection, type Subscription } from '@nats-io/transport-node';
import { type CallContract, type StreamName, wakeSubject } from '@whoosh/contracts';
import { NATS_CHECK } from '@whoosh/nats-connect';
import { assert } from '@whoosh/stdx';
import { CallServer, type CallHandler } from './call-server.ts';
import { claimStreams } from './claim-streams.ts';
import { type CallOptions, makeCall } from './caller.ts';
import { type BusOptions, openConnection, serverList } from './connect.ts';
import { type NewDeadLetter, storeDeadLetter } from './dead-letters.ts';
import {
  discover,
  type DiscoveryOptions,
  type HealthReport,
  serveDiscovery,
  type ServiceStats,
} from './discovery.ts';
import { BusMetrics } from './metrics.ts';
import { headersOf } from './nats-headers.ts';
import { isServiceUser } from './permission-violation.ts';
import { publishToStream, type PublishResult, type PublishOptions } from './publish-to-stream.ts';
import { serveReplicaMetrics } from './replica-metrics.ts';
import { ReplicaUpdater } from './replica-updater.ts';
import { SetupWait } from './setup-wait.ts';
import { SharedWakeUps } from './shared-wake-ups.ts';
import { type Ensurer, ensureStreams, resizeStreams } from './streams.ts';

/** No handler may take longer. Then the connection closes anyway. */
const DRAIN_TIMEOUT_MS = 5_000;
const FLUSH_RETRY_MS = 50;

/** Opens a connection to NATS. Waits for the first connection, and reconnects without limit after a loss. */
export async function connectBus(options: BusOptions): Promise<Bus> {
  const connection = await openConnection(options);
  // The server names the account of a user after its first PONG, so only the second one shows that the name has arrived.
  if (options.auth !== undefined) await connection.flush().catch(() => undefined);
  // No check, because some processes use core NATS without JetStream.
  const jsm = await jetstreamManager(connection, { checkAPI: false });
  const bus = new Bus(connection, jsm, options);
  options.readiness?.check(NATS_CHECK, () => bus.isConnected() || 'connection lost, reconnecting');
  return bus;
}

export class Bus implements AsyncDisposable {
  /** For the packages of BACKBEAT, which also use other features of NATS. */
  readonly connection: NatsConnection;
  readonly js: JetStreamClient;
  readonly jsm: JetStreamManager;
  readonly service: string;
  readonly #options: BusOptions;
  readonly #metrics: BusMetrics;
  readonly #callServer: CallServer;
  readonly #discovery: Subscription[] = [];
  readonly #closing = new AbortController();
  readonly #ensurer: Ensurer;
  readonly #replicaUpdater: ReplicaUpdater;
  readonly #streams = new Set<StreamName>();
  #isRestoring = false;
  #connected = true;

  constructor(connection: NatsConnection, jsm: JetStreamManager, options: BusOptions) {
    const { service, log, registry, storageMib } = options;
    this.connection = connection;
    this.js = jetstream(connection);
    this.jsm = jsm;
    this.service = service;
    this.#options = options;
    this.#metrics = BusMetrics.of(registry);
    const serversConfigured = serverList(options.servers).length;
    const user = options.auth !== undefined && 'user' in options.auth ? options.auth.user : undefined;
    // The answer is kept, because a reconnect or a change of the cluster replaces the server's information by one without the account.
    let isReadOnly = isServiceUser(connection, user);
    this.#ensurer = {
      connection,
      jsm,
      log,
      serversConfigured,
      storageMib,
      isReadOnly: () => (isReadOnly ||= isServiceUser(connection, user)),
      setup: new SetupWait(log, this.#closing.signal),
      signal: this.#closing.signal,
    };
    this.#replicaUpdater = new ReplicaUpdater(this.#ensurer);
    this.#callServer = new CallServer({
      connection,
      service,
      log,
      metrics: this.#metrics,
      callSecrets: options.callSecrets,
    });
    this.#metrics.connected.inc();
    void this.#watch();
  }

  /** Whether the connection is open, as far as its pings show. */
  isConnected(): boolean {
    return this.#connected && !this.connection.isClosed() && !this.connection.isDraining();
  }

  /** Whether the server has WHOOSH's own users, and this process has logged in as a service. */
  get isServiceUser(): boolean {
    return this.#ensurer.isReadOnly();
  }

  /** Makes a call and waits for the reply. Every failure is a CallError. */
  async call<Request, Reply>(
    contract: CallContract<Request, Reply>,
    request: NoInfer<Request>,
    options: CallOptions = {},
  ): Promise<Reply> {
    return await this.callAt(fixedSubject(contract), contract, request, options);
  }

  /** The same for a call with a token in its subject: `contract.subject.at({ cluster })`. */
  async callAt<Request, Reply>(
    subject: string,
    contract: CallContract<Request, Reply>,
    request: NoInfer<Request>,
    options: CallOptions = {},
  ): Promise<Reply> {
    const { connection } = this;
    const { identity, callSecrets } = this.#options;
    return await makeCall(
      { connection, metrics: this.#metrics, identity, callSecrets },
      subject,
      contract,
      request,
      options,
    );
  }

  /** Serves a call until the bus closes. The server knows the subscription after `flush()`. */
  serve<Request, Reply>(
    contract: CallContract<Request, Reply>,
    handler: CallHandler<NoInfer<Request>, NoInfer<Reply>>,
  ): void {
    this.serveAt(fixedSubject(contract), contract, handler);
  }

  /** The same for a call with a token in its subject: `contract.subject.at({ cluster })`. */
  serveAt<Request, Reply>(
    subject: string,
    contract: CallContract<Request, Reply>,
    handler: CallHandler<NoInfer<Request>, NoInfer<Reply>>,
  ): void {
    this.#callServer.serve(subject, contract, handler);
  }

  /** Publishes a message that may get lost. The client drops it while it is disconnected. */
  publish(subject: string, body: unknown, headers: Readonly<Record<string, string>> = {}): void {
    const payload = body instanceof Uint8Array ? body : JSON.stringify(body);
    this.connection.publish(subject, payload, { headers: headersOf(headers) });
  }

  /** Calls `onWake` when another replica of this service wakes the loop with this name, and after a lost connection. */
  shareWakeUps(loop: string, onWake: () => void): SharedWakeUps {
    return new SharedWakeUps(this.connection, wakeSubject(this.service, loop), onWake);
  }

  /** Publishes a message and waits until a stream has stored it. Throws PublishRejected or the CallError `unavailable`. */
  async publishToStream(
    subject: string,
    body: unknown,
    options: PublishOptions = {},
  ): Promise<PublishResult> {
    return await publishToStream({ js: this.js, metrics: this.#metrics }, subject, body, options);
  }

  /**
   * Gives a message up: stores it as a dead letter and counts it. An operator can replay or delete it. Also counts a duplicate: the process
   * that stored the message first may have ended before it counted.
   */
  async storeDeadLetter(letter: NewDeadLetter): Promise<void> {
    await storeDeadLetter(this, letter);
    this.#metrics.deadLetters.inc();
  }

  /**
   * Creates the streams or updates their settings. Waits for JetStream. Several processes may call it at once. When the cluster has too
   * few servers, the replicas are added later.
   */
  async ensureStreams(names: readonly StreamName[]): Promise<void> {
    await ensureStreams(this.#ensurer, names);
    this.#replicaUpdater.add(names);
    for (const name of names) this.#streams.add(name);
  }

  /** Changes the limits of the existing streams to fit `storageMib`. No stream loses a message. */
  async resizeStreams(): Promise<void> {
    await resizeStreams(this.#ensurer);
  }

  /** Resolves when the streams of {@link ensureStreams} have enough replicas. */
  async replicasAdded(): Promise<void> {
    await this.#replicaUpdater.done();
  }

  /** Throws when the streams belong to another installation. Call it before reading or publishing events. */
  async claimStreams(installationId: string): Promise<void> {
    await this.ensureStreams(['WHOOSH_EVENTS']);
    await claimStreams(this.#ensurer, installationId);
  }

  /** Reports this process with its health on `$SRV` (NATS ADR-32), and offers its metrics there. */
  serveDiscovery(options: DiscoveryOptions): void {
    const { connection, service } = this;
    const { instance = randomUUID(), log, registry } = this.#options;
    const identity = { connection, service, log, instance };
    const health = async () => this.#withMissingStreams(await options.health());
    this.#discovery.push(
      ...serveDiscovery(identity, this.#callServer.endpoints, { ...options, health }),
      ...serveReplicaMetrics(connection, {
        service,
        replica: instance,
        registry,
        relay: options.metricsRelay,
        log,
      }),
    );
  }

  #withMissingStreams(report: HealthReport): HealthReport {
    const { missing } = this.#ensurer.setup;
    if (missing.size === 0) return report;
    const streams =
      `NATS has lost ${[...missing].join(', ')}, and work waits. Run the job setup: ` +
      'stop and start WHOOSH, or for a stack run `docker service update --force STACK_setup`.';
    return { ...report, status: 'degraded', dependencies: { ...report.dependencies, streams } };
  }

  /** A server can come back without its store. */
  async #restoreStreams(): Promise<void> {
    if (this.#isRestoring) return;
    this.#isRestoring = true;
    try {
      await ensureStreams(this.#ensurer, [...this.#streams]);
    } catch (err) {
      if (!this.#closing.signal.aborted) this.#options.log.error({ err }, 'streams not created again');
    } finally {
      this.#isRestoring = false;
    }
  }

  /** All processes that answer within this time, with their health. */
  async discover(timeoutMs: number): Promise<ServiceStats[]> {
    return await discover(this.connection, timeoutMs);
  }

  /** Resolves when the server knows all subscriptions. Before that, calls to this process fail. */
  async flush(): Promise<void> {
    for (;;) {
      try {
        await this.connection.flush();
        return;
      } catch (cause) {
        // After a lost connection, the client subscribes again by itself.
        if (this.connection.isClosed()) throw cause;
        await wait(FLUSH_RETRY_MS);
      }
    }
  }

  /** Accepts no new work, finishes the current work, then closes. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#closing.abort();
    for (const subscription of this.#discovery) subscription.unsubscribe();
    // Draining needs the server. Without a connection it would delay the end of the process.
    if (this.isConnected()) {
      await within(DRAIN_TIMEOUT_MS, this.#callServer.stop());
      await within(DRAIN_TIMEOUT_MS, this.connection.drain());
    }
    await this.connection.close();
  }

  async #watch(): Promise<void> {
    const { log } = this.#options;
    for await (const status of this.connection.status()) {
      if (status.type === 'disconnect' && this.#connected) {
        this.#connected = false;
        this.#metrics.connected.dec();
        log.warn({ server: status.server }, 'connection to NATS lost, reconnecting');
      } else if (status.type === 'reconnect' && !this.#connected) {
        this.#connected = true;
        this.#metrics.connected.inc();
        this.#metrics.reconnects.inc();
        log.info({ server: status.server }, 'connected to NATS again');
        this.#ensurer.setup.reconnected();
        void this.#restoreStreams();
        this.#replicaUpdater.serversChanged();
      } else if (status.type === 'update') {
        this.#replicaUpdater.serversChanged();
      } else if (status.type === 'error') {
        log.error({ err: status.error }, 'NATS reported an error');
      }
    }
    if (this.#connected) this.#metrics.connected.dec();
    this.#connected = false;
  }
}

function fixedSubject(contract: CallContract): string {
  const { pattern, wildcard } = contract.subject;
  assert(pattern === wildcard, `${contract.name} has a token in its subject: use callAt or serveAt`);
  return pattern;
}

async function within(timeoutMs: number, work: Promise<void>): Promise<void> {
  const { promise: late, resolve } = Promise.withResolvers<void>();
  const timer = setTimeout(resolve, timeoutMs);
  await Promise.race([work.catch(() => undefined), late]);
  clearTimeout(timer);
}
