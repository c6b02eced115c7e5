import { type Socket } from 'node:net';
import { type Log } from '../telemetry/index.ts';
import { type ConnectionLimit, exceededLimit } from './domain/connection-limits.ts';
import { type EgressMetrics } from './metrics.ts';

const CHECK_INTERVAL_MS = 1_000;

interface Connection {
  readonly client: string;
  readonly target: string;
  readonly startedMs: number;
  lastByteMs: number;
  bytes: number;
}

/** The limit that ended a connection. */
export class LimitExceeded extends Error {
  override readonly name = 'LimitExceeded';
  readonly limit: ConnectionLimit;

  constructor(limit: ConnectionLimit) {
    super(`The connection has exceeded its limit: ${limit}`);
    this.limit = limit;
  }
}

/** All outgoing connections. It closes those that exceed a limit. */
export class OpenConnections implements Disposable {
  readonly #connections = new Map<Socket, Connection>();
  readonly #timer = setInterval(() => this.#check(), CHECK_INTERVAL_MS);
  readonly #metrics: EgressMetrics;
  readonly #log: Log;

  constructor({ metrics, log }: { readonly metrics: EgressMetrics; readonly log: Log }) {
    this.#metrics = metrics;
    this.#log = log;
  }

  /** Counts the connection until it is closed. `target` is for the log. */
  add(socket: Socket, { client, target }: Pick<Connection, 'client' | 'target'>): void {
    const nowMs = performance.now();
    this.#connections.set(socket, { client, target, startedMs: nowMs, lastByteMs: nowMs, bytes: 0 });
    this.#metrics.open.inc();
    socket.once('close', () => {
      this.#connections.delete(socket);
      this.#metrics.open.dec();
      this.#metrics.bytes.inc({ direction: 'received' }, socket.bytesRead);
      this.#metrics.bytes.inc({ direction: 'sent' }, socket.bytesWritten);
    });
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
    for (const socket of this.#connections.keys()) socket.destroy();
  }

  #check(): void {
    const nowMs = performance.now();
    for (const [socket, connection] of this.#connections) {
      const { bytesRead: receivedBytes, bytesWritten: sentBytes } = socket;
      if (receivedBytes + sentBytes !== connection.bytes) {
        connection.bytes = receivedBytes + sentBytes;
        connection.lastByteMs = nowMs;
      }
      const use = { ...connection, isConnected: !socket.connecting, receivedBytes, sentBytes };
      const limit = exceededLimit(use, nowMs);
      if (limit === undefined) continue;
      this.#metrics.countLimit(limit);
      const { client, target } = connection;
      this.#log.warn(
        { client, target, limit, received_bytes: receivedBytes, sent_bytes: sentBytes },
        'outgoing connection exceeded a limit',
      );
      socket.destroy(new LimitExceeded(limit));
    }
  }
}
