/** The one-off job of the trial stack. It shares Gitea's volume and user id, and exits with 0 when the sample is ready. */
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { ADMINISTRATOR } from './accounts.ts';
import { GiteaDatabase } from './gitea-database.ts';
import { prepareSample } from './prepare-sample.ts';

const START_TIMEOUT_MS = 300_000;
const PROBE_TIMEOUT_MS = 5_000;
const PROBE_INTERVAL_MS = 500;

function setting(name: string): string {
  const value = process.env[name];
  if (value === undefined || value === '') throw new Error(`${name} is not set`);
  return value;
}

const secret = (name: string): string => readFileSync(setting(name), 'utf8').trim();
const messageOf = (cause: unknown): string => (cause instanceof Error ? cause.message : String(cause));
const print = (line: string): void => void process.stdout.write(`${line}\n`);

async function requireStarted(url: string, databaseFile: string): Promise<void> {
  const response = await fetch(`${url}/api/healthz`, { signal: AbortSignal.timeout(PROBE_TIMEOUT_MS) });
  await response.body?.cancel();
  if (!response.ok) throw new Error(`it answers with ${response.status}`);
  using database = new GiteaDatabase(databaseFile);
  database.userId(ADMINISTRATOR);
}

async function waitForGitea(url: string, databaseFile: string): Promise<void> {
  const deadline = AbortSignal.timeout(START_TIMEOUT_MS);
  let printed: string | undefined;
  for (;;) {
    const problem = await requireStarted(url, databaseFile).then(() => undefined, messageOf);
    if (problem === undefined) return;
    if (deadline.aborted)
      throw new Error(`Gitea at ${url} is not ready after ${START_TIMEOUT_MS / 1_000} s: ${problem}`);
    if (problem !== printed) print(`Waiting for Gitea at ${url}: ${problem}`);
    printed = problem;
    await sleep(PROBE_INTERVAL_MS);
  }
}

try {
  const options = {
    url: setting('SAMPLE_GITEA_URL').replace(/\/+$/, ''),
    databaseFile: setting('SAMPLE_GITEA_DATABASE_FILE'),
    repositoriesDirectory: setting('SAMPLE_GITEA_REPOSITORIES'),
    oldStateFile: process.env['SAMPLE_GITEA_OLD_STATE_FILE'],
    password: secret('SAMPLE_GITEA_PASSWORD_FILE'),
    tokens: { operator: secret('SAMPLE_GITEA_TOKEN_FILE'), dev: secret('SAMPLE_GITEA_DEV_TOKEN_FILE') },
    print,
  };
  await waitForGitea(options.url, options.databaseFile);
  await prepareSample(options);
  print('The sample is ready.');
} catch (cause) {
  process.stderr.write(`${messageOf(cause)}\n`);
  process.exitCode = 1;
}
