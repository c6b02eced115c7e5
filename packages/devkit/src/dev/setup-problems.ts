/** Finds what would stop a coding agent: a missing program, a missing or rejected key. */
import { readFile } from 'node:fs/promises';
import {
  type AgentProfile,
  isKeyRejected,
  keyHeader,
  MODEL_LISTS,
  PROVIDER_URLS,
  providerUrl,
} from '@whoosh/agent-profiles';
import { programProblem } from '@whoosh/agent-profiles/program';
import { readProfiles } from '@whoosh/agent-profiles/read';
import { isInstalled } from '@whoosh/lifecycle';
import { type Env } from './dev-settings.ts';
import { givenValue } from './given-secrets.ts';

const TIMEOUT_MS = 5_000;

/** One sentence per problem. */
export async function setupProblems(env: Env): Promise<string[]> {
  const { WHOOSH_AGENTS_FILE: file } = env;
  const { profiles, warnings } = readProfiles(
    env,
    file ? await readFile(file, 'utf8') : env['WHOOSH_AGENTS'],
  );
  const relayed = profiles.filter(({ login }) => login === 'relay').map(({ provider }) => provider);
  const providers = new Set(relayed.filter((provider) => provider !== null));
  const programs = profiles.map((profile) =>
    programProblem(profile, (program) => isInstalled(program, env['PATH'])),
  );
  const keys = await Promise.all(Array.from(providers, async (provider) => keyProblem(provider, env)));
  return [...warnings, ...programs, ...keys].filter((problem) => problem !== undefined);
}

async function keyProblem(
  provider: NonNullable<AgentProfile['provider']>,
  env: Env,
): Promise<string | undefined> {
  const prefix = `WHOOSH_${provider.toUpperCase()}`;
  const [key, address] = await Promise.all(
    [`${prefix}_API_KEY`, `${prefix}_BASE_URL`].map(async (name) => givenValue(env, name)),
  );
  if (key === undefined && address === undefined) {
    return `${prefix}_API_KEY is missing: the coding agent cannot call its model`;
  }
  const url = providerUrl(provider, address ?? PROVIDER_URLS[provider], MODEL_LISTS[provider]);
  const status = await statusOf(url, { ...keyHeader(provider, key), 'anthropic-version': '2023-06-01' });
  return isKeyRejected(provider, status) ? `${url.origin} rejects the key in ${prefix}_API_KEY` : undefined;
}

async function statusOf(url: URL, headers: Readonly<Record<string, string>>): Promise<number | undefined> {
  const response = await fetch(url, { headers, signal: AbortSignal.timeout(TIMEOUT_MS) }).catch(
    () => undefined,
  );
  await response?.body?.cancel();
  return response?.status;
}
