/** Reads the secrets in the user's environment. The services use them, so the dev run must use the same ones. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { writePrivateFile } from '@whoosh/servers/files';
import { type PrintLine } from '@whoosh/servers/messages';
import { decodeValue } from '@whoosh/stdx';
import { type DevSettings, type Env } from './dev-settings.ts';
import { type DevSecrets } from './secrets.ts';

/** The value of a variable, or the trimmed content of the file that its `_FILE` form names. */
export async function givenValue(env: Env, name: string): Promise<string | undefined> {
  const value = env[name];
  if (value !== undefined && value !== '') return value;
  const file = env[`${name}_FILE`];
  return file === undefined || file === '' ? undefined : decodeValue(await readFile(file));
}

/** Replaces generated secrets by the user's secrets. Otherwise the gateway would reject tokens of this run. */
export async function withGivenSecrets(
  secrets: DevSecrets,
  env: Env,
  directory: string,
): Promise<DevSecrets> {
  const jwtSecret = await givenValue(env, 'WHOOSH_AUTH_JWT_SECRET');
  const giteaToken = await givenValue(env, 'WHOOSH_GITEA_TOKEN');
  const serviceTokens = await givenValue(env, 'WHOOSH_AUTH_SERVICE_TOKENS');
  // Several are divided by commas or line ends; the fleet needs one.
  const serviceToken = serviceTokens
    ?.split(/[,\n]/)
    .map((token) => token.trim())
    .find((token) => token !== '');
  const all = { ...secrets };
  if (jwtSecret !== undefined) all.jwt_secret = { ...all.jwt_secret, value: jwtSecret };
  const scrapeToken = await givenValue(env, 'WHOOSH_SCRAPE_TOKEN');
  if (scrapeToken !== undefined) all.metrics_token = { ...all.metrics_token, value: scrapeToken };
  if (giteaToken !== undefined) all.gitea_token = { ...all.gitea_token, value: giteaToken };
  if (serviceToken !== undefined) {
    const file = join(directory, 'given_service_token');
    await writePrivateFile(file, `${serviceToken}\n`);
    all.service_token = { file, value: serviceToken };
  }
  return all;
}

/** The sample server adopts the user's token, but Gitea accepts only tokens of its own form. */
export async function sampleEnvironment({ env, hasSample }: DevSettings, print: PrintLine): Promise<Env> {
  const token = hasSample ? await givenValue(env, 'WHOOSH_GITEA_TOKEN') : undefined;
  if (token === undefined || /^[0-9a-f]{40}$/.test(token)) return env;
  print('  ! WHOOSH_GITEA_TOKEN does not have 40 hexadecimal digits, so the sample uses a generated token');
  return { ...env, WHOOSH_GITEA_TOKEN: undefined, WHOOSH_GITEA_TOKEN_FILE: undefined };
}
