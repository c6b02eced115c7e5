const SECOND_MS = 1_000;
const MINUTE_MS = 60 * SECOND_MS;

export const CONNECT_MS_MAX = 10 * SECOND_MS;
export const IDLE_MS_MAX = 5 * MINUTE_MS;
export const DURATION_MS_MAX = 60 * MINUTE_MS;
/** The largest packages of registries have about a gigabyte. */
export const RECEIVED_BYTES_MAX = 4 * 1024 ** 3;
/** Downloads send little. The limit slows down an agent that sends files to a host. */
export const SENT_BYTES_MAX = 100 * 1024 ** 2;
export const CONNECTIONS_PER_AGENT_MAX = 128;
export const CONNECTIONS_MAX = 2_048;
/** Behind a proxy, older package managers open a connection for each package at once. Those above the limits wait for their turn. */
export const WAITING_PER_AGENT_MAX = 4_096;
export const WAIT_MS_MAX = 2 * MINUTE_MS;

export type ConnectionLimit = 'connect' | 'idle' | 'duration' | 'received' | 'sent';

export interface ConnectionUse {
  readonly isConnected: boolean;
  readonly startedMs: number;
  readonly lastByteMs: number;
  readonly receivedBytes: number;
  readonly sentBytes: number;
}

/** The limit that a connection has exceeded, or undefined. */
export function exceededLimit(use: ConnectionUse, nowMs: number): ConnectionLimit | undefined {
  if (!use.isConnected) return nowMs - use.startedMs > CONNECT_MS_MAX ? 'connect' : undefined;
  if (nowMs - use.startedMs > DURATION_MS_MAX) return 'duration';
  if (nowMs - use.lastByteMs > IDLE_MS_MAX) return 'idle';
  if (use.receivedBytes > RECEIVED_BYTES_MAX) return 'received';
  return use.sentBytes > SENT_BYTES_MAX ? 'sent' : undefined;
}
