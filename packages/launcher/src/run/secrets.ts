/**
 * The secrets of a dev run. They are generated once and stored in files that only their owner can read. Services get
 * the file names, so no secret is in an environment or a log.
 */
import { randomBytes } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { readValueFile } from '@whoosh/lifecycle/config';
import { readIfExists, writePrivateFile } from '@whoosh/servers/files';

const secretBytes = 32;
/** Gitea's tokens are forty hexadecimal digits. */
const giteaTokenBytes = 20;
/** People copy it from the terminal. */
const passwordBytes = 12;

const lengths = {
  jwt_secret: secretBytes,
  service_token: secretBytes,
  webhook_token: secretBytes,
  database_password: secretBytes,
  backbeat_admin_token: secretBytes,
  raft_secret: secretBytes,
  call_secret: secretBytes,
  metrics_token: secretBytes,
  secret_key: secretBytes,
  gitea_token: giteaTokenBytes,
  gitea_dev_token: giteaTokenBytes,
  gitea_password: passwordBytes,
} as const;

export type SecretName = keyof typeof lengths;

export interface DevSecret {
  readonly file: string;
  readonly value: string;
}

export type DevSecrets = Readonly<Record<SecretName, DevSecret>>;

export async function openSecrets(directory: string): Promise<DevSecrets> {
  await mkdir(directory, { recursive: true, mode: 0o700 });
  const names = Object.keys(lengths) as SecretName[];
  const entries = names.map(
    async (name) =>
      [name, await openSecret(join(directory, name), () => generatedSecret(lengths[name]))] as const,
  );
  return Object.fromEntries(await Promise.all(entries)) as DevSecrets;
}

/** Random bytes in hexadecimal. */
export function generatedSecret(bytes: number): string {
  return randomBytes(bytes).toString('hex');
}

/** Reads a secret, or generates it and writes the file. */
export async function openSecret(file: string, generate: () => string): Promise<DevSecret> {
  const saved = (await readIfExists(file)) ?? '';
  const value = (saved.trim() && readValueFile(file)) || generate();
  // PostgreSQL and Gitea read these files too, and they understand only plain UTF-8.
  if (saved.replace(/\n$/, '') !== value) await writePrivateFile(file, `${value}\n`);
  return { file, value };
}
