import * as z from 'zod';
import { certificates, databaseHost, databaseUrl, SSL_MODES } from './database-address.ts';
import {
  duration,
  flag,
  integer,
  list,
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
  /** The addresses of NATS, separated by commas, under any of these three names. Without one, `whoosh up` starts its own server. */
  NATS_URL: url().optional(),
  WHOOSH_BACKBEAT_NATS_URL: url().optional(),
  BACKBEAT_NATS: url().optional(),
  /**
   * A service leaves a NATS server that misses a few pings. Default: 100ms for beats, 1s for calls, 10s for the single server of
   * `whoosh up`, and 5s for that of a stack.
   */
  NATS_PING_INTERVAL: optionalDuration(10),
  /** The login of this service on NATS. */
  NATS_USER: z.string().optional(),
  NATS_PASSWORD: secret().optional(),
  /** NAME_PREVIOUS of a secret is valid too, while the secret changes. `make stack-deploy` sets it. */
  NATS_PASSWORD_PREVIOUS: secret().optional(),
  /** For hosted NATS: the content of a user's .creds file. Usually you set NATS_CREDENTIALS_FILE to its path. */
  NATS_CREDENTIALS: natsCredentials().optional(),
  /** At least 32 characters, the same for all services: they sign the identity of a caller with it, and reject other callers. */
  WHOOSH_CALL_SECRET: secret({ lengthMin: 32 }).optional(),
  WHOOSH_CALL_SECRET_PREVIOUS: secret({ lengthMin: 32 }).optional(),
};

/** The job `setup`. */
export const setupEnv = {
  /** The disk space that the job `setup` reserves for all streams. Default: 1024 on one NATS server, 12544 in a cluster. */
  WHOOSH_NATS_STORAGE_MIB: requiredInteger({ min: 256, max: 1_048_576 }).optional(),
};

/** PostgreSQL. `WHOOSH_DATABASE_URL` replaces the parts; see `databaseConfig`. */
export const databaseEnv = {
  /** The address of the database. Without it or a host, `whoosh up` starts its own server. */
  WHOOSH_DATABASE_URL: databaseUrl().optional(),
  /** Only with PgBouncer in transaction mode: the address of the server itself, for locks and migrations. */
  WHOOSH_DATABASE_SESSION_URL: databaseUrl().optional(),
  /**
   * The parts of the address, in place of WHOOSH_DATABASE_URL.
   * @example localhost
   */
  WHOOSH_DATABASE_HOST: databaseHost().optional(),
  WHOOSH_DATABASE_PORT: port(5432),
  WHOOSH_DATABASE_DB_NAME: z.string().default('whoosh'),
  WHOOSH_DATABASE_USERNAME: z.string().default('whoosh'),
  WHOOSH_DATABASE_PASSWORD: secret().optional(),
  WHOOSH_DATABASE_PASSWORD_PREVIOUS: secret().optional(),
  /** As sslmode of libpq: disable, allow, prefer, require, verify-ca or verify-full. An address with its own sslmode keeps it. */
  WHOOSH_DATABASE_SSL_MODE: z.enum(SSL_MODES).default('disable'),
  /** The certificate of the authority that has signed the one of the server. Usually you set WHOOSH_DATABASE_SSL_CA_FILE to its path. */
  WHOOSH_DATABASE_SSL_CA: certificates().optional(),
  /** A service applies new migrations when it starts. */
  WHOOSH_DATABASE_AUTO_MIGRATE: flag(true),
  /** The connections of each service: how many, and for how long. */
  WHOOSH_DATABASE_MAX_OPEN_CONNS: integer(25, { min: 1, max: 500 }),
  WHOOSH_DATABASE_MAX_IDLE_CONNS: integer(5, { min: 0, max: 500 }),
  WHOOSH_DATABASE_MAX_CONN_LIFETIME: duration('1h'),
  WHOOSH_DATABASE_MAX_CONN_IDLE_TIME: duration('30m'),
  /** Which statements are logged. */
  WHOOSH_DATABASE_LOG_LEVEL: z.enum(['trace', 'debug', 'info', 'warn', 'error', 'none']).default('none'),
  /**
   * Old rows of each table: published events, ids of handled messages, histories; and the most rows that one table keeps. With ids for
   * less than 20h, a restore publishes handled events again.
   */
  WHOOSH_DATABASE_KEEP_EVENTS: duration('7d'),
  WHOOSH_DATABASE_KEEP_MESSAGES: duration('24h'),
  WHOOSH_DATABASE_KEEP_HISTORY: duration('90d'),
  WHOOSH_DATABASE_KEEP_ROWS_MAX: integer(5_000_000, { min: 1_000 }),
};

const level = () => z.enum(['trace', 'debug', 'info', 'warn', 'error', 'fatal', 'silent']);

/** Logs. `WHOOSH_LOGGING_LEVEL` and `--log-level` have priority over `LOG_LEVEL`; see `logLevel`, `environmentName`. */
export const loggingEnv = {
  /** The lowest level that is logged, under any of these three names. */
  LOG_LEVEL: level().default('info'),
  WHOOSH_LOGGING_LEVEL: level().optional(),
  BACKBEAT_LOG_LEVEL: level().optional(),
  /** production or development, under any of these three names. */
  ENVIRONMENT: z.string().default('production'),
  WHOOSH_LOGGING_ENVIRONMENT: z.string().optional(),
  BACKBEAT_ENV: z.string().optional(),
};

/** Traces, over OTLP/HTTP. */
export const tracingEnv = {
  /** Whether spans are sent, and what they say about their sender. */
  WHOOSH_OPENTELEMETRY_ENABLED: flag(true),
  WHOOSH_OPENTELEMETRY_SERVICE_NAME: z.string().default('whoosh'),
  WHOOSH_OPENTELEMETRY_SERVICE_VERSION: z.string().default('1.0.0'),
  WHOOSH_OPENTELEMETRY_ENVIRONMENT: z.string().default('production'),
  /** The collector: OTLP over HTTP. */
  WHOOSH_OPENTELEMETRY_JAEGER_ENDPOINT: url().default('http://localhost:4318/v1/traces'),
  /** The share of traces that is recorded. */
  WHOOSH_OPENTELEMETRY_SAMPLE_RATE: number(1, { min: 0, max: 1 }),
};

/** The beat, for services that follow it. `--cluster` has priority over `WHOOSH_BACKBEAT_CLUSTER_ID`; see `clusterName`. */
export const backbeatEnv = {
  /** false: the services do not follow the beat. */
  WHOOSH_BACKBEAT_ENABLED: flag(true),
  /** The name of the cluster in the subjects of BACKBEAT. It must not be v1. */
  WHOOSH_BACKBEAT_CLUSTER_ID: z.string().default('chorus-production'),
  /** The agent id with which WHOOSH reports its own work. */
  WHOOSH_BACKBEAT_AGENT_ID: z.string().default('whoosh'),
  /** The cluster of pulse, reverb and agent-sim, in place of WHOOSH_BACKBEAT_CLUSTER_ID. */
  BACKBEAT_CLUSTER: z.string().optional(),
};

/** The trusted keys, one per line (usually in `BACKBEAT_KEYS_FILE`), and whether every message needs a signature. */
export const trustEnv = {
  /** The trusted keys, one per line: name owner public-key [until=time]. Usually BACKBEAT_KEYS_FILE. */
  BACKBEAT_KEYS: z.string().optional(),
  /** Rejects beats without a signature. Reverb also rejects StatusClaims and rotations, the orchestrator StatusClaims. */
  BACKBEAT_REQUIRE_SIGNATURES: flag(false),
};

/** The admin server and the grace period at the end of the process. */
export const adminEnv = {
  /** Where the admin port listens. */
  WHOOSH_ADMIN_HOST: z.string().default('127.0.0.1'),
  /** The process writes the address of its admin port to this file. */
  WHOOSH_ADMIN_PORTS_FILE: z.string().optional(),
  /** Warnings about the settings, for `whoosh doctor`. The command that starts the services sets it. Do not set it here. */
  WHOOSH_START_WARNINGS: z.string().optional(),
  /** Set by `whoosh up`: the variables that come from its stored answers or its settings file, so that `whoosh settings` may change them. */
  WHOOSH_CHANGEABLE: list(),
  /** With a token, /metrics answers only requests with the header `Authorization: Bearer TOKEN`. */
  WHOOSH_METRICS_TOKEN: secret().optional(),
  WHOOSH_METRICS_TOKEN_PREVIOUS: secret().optional(),
  /** For gateway and orchestrator: a service without NATS whose metrics they pass on, such as egress:8096. The stack files set it. */
  WHOOSH_METRICS_RELAY: z
    .string()
    .regex(/^[\w-]+:\d{1,5}$/, 'must be a service and its admin port, as in egress:8096')
    .optional(),
  /** How long a service may finish its work after SIGTERM. */
  WHOOSH_SERVER_SHUTDOWN_TIMEOUT: duration('30s'),
};
