/** The users of the embedded nats-server. It has the same permissions as a server with `deploy/nats-server.conf`. */
import { join } from 'node:path';
import { nkeys } from '@nats-io/nats-core';
import { ISSUER_VARIABLE, natsUserConfig, natsUsers, passwordVariable, SUBSCRIBERS } from '@whoosh/contracts';
import { type DevSecret, generatedSecret, openSecret } from './secrets.ts';

const permissions = { hasSimulatedAgents: true, hasSubscriber: true } as const;
const passwordBytes = 32;

export interface NatsCredentials {
  /** By the name of the user. */
  readonly passwords: Readonly<Record<string, DevSecret>>;
  /** With this key, the orchestrator signs the permissions of agents. */
  readonly agentSeed: DevSecret;
}

export async function openNatsCredentials(directory: string): Promise<NatsCredentials> {
  const passwords: Record<string, DevSecret> = {};
  for (const name of [...natsUsers(permissions).map((user) => user.name), SUBSCRIBERS.user]) {
    passwords[name] = await openSecret(join(directory, `nats_${name}`), () => generatedSecret(passwordBytes));
  }
  const agentSeed = await openSecret(join(directory, 'nats_agent_seed'), () =>
    Buffer.from(nkeys.createAccount().getSeed()).toString(),
  );
  return { passwords, agentSeed };
}

/** The configuration of nats-server, and the variables that it reads. */
export function natsServerUsers({ passwords, agentSeed }: NatsCredentials): {
  readonly config: string;
  readonly env: Readonly<Record<string, string>>;
} {
  const issuer = nkeys.fromSeed(Buffer.from(agentSeed.value)).getPublicKey();
  // In quotes, because nats-server would read a password of digits as a number.
  const variables = Object.entries(passwords).map(([name, { value }]) => [
    passwordVariable(name),
    `"${value}"`,
  ]);
  return {
    config: natsUserConfig(permissions),
    env: { ...Object.fromEntries(variables), [ISSUER_VARIABLE]: issuer },
  };
}

/** The variables with which a process connects as this user. None without credentials: then the user's environment has them. */
export function natsVariables(
  credentials: NatsCredentials | undefined,
  user: string,
): Record<string, string> {
  const password = credentials?.passwords[user];
  if (password === undefined) return {};
  // An empty variable counts as not set, so it replaces a password in the environment.
  return { NATS_USER: user, NATS_PASSWORD: '', NATS_PASSWORD_FILE: password.file };
}
