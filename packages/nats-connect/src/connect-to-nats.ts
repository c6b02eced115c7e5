import { setTimeout as wait } from 'node:timers/promises';
import { AuthorizationError, errors, type NatsConnection } from '@nats-io/nats-core';
import { connect, type NodeConnectionOptions } from '@nats-io/transport-node';
import { inboxPrefix } from '@whoosh/contracts';
import { serverName } from './server-name.ts';

export interface ConnectToNatsOptions {
  readonly servers: readonly string[];
  /** The options of the client. `waitOnFirstConnect: false` rejects after the first failure. */
  readonly how: NodeConnectionOptions;
  /** Rejects when a server refuses the login. Otherwise that is retried: the server may get the user, or its auth callout may return. */
  readonly rejectsRefusedLogin?: boolean;
  /** Called after each round in which no server accepted the connection, with the reason of each server. */
  readonly onFailure: (reasons: string) => void;
}

const RETRY_MS = 200;
const TIMEOUT_MAX_MS = 5_000;
const TIMEOUT_DEFAULT_MS = 2_000;
/** A connection needs up to three round trips: TCP, the server's greeting, and the answer to ours. */
const ROUND_TRIPS_PER_TIMEOUT = 4;

/**
 * Opens a connection, and retries until a server accepts it. The client can wait by itself, but does not report the reason. Rejects at
 * once for errors that a retry cannot fix, such as an invalid address.
 */
export async function connectToNats({
  servers,
  how,
  rejectsRefusedLogin = false,
  onFailure,
}: ConnectToNatsOptions): Promise<NatsConnection> {
  const { timeout = TIMEOUT_DEFAULT_MS, user } = how;
  // The permissions of a user do not cover the replies of other users.
  const replies = user === undefined ? {} : { inboxPrefix: inboxPrefix(user) };
  let scale = 1;
  for (;;) {
    const options = { ...replies, ...scaled(how, scale), waitOnFirstConnect: false };
    try {
      const connection = await connect({ ...options, servers: [...servers] });
      const needed = scale === 1 ? 1 : Math.min(scale, await scaleFor(connection, timeout));
      if (needed === scale) return connection;
      // The server was slow for a moment only. Short timeouts detect its failure sooner.
      await connection.close();
      scale = needed;
      continue;
    } catch (cause) {
      const isHasty = how.waitOnFirstConnect === false;
      if (cause instanceof AuthorizationError && (isHasty || rejectsRefusedLogin))
        throw new AuthorizationError(await reasonsOf(servers, options, cause), { cause });
      if (isHasty || isPermanent(cause)) throw cause;
      onFailure(await reasonsOf(servers, options, cause));
      if (cause instanceof errors.TimeoutError)
        scale = Math.min(scale * 2, Math.max(1, TIMEOUT_MAX_MS / timeout));
    }
    await wait(how.reconnectDelayHandler?.() ?? RETRY_MS);
  }
}

/** Longer timeouts for a distant server. Pings follow, or the client would take a slow answer for a lost connection. */
function scaled(how: NodeConnectionOptions, scale: number): NodeConnectionOptions {
  if (scale === 1) return how;
  const { timeout = TIMEOUT_DEFAULT_MS, pingInterval } = how;
  return {
    ...how,
    timeout: timeout * scale,
    ...(pingInterval !== undefined && { pingInterval: pingInterval * scale }),
  };
}

async function scaleFor(connection: NatsConnection, timeoutMs: number): Promise<number> {
  return Math.max(1, ((await connection.rtt()) * ROUND_TRIPS_PER_TIMEOUT) / timeoutMs);
}

function isPermanent(cause: unknown): boolean {
  return cause instanceof TypeError || cause instanceof errors.InvalidArgumentError;
}

/** The client reports the reason of one server only. So each of several servers is asked again for its own. */
async function reasonsOf(
  servers: readonly string[],
  how: NodeConnectionOptions,
  cause: unknown,
): Promise<string> {
  if (servers.length === 1) return `${serverName(servers[0] ?? '')}: ${reasonOf(cause, how)}`;
  const reasons = await Promise.all(
    servers.map(async (server) => `${serverName(server)}: ${await reasonOfServer(server, how)}`),
  );
  return reasons.join('; ');
}

async function reasonOfServer(server: string, how: NodeConnectionOptions): Promise<string> {
  try {
    const connection = await connect({ ...how, servers: [server], reconnect: false });
    await connection.close();
    return 'answers now';
  } catch (cause) {
    return reasonOf(cause, how);
  }
}

function reasonOf(cause: unknown, how: NodeConnectionOptions): string {
  const reason = (cause instanceof Error ? cause.message : String(cause)).toLowerCase();
  return cause instanceof AuthorizationError ? `${reason} (${loginAdvice(how)})` : reason;
}

/** WHOOSH's own programs log in with an authenticator, from their settings. Programs with the SDK usually pass a user. */
function loginAdvice({ authenticator, user, token }: NodeConnectionOptions): string {
  if (authenticator !== undefined) return 'check NATS_USER and NATS_PASSWORD, or NATS_CREDENTIALS_FILE';
  if (user !== undefined)
    return `the server refuses the login of the user "${user}": check its name and password`;
  if (token !== undefined) return 'the server refuses the login with this token';
  return 'the server needs a login: pass user and pass in natsOptions';
}
