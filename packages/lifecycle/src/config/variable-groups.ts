import * as z from 'zod';
import { certificates, databaseHost, databaseUrl, SSL_MODES } from './database-address.ts';
import {
  duration,
  flag,
  integer,
  number,
  optionalDuration,
  port,
  requiredInteger,
  secret,
} from './variable-types.ts';

/** When two variables have one meaning, the specific one is optional here and has priority in `resolve.ts`. */
const url = () => z.string().min(1);

const NATS_CREDENTIALS = /JWT-{3,}\r?\n[\w.-]+\r?\n-{3,}.*SEED-{3,}\r?\nSU[A-Z2-7]{56}\r?\n-{3,}/s;

/** The content of a credentials file of NATS. */
export const natsCredentials = () =>
  secret().refine(
    (content) => NATS_CREDENTIALS.test(content.reveal()),
    'must be a credentials file with the JWT and the seed of a user (for a path, add _FILE to the name)',
  );

/** NATS. `WHOOSH_BACKBEAT_NATS_URL` and `--nats` have priority over `NATS_URL`; see `natsServers`. */
export const natsEnv = {
  NATS_URL: url().optional(),
  WHOOSH_BACKBEAT_NATS_URL: url().optional(),
  BACKBEAT_NATS: url().optional(),
  NATS_USER: z.string().optional(),
  NATS_PASSWORD: secret().optional(),
  /** Tried too, while the password changes. */
  NATS_PASSWORD_PREVIOUS: secret().optional(),
  NATS_CREDENTIALS: natsCredentials().optional(),
  /** Without it, each kind of connection has its own interval. */
  NATS_PING_INTERVAL: optionalDuration(10),
  /** The same for all services: signs the identity of a caller. */
  WHOOSH_CALL_SECRET: secret({ lengthMin: 32 }).optional(),
  /** Accepted too, while the secret changes. */
  WHOOSH_CALL_SECRET_PREVIOUS: secret({ lengthMin: 32 }).optional(),
};

/** The job `setup`. */
export const setupEnv = {
  /** The disk space that all streams reserve together. The default depends on the number of NATS servers. */
  WHOOSH_NATS_STORAGE_MIB: requiredInteger({ min: 256, max: 1_048_576 }).optional(),
};

/** PostgreSQL. `WHOOSH_DATABASE_URL` replaces the parts; see `databaseConfig`. */
export const databaseEnv = {
  WHOOSH_DATABASE_URL: databaseUrl().optional(),
  /** Without a transaction pooler in between. For locks and migrations; see `databaseConfig`. */
  WHOOSH_DATABASE_SESSION_URL: databaseUrl().optional(),
  /** Default: `localhost`. */
  WHOOSH_DATABASE_HOST: databaseHost().optional(),
  WHOOSH_DATABASE_PORT: port(5432),
  WHOOSH_DATABASE_DB_NAME: z.string().default('whoosh'),
  WHOOSH_DATABASE_USERNAME: z.string().default('whoosh'),
  WHOOSH_DATABASE_PASSWORD: secret().optional(),
  /** Tried too, while the password changes. */
  WHOOSH_DATABASE_PASSWORD_PREVIOUS: secret().optional(),
  /** Both also apply to an address that has no `sslmode` or `sslrootcert` of its own. */
  WHOOSH_DATABASE_SSL_MODE: z.enum(SSL_MODES).default('disable'),
  WHOOSH_DATABASE_SSL_CA: certificates().optional(),
  WHOOSH_DATABASE_AUTO_MIGRATE: flag(true),
  WHOOSH_DATABASE_MAX_OPEN_CONNS: integer(25, { min: 1, max: 500 }),
  WHOOSH_DATABASE_MAX_IDLE_CONNS: integer(5, { min: 0, max: 500 }),
  WHOOSH_DATABASE_MAX_CONN_LIFETIME: duration('1h'),
  WHOOSH_DATABASE_MAX_CONN_IDLE_TIME: duration('30m'),
  WHOOSH_DATABASE_LOG_LEVEL: z.enum(['trace', 'debug', 'info', 'warn', 'error', 'none']).default('none'),
  /** How long the tables keep published events, ids of handled messages, and histories; see `tableRetention`. */
  WHOOSH_DATABASE_KEEP_EVENTS: duration('7d'),
  WHOOSH_DATABASE_KEEP_MESSAGES: duration('24h'),
  WHOOSH_DATABASE_KEEP_HISTORY: duration('90d'),
  WHOOSH_DATABASE_KEEP_ROWS_MAX: integer(5_000_000, { min: 1_000 }),
};

const level = () => z.enum(['trace', 'debug', 'info', 'warn', 'error', 'fatal', 'silent']);

/** Logs. `WHOOSH_LOGGING_LEVEL` and `--log-level` have priority over `LOG_LEVEL`; see `logLevel`, `environmentName`. */
export const loggingEnv = {
  LOG_LEVEL: level().default('info'),
  WHOOSH_LOGGING_LEVEL: level().optional(),
  BACKBEAT_LOG_LEVEL: level().optional(),
  ENVIRONMENT: z.string().default('production'),
  WHOOSH_LOGGING_ENVIRONMENT: z.string().optional(),
  BACKBEAT_ENV: z.string().optional(),
};

/** Traces, over OTLP/HTTP. */
export const tracingEnv = {
  WHOOSH_OPENTELEMETRY_ENABLED: flag(true),
  WHOOSH_OPENTELEMETRY_SERVICE_NAME: z.string().default('whoosh'),
  WHOOSH_OPENTELEMETRY_SERVICE_VERSION: z.string().default('1.0.0'),
  WHOOSH_OPENTELEMETRY_ENVIRONMENT: z.string().default('production'),
  WHOOSH_OPENTELEMETRY_JAEGER_ENDPOINT: url().default('http://localhost:4318/v1/traces'),
  WHOOSH_OPENTELEMETRY_SAMPLE_RATE: number(1, { min: 0, max: 1 }),
};

/** The beat, for services that follow it. `--cluster` has priority over `WHOOSH_BACKBEAT_CLUSTER_ID`; see `clusterName`. */
export const backbeatEnv = {
  WHOOSH_BACKBEAT_ENABLED: flag(true),
  WHOOSH_BACKBEAT_CLUSTER_ID: z.string().default('chorus-production'),
  WHOOSH_BACKBEAT_AGENT_ID: z.string().default('whoosh'),
  BACKBEAT_CLUSTER: z.string().optional(),
};

/** The trusted keys, one per line (usually in `BACKBEAT_KEYS_FILE`), and whether every message needs a signature. */
export const trustEnv = {
  BACKBEAT_KEYS: z.string().optional(),
  BACKBEAT_REQUIRE_SIGNATURES: flag(false),
};

/** The admin server and the grace period at the end of the process. */
export const adminEnv = {
  WHOOSH_ADMIN_HOST: z.string().default('127.0.0.1'),
  WHOOSH_ADMIN_PORTS_FILE: z.string().optional(),
  /** What the command that started this process has found in its settings files, one warning per line. */
  WHOOSH_START_WARNINGS: z.string().optional(),
  WHOOSH_METRICS_TOKEN: secret().optional(),
  WHOOSH_METRICS_TOKEN_PREVIOUS: secret().optional(),
  WHOOSH_SERVER_SHUTDOWN_TIMEOUT: duration('30s'),
};
