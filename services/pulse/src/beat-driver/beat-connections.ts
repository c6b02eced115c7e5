import { headers, type Msg, type NatsConnection } from '@nats-io/transport-node';
import { addSignature, type Signer } from '@whoosh/beat-signatures';
import { connectToNats, type NatsLogin, loginOptions } from '@whoosh/nats-connect';
import { RoundTrip } from './round-trip.ts';

/**
 * Measured: the client leaves a dead server within 50 ms and a frozen one within half a second. It never
 * gives up.
 */
const BEAT_PROFILE = {
  timeout: 150,
  pingInterval: 100,
  maxPingOut: 2,
  reconnectTimeWait: 20,
  reconnectJitter: 20,
  maxReconnectAttempts: -1,
  ignoreAuthErrorAbort: true,
} as const;

/** If the second connection does not receive a beat within this time, it publishes the beat again. */
const HEDGE_MS = 10;

const ENCODER = new TextEncoder();

export interface BeatConnectionsOptions {
  readonly servers: readonly string[];
  readonly auth: NatsLogin | undefined;
  readonly pingMs?: number | undefined;
  readonly name: string;
  readonly subject: string;
  /** Signs the frames. */
  readonly signer: Signer | undefined;
  readonly onReceived: (message: Msg) => void;
  readonly onHedged: () => void;
  readonly onReconnected: (server: string) => void;
  readonly onDisconnected: (server: string) => void;
}

export interface BeatConnection {
  readonly servers: readonly string[];
  connection: NatsConnection | undefined;
  roundTrip: RoundTrip | undefined;
  isConnected: boolean;
  /** Monotonic time at which it has connected last. */
  connectedAtMs: number;
  server: string;
}

interface Waiting {
  readonly messageId: string;
  readonly listener: BeatConnection;
  readonly timer: NodeJS.Timeout;
}

/**
 * The NATS connections for beats: one, or two to different servers. The first one publishes, the second one
 * subscribes. If the second one does not receive a beat, it publishes the same bytes and the connections swap
 * roles. Only receiving proves that a server works, because a frozen server still accepts data.
 */
export class BeatConnections {
  readonly #options: BeatConnectionsOptions;
  readonly #connections: readonly BeatConnection[];
  #first = 0;
  #waiting: Waiting | undefined;
  #closed = false;

  constructor(options: BeatConnectionsOptions) {
    this.#options = options;
    this.#connections = divide(options.servers).map((servers) => ({
      servers,
      connection: undefined,
      roundTrip: undefined,
      isConnected: false,
      connectedAtMs: 0,
      server: servers[0] ?? '',
    }));
    for (const wire of this.#connections) void this.#open(wire);
  }

  get isConnected(): boolean {
    return this.#connections.some((wire) => wire.isConnected);
  }

  /** Since when the oldest open connection receives beats, in monotonic time. Infinite without one. */
  get listeningSinceMs(): number {
    return Math.min(
      ...this.#connections.filter((wire) => wire.isConnected).map((wire) => wire.connectedAtMs),
    );
  }

  get states(): readonly { readonly server: string; readonly connected: boolean }[] {
    return this.#connections.map(({ server, isConnected }) => ({ server, connected: isConnected }));
  }

  /**
   * The estimated time of a beat from the leader to this node, if both are equally far from their servers; 0
   * if unknown.
   */
  get deliveryMs(): number {
    const trips = this.#connections.map((wire) => (wire.isConnected ? wire.roundTrip?.ms : undefined));
    const known = trips.filter((ms) => ms !== undefined);
    return known.length === 0 ? 0 : Math.min(...known);
  }

  /**
   * Publishes the beat on one connection, and checks on the other that it arrives. Returns false without a
   * connection.
   */
  publish(payload: string, hlc: string, messageId: string): boolean {
    const [speaker, listener] = this.#pair();
    if (speaker?.connection === undefined) return false;
    const head = headers();
    head.set('Nats-Msg-Id', messageId);
    head.set('Backbeat-Hlc', hlc);
    const bytes = ENCODER.encode(payload);
    addSignature(this.#options.signer, bytes, head);
    const say = ({ connection }: BeatConnection): void =>
      connection?.publish(this.#options.subject, bytes, { headers: head });
    say(speaker);
    clearTimeout(this.#waiting?.timer);
    this.#waiting = undefined;
    if (listener === undefined) return true;
    const timer = setTimeout(() => {
      this.#waiting = undefined;
      if (!listener.isConnected) return;
      say(listener);
      this.#first = this.#connections.indexOf(listener);
      this.#options.onHedged();
    }, HEDGE_MS);
    this.#waiting = { messageId, listener, timer };
    return true;
  }

  /** The publishing connection, and the one to another server that checks the arrival. */
  #pair(): readonly [BeatConnection | undefined, BeatConnection | undefined] {
    const first = this.#connections[this.#first];
    const others = this.#connections.filter((wire) => wire !== first && wire.isConnected);
    if (first?.isConnected === true) return [first, others[0]];
    const [speaker] = others;
    if (speaker !== undefined) this.#first = this.#connections.indexOf(speaker);
    return [speaker, undefined];
  }

  async #open(wire: BeatConnection): Promise<void> {
    const { auth, name, subject } = this.#options;
    const connection = await connectToNats({
      servers: wire.servers,
      how: {
        ...BEAT_PROFILE,
        pingInterval: this.#options.pingMs ?? BEAT_PROFILE.pingInterval,
        name,
        // Each connection uses only its own servers. Otherwise both could end up at the same one.
        ignoreClusterUpdates: this.#connections.length > 1,
        noRandomize: true,
        ...(auth && loginOptions(auth)),
      },
      // The bus of this process reports the reason.
      onFailure: () => undefined,
    });
    if (this.#closed) {
      await connection.close();
      return;
    }
    wire.connection = connection;
    wire.roundTrip = new RoundTrip(connection, this.#options.pingMs);
    connection.subscribe(subject, {
      callback: (failure, message) => {
        if (failure === null) this.#received(wire, message);
      },
    });
    this.#connected(wire, connection, true);
    for await (const status of connection.status()) {
      if (status.type === 'disconnect') this.#connected(wire, connection, false);
      else if (status.type === 'reconnect') this.#connected(wire, connection, true);
    }
    this.#connected(wire, connection, false);
  }

  #connected(wire: BeatConnection, connection: NatsConnection, isConnected: boolean): void {
    if (wire.isConnected === isConnected) return;
    wire.isConnected = isConnected;
    if (isConnected) {
      wire.server = connection.getServer();
      wire.connectedAtMs = performance.now();
    }
    if (this.#closed) return;
    if (isConnected) this.#options.onReconnected(wire.server);
    else this.#options.onDisconnected(wire.server);
  }

  #received(wire: BeatConnection, message: Msg): void {
    const waiting = this.#waiting;
    if (waiting?.listener === wire && message.headers?.get('Nats-Msg-Id') === waiting.messageId) {
      clearTimeout(waiting.timer);
      this.#waiting = undefined;
    }
    this.#options.onReceived(message);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#closed = true;
    clearTimeout(this.#waiting?.timer);
    await Promise.all(
      this.#connections.map(async ({ connection, roundTrip, isConnected }) => {
        roundTrip?.[Symbol.dispose]();
        if (isConnected) await connection?.flush().catch(() => undefined);
        await connection?.close();
      }),
    );
  }
}

/** Splits the servers between two connections. */
function divide(servers: readonly string[]): readonly (readonly string[])[] {
  if (servers.length < 2) return [servers];
  return [servers.filter((_, at) => at % 2 === 0), servers.filter((_, at) => at % 2 === 1)];
}
