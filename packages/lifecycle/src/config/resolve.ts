import type * as z from 'zod';
import { type backbeatEnv, type databaseEnv, type loggingEnv, type natsEnv } from './variable-groups.ts';
import { DatabaseAddress, hostInUrl } from './database-address.ts';
import { type Secret } from './secret.ts';
import { PORT_MAX } from './variable-types.ts';

type Read<Fragment extends z.ZodRawShape> = z.infer<z.ZodObject<Fragment>>;

const NATS_URL_DEFAULT = 'nats://backbeat-nats:4222';
const DATABASE_HOST_DEFAULT = 'localhost';
const CLUSTER_PATTERN = /^[A-Za-z0-9_-]{1,64}$/;

/** The addresses of NATS, separated by commas. The more specific variable has priority. */
export function natsServers(env: Read<typeof natsEnv>): string {
  return env.BACKBEAT_NATS ?? env.WHOOSH_BACKBEAT_NATS_URL ?? env.NATS_URL ?? NATS_URL_DEFAULT;
}

const NATS_SCHEME = /^(?:nats|tls):\/\//;
const NATS_HOST = /^(?:\[[0-9a-fA-F:.]+\]|[^\s:/?#@[\]]+)(?::(\d{1,5}))?\/?$/;

/** The problems of the settings for NATS. Names variables, never values. `runService` checks every service with it. */
export function natsProblems(env: Partial<Read<typeof natsEnv>>): string[] {
  const variable = (['BACKBEAT_NATS', 'WHOOSH_BACKBEAT_NATS_URL', 'NATS_URL'] as const).find(
    (name) => env[name] !== undefined,
  );
  const addresses = variable === undefined ? [] : natsAddressProblems(variable, env[variable]);
  const [user, password] = [env.NATS_USER !== undefined, env.NATS_PASSWORD !== undefined];
  if (user === password) return addresses;
  const missing = user ? 'NATS_PASSWORD (or NATS_PASSWORD_FILE)' : 'NATS_USER';
  return [...addresses, `${user ? 'NATS_USER' : 'NATS_PASSWORD'} is set without ${missing}`];
}

/** The same for another variable with addresses of NATS. */
export function natsAddressProblems(variable: string, addresses: string | undefined): string[] {
  if (addresses === undefined) return [];
  const servers = addresses.split(',').map((server) => server.trim());
  return servers.flatMap((server, at) => {
    const problem = natsAddressProblem(server);
    const which = servers.length === 1 ? '' : `address ${at + 1} `;
    return problem === undefined ? [] : [`${variable}: ${which}${problem}`];
  });
}

function natsAddressProblem(server: string): string | undefined {
  const address = server.replace(NATS_SCHEME, '');
  // The client ignores credentials in an address or fails with them, and addresses appear in logs.
  if (address.includes('@')) {
    return 'must not contain credentials: use NATS_USER and NATS_PASSWORD (or NATS_PASSWORD_FILE)';
  }
  const [found, port = '1'] = NATS_HOST.exec(address) ?? [];
  const isAddress = found !== undefined && URL.canParse(`http://${address.replace(/:\d+\/?$/, '')}`);
  if (isAddress && Number(port) >= 1 && Number(port) <= PORT_MAX) return undefined;
  return `must be nats://host:port, with a port from 1 to ${PORT_MAX}`;
}

export interface NatsAuth {
  readonly user: string | undefined;
  readonly password: Secret | undefined;
  /** While the password changes, the server accepts one of both. */
  readonly previousPassword: Secret | undefined;
  readonly credentials?: Secret | undefined;
}

/** The login for NATS, if there is one: user and password, a credentials file, or both. */
export function natsAuth(env: Read<typeof natsEnv>): NatsAuth | undefined {
  const { NATS_USER: user, NATS_PASSWORD: password, NATS_CREDENTIALS: credentials } = env;
  if (password === undefined && credentials === undefined) return undefined;
  return { user, password, previousPassword: env.NATS_PASSWORD_PREVIOUS, credentials };
}

/** The secrets of calls between services: the first one signs, and all are accepted. Empty: calls are not signed. */
export function callSecrets(env: Read<typeof natsEnv>): readonly Secret[] {
  return [env.WHOOSH_CALL_SECRET, env.WHOOSH_CALL_SECRET_PREVIOUS].filter((secret) => secret !== undefined);
}

export function logLevel(env: Read<typeof loggingEnv>) {
  return env.BACKBEAT_LOG_LEVEL ?? env.WHOOSH_LOGGING_LEVEL ?? env.LOG_LEVEL;
}

/** `development`, `production` or another name. The orchestrator also chooses its runtime by it. */
export function environmentName(env: Pick<Read<typeof loggingEnv>, 'BACKBEAT_ENV' | 'ENVIRONMENT'>): string {
  return env.BACKBEAT_ENV ?? env.ENVIRONMENT;
}

/** Whether logs are for people (development) or for machines. */
export function isLogPretty(env: Read<typeof loggingEnv>): boolean {
  return (env.WHOOSH_LOGGING_ENVIRONMENT ?? environmentName(env)) === 'development';
}

/** The BACKBEAT cluster. It is a token of subjects. `v1` is reserved for calls. */
export function clusterName(env: Read<typeof backbeatEnv>): string {
  return env.BACKBEAT_CLUSTER ?? env.WHOOSH_BACKBEAT_CLUSTER_ID;
}

/** The problems of the cluster's name, for `check` of readEnv. */
export function clusterProblems(env: Partial<Read<typeof backbeatEnv>>): string[] {
  const name = env.BACKBEAT_CLUSTER ?? env.WHOOSH_BACKBEAT_CLUSTER_ID;
  const variable = env.BACKBEAT_CLUSTER === undefined ? 'WHOOSH_BACKBEAT_CLUSTER_ID' : 'BACKBEAT_CLUSTER';
  if (name === undefined || (CLUSTER_PATTERN.test(name) && name !== 'v1')) return [];
  return [`${variable}: must be 1 to 64 of A-Z a-z 0-9 _ -, and not v1`];
}

export interface DatabaseConfig {
  readonly url: Secret;
  /** For locks and migrations, which need a session of their own. Differs from `url` only with a pooler. */
  readonly sessionUrl: Secret;
  readonly maxConns: number;
  readonly maxIdleConns: number;
  readonly lifetimeMs: number;
  readonly idleTimeMs: number;
  readonly autoMigrate: boolean;
  /** Logs statements from this level on. `none` logs no statements. */
  readonly logLevel: 'trace' | 'debug' | 'info' | 'warn' | 'error' | 'none';
}

/** Whether the operator has configured a database: by address, host or password. The other settings have defaults. */
export function isDatabaseConfigured(env: Partial<Read<typeof databaseEnv>>): boolean {
  const { WHOOSH_DATABASE_URL: url, WHOOSH_DATABASE_HOST: host, WHOOSH_DATABASE_PASSWORD: password } = env;
  // A host is enough. A Unix socket or a trusted network needs no password.
  return url !== undefined || host !== undefined || password !== undefined;
}

/** For `check` of readEnv, in services that need a database. */
export function databaseProblems(env: Partial<Read<typeof databaseEnv>>): string[] {
  if (isDatabaseConfigured(env)) return sslProblems(env);
  return ['WHOOSH_DATABASE_PASSWORD (or WHOOSH_DATABASE_HOST, or WHOOSH_DATABASE_URL) is required'];
}

function sslProblems(env: Partial<Read<typeof databaseEnv>>): string[] {
  const { WHOOSH_DATABASE_URL: url, WHOOSH_DATABASE_SSL_CA: ca, WHOOSH_DATABASE_SSL_MODE: setting } = env;
  const given = url && new URL(url.reveal()).searchParams;
  const mode = given?.get('sslmode') ?? setting;
  if (ca !== undefined && mode === 'disable')
    return ['WHOOSH_DATABASE_SSL_CA has no effect without TLS: set WHOOSH_DATABASE_SSL_MODE to verify-full'];
  const isMissing = mode === 'verify-ca' && ca === undefined && given?.has('sslrootcert') !== true;
  return isMissing ? ['WHOOSH_DATABASE_SSL_CA_FILE is required with the SSL mode verify-ca'] : [];
}

/** The settings of the database. `WHOOSH_DATABASE_URL` replaces host, port, name, user and password. */
export function databaseConfig(env: Read<typeof databaseEnv>): DatabaseConfig {
  const { WHOOSH_DATABASE_URL: whole, WHOOSH_DATABASE_SESSION_URL: session } = env;
  const url = addressWithSsl(env, whole ? [whole.reveal()] : urlsFromParts(env));
  return {
    url,
    sessionUrl: session ? addressWithSsl(env, [session.reveal()]) : url,
    maxConns: env.WHOOSH_DATABASE_MAX_OPEN_CONNS,
    maxIdleConns: env.WHOOSH_DATABASE_MAX_IDLE_CONNS,
    lifetimeMs: env.WHOOSH_DATABASE_MAX_CONN_LIFETIME,
    idleTimeMs: env.WHOOSH_DATABASE_MAX_CONN_IDLE_TIME,
    autoMigrate: env.WHOOSH_DATABASE_AUTO_MIGRATE,
    logLevel: env.WHOOSH_DATABASE_LOG_LEVEL,
  };
}

/** How long a service's own tables keep old rows, and how many each one keeps at most. */
export function tableRetention(env: Read<typeof databaseEnv>) {
  return {
    eventsMs: env.WHOOSH_DATABASE_KEEP_EVENTS,
    messagesMs: env.WHOOSH_DATABASE_KEEP_MESSAGES,
    historyMs: env.WHOOSH_DATABASE_KEEP_HISTORY,
    rowsMax: env.WHOOSH_DATABASE_KEEP_ROWS_MAX,
  };
}

function addressWithSsl(env: Read<typeof databaseEnv>, urls: readonly string[]): DatabaseAddress {
  const withMode = (text: string) => {
    const url = new URL(text);
    if (env.WHOOSH_DATABASE_SSL_MODE === 'disable' || url.searchParams.has('sslmode')) return text;
    url.searchParams.set('sslmode', env.WHOOSH_DATABASE_SSL_MODE);
    return url.href;
  };
  return new DatabaseAddress(urls.map(withMode), env.WHOOSH_DATABASE_SSL_CA);
}

function urlsFromParts(env: Read<typeof databaseEnv>): string[] {
  const { WHOOSH_DATABASE_PASSWORD: password, WHOOSH_DATABASE_PASSWORD_PREVIOUS: previous } = env;
  return [password, ...(previous === undefined ? [] : [previous])].map((one) => urlFromParts(env, one));
}

function urlFromParts(env: Read<typeof databaseEnv>, password: Secret | undefined): string {
  const url = new URL('postgres://localhost');
  // The driver takes the folder of a Unix socket as a parameter.
  const host = env.WHOOSH_DATABASE_HOST ?? DATABASE_HOST_DEFAULT;
  const isSocket = host.startsWith('/');
  if (isSocket) url.searchParams.set('host', host);
  else url.hostname = hostInUrl(host);
  url.port = String(env.WHOOSH_DATABASE_PORT);
  url.pathname = `/${encodeURIComponent(env.WHOOSH_DATABASE_DB_NAME)}`;
  url.username = encodeURIComponent(env.WHOOSH_DATABASE_USERNAME);
  url.password = encodeURIComponent(password?.reveal() ?? '');
  return url.href;
}
