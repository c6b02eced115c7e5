/** Starts services as real processes, for tests that take the place of the others. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { freePort } from '@whoosh/servers';
import { type openTestEnvironment } from '@whoosh/outbox/testing';
import { startServiceProcess } from '@whoosh/testkit';
import pg from 'pg';
import { Rest } from '../main-workflow/rest.ts';
import { tablesOf } from '../tidy/table-owners.ts';

const SECRET = 'a-secret-of-at-least-32-characters!';
const SERVICE_TOKEN = 'a-service-token';

const mainOf = (service: string) =>
  fileURLToPath(new URL(`../../services/${service}/src/main.ts`, import.meta.url));

type Variables = Readonly<Record<string, string>>;

/**
 * Starts the gateway, the orchestrator, and the other services that `variables` names.
 *
 * @param variables by service
 */
export async function startServices(
  { nats, databaseUrl, resources }: Awaited<ReturnType<typeof openTestEnvironment>>,
  variables: Readonly<Record<string, Variables>>,
) {
  const port = await freePort();
  const directory = await mkdtemp(join(tmpdir(), 'whoosh-state-'));
  resources.defer(() => rm(directory, { recursive: true, force: true }));
  const workDirectory = join(directory, 'work');
  const common = {
    NATS_URL: nats.url,
    WHOOSH_DATABASE_AUTO_MIGRATE: 'false',
    WHOOSH_BACKBEAT_ENABLED: 'false',
    WHOOSH_AUTH_JWT_SECRET: SECRET,
    WHOOSH_AUTH_SERVICE_TOKENS: SERVICE_TOKEN,
  };
  const settings: Record<string, Variables> = {
    ...variables,
    orchestrator: {
      WHOOSH_AGENT_RUNTIME: 'process',
      WHOOSH_AGENT_ENDPOINT: `http://127.0.0.1:${port}`,
      WHOOSH_STATE_DIR: directory,
      WHOOSH_WORK_DIR: workDirectory,
      ...variables['orchestrator'],
    },
    gateway: {
      WHOOSH_SERVER_LISTEN_ADDR: `127.0.0.1:${port}`,
      WHOOSH_SERVER_RATE_LIMIT_PER_MINUTE: '10000',
      ...variables['gateway'],
    },
  };
  const admin = new pg.Client(databaseUrl);
  await admin.connect();
  // So each of these tests also shows that no service uses a table of another one.
  for (const [service, own] of Object.entries(settings)) {
    const url = new URL(databaseUrl);
    url.username = url.password = `${url.pathname.slice(1)}_${service}`;
    await admin.query(`
      create role "${url.username}" login password '${url.password}';
      grant all on ${tablesOf(service).join()} to "${url.username}";
      grant usage on all sequences in schema public to "${url.username}"`);
    settings[service] = { WHOOSH_DATABASE_URL: url.href, ...own };
  }
  await admin.end();
  const started = Object.entries(settings).map(([service, own]) =>
    startServiceProcess(mainOf(service), {
      ...common,
      [`WHOOSH_${service.toUpperCase()}_ADMIN_PORT`]: '0',
      ...own,
    }),
  );
  for (const service of await Promise.all(started)) resources.use(service);
  return { rest: new Rest(`http://127.0.0.1:${port}`, SERVICE_TOKEN), workDirectory };
}
