import { credsAuthenticator, type NatsConnection } from '@nats-io/nats-core';
import { connect } from '@nats-io/transport-node';
import { inboxPrefix } from '@whoosh/contracts';
import { type PostgresClient } from './postgres-client.ts';
import { type StoppedServices } from './stop-services.ts';

/** The parts of a WHOOSH that a backup reads and a restore replaces. Disposing closes connections and stops what was started for it. */
export interface Installation extends AsyncDisposable {
  readonly postgres: PostgresClient;
  /** Connected as the user `setup`. */
  readonly nats: NatsConnection;
  /** Encrypts the connection to Gitea in the database. */
  readonly secretKey: string | undefined;
  /** The data folder of `make run-dev`, which can have the state of the sample Gitea server. */
  readonly dataDirectory?: string;
  /** The folder with the secrets of containers. */
  readonly secrets?: string;
  /** The version that a stack runs. It can be older than this source code. */
  readonly version?: string;
  /** Only services in containers can be stopped. */
  readonly stopServices?: () => Promise<StoppedServices>;
}

const CONNECT_TIMEOUT_MS = 10_000;

export async function connectAsSetup(
  servers: string,
  login: Partial<Record<'user' | 'password' | 'credentials', string | undefined>> = {},
): Promise<NatsConnection> {
  try {
    return await connect({
      servers: servers.split(','),
      name: 'backup',
      inboxPrefix: inboxPrefix('setup'),
      timeout: CONNECT_TIMEOUT_MS,
      maxReconnectAttempts: 5,
      ignoreClusterUpdates: true,
      ...(login.user && { user: login.user }),
      ...(login.password && { pass: login.password }),
      ...(login.credentials && {
        authenticator: credsAuthenticator(Buffer.from(`${login.credentials.replaceAll('\r', '')}\n`)),
      }),
    });
  } catch (cause) {
    throw new Error('There is no connection to NATS. It needs the user `setup`', { cause });
  }
}
