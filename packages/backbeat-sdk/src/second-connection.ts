import { setTimeout as wait } from 'node:timers/promises';
import { type NatsConnection } from '@nats-io/nats-core';
import { connect as connectNats, type NodeConnectionOptions } from '@nats-io/transport-node';
import { backbeat } from '@whoosh/contracts';
import { type BeatLink } from './beat-link.ts';

/** The first connection is stalled when only the second one received this many frames in a row. */
const STALLED_AFTER_FRAMES = 3;
const DIAL_TIMEOUT_MS = 2_000;
const AGAIN_MS = 250;
const APART_POLL_MS = 100;

export interface SecondConnectionOptions {
  readonly link: BeatLink;
  readonly servers: readonly string[];
  readonly options: NodeConnectionOptions;
  /** Called when the first connection is stalled. It should move to another server. */
  readonly onStalled: () => void;
}

/**
 * A second NATS connection, to another server than the link's own. It receives the same frames, so no beat is
 * lost when one server fails. When its server fails, or the first connection moves to the same server, it
 * connects to another one.
 */
export class SecondConnection implements AsyncDisposable {
  readonly #options: SecondConnectionOptions;
  readonly #ending = new AbortController();
  readonly #ended: Promise<void>;
  readonly #tried = Promise.withResolvers<void>();
  #connection: NatsConnection | undefined;

  private constructor(options: SecondConnectionOptions) {
    this.#options = options;
    this.#ended = this.#listen();
  }

  /** Resolves when it receives frames, or when no other server is available. */
  static async open(options: SecondConnectionOptions): Promise<SecondConnection> {
    const second = new SecondConnection(options);
    await second.#tried.promise;
    return second;
  }

  get isListening(): boolean {
    return this.#connection !== undefined;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#ending.abort();
    await this.#connection?.close();
    await this.#ended;
  }

  async #listen(): Promise<void> {
    const { signal } = this.#ending;
    while (!signal.aborted) {
      for (const server of this.#options.servers) {
        if (signal.aborted) return;
        await this.#listenAt(server);
      }
      this.#tried.resolve();
      await wait(AGAIN_MS, undefined, { signal }).catch(() => undefined);
    }
  }

  /**
   * Receives frames from this server until it is lost or the first connection receives them there too. The
   * first one names its new server already during the login, when it has no subscription yet.
   */
  async #listenAt(server: string): Promise<void> {
    const { link, options } = this.#options;
    const connection = await connectNats({
      ...options,
      servers: [server],
      ignoreClusterUpdates: true,
      waitOnFirstConnect: false,
      reconnect: false,
      timeout: DIAL_TIMEOUT_MS,
    }).catch(() => undefined);
    if (connection === undefined) return;
    try {
      if (this.#ending.signal.aborted || isSameServer(connection, link.connection)) return;
      connection.subscribe(backbeat.beats.subject.at({ cluster: link.clusterId }), {
        callback: (failure, message) => {
          if (failure === null) this.#receive(message);
        },
      });
      await connection.flush();
      this.#connection = connection;
      this.#tried.resolve();
      while (!connection.isClosed() && !(link.isReceiving && isSameServer(connection, link.connection))) {
        await wait(APART_POLL_MS, undefined, { signal: this.#ending.signal });
      }
    } catch {
      // The connection was lost or is no longer needed. The caller decides how to continue.
    } finally {
      this.#connection = undefined;
      await connection.close();
    }
  }

  #receive(message: Parameters<BeatLink['receiveCopy']>[0]): void {
    const { link, onStalled } = this.#options;
    link.receiveCopy(message);
    if (
      link.framesOnlyElsewhere > 0 &&
      link.framesOnlyElsewhere % STALLED_AFTER_FRAMES === 0 &&
      link.isConnected
    )
      onStalled();
  }
}

function isSameServer(left: NatsConnection, right: NatsConnection): boolean {
  return left.info?.server_id === right.info?.server_id;
}
