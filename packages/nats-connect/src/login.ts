import { type Authenticator, credsAuthenticator, usernamePasswordAuthenticator } from '@nats-io/nats-core';
import { type NodeConnectionOptions } from '@nats-io/transport-node';
import { inboxPrefix } from '@whoosh/contracts';

/** A text, or a `Secret` of `@whoosh/lifecycle/config`. */
type SecretText = string | { reveal(): string };

/** A server gets both the password and the credentials if there are both. An auth callout behind credentials needs that. */
export interface NatsLogin {
  readonly user?: string | undefined;
  readonly password?: SecretText | undefined;
  /** While the password changes, the server accepts one of both. */
  readonly previousPassword?: SecretText | undefined;
  /** The content of a credentials file: the JWT and the seed of a user. */
  readonly credentials?: SecretText | undefined;
}

/** A login with a password alone. */
export interface Login {
  readonly user: string;
  readonly password: string;
  readonly previousPassword?: string | undefined;
}

/** The options of the client for a login. Each attempt to connect takes the other password, if there are two. */
export function loginOptions(login: NatsLogin = {}): NodeConnectionOptions {
  const { user, password = '', previousPassword = password, credentials } = login;
  const authenticators: Authenticator[] = [];
  if (credentials !== undefined) {
    // The client finds the seed only if each line, also the last one, ends with a line feed alone.
    authenticators.push(credsAuthenticator(Buffer.from(`${reveal(credentials).replaceAll('\r', '')}\n`)));
  }
  if (user === undefined) return { authenticator: authenticators };
  let attempts = 0;
  const next = () => reveal(attempts++ % 2 === 0 ? password : previousPassword);
  return {
    authenticator: [...authenticators, usernamePasswordAuthenticator(user, next)],
    // Its permissions do not cover the replies of other users.
    inboxPrefix: inboxPrefix(user),
  };
}

function reveal(secret: SecretText): string {
  return typeof secret === 'string' ? secret : secret.reveal();
}
