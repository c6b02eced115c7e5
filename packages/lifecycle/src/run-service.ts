import { randomBytes } from 'node:crypto';
import { rename, writeFile } from 'node:fs/promises';
import { flushCompileCache } from 'node:module';
import { hostname } from 'node:os';
import {
  bypassProxyForLoopback,
  ConfigError,
  type EnvOf,
  type EnvSchema,
  type EnvSource,
  isLogPretty,
  logLevel,
  natsProblems,
  readEnv,
  unknownVariables,
  unknownVariableWarnings,
  VARIABLE_NAMES,
} from '@whoosh/config';
import { type Log, newRegistry, openLog, type Registry, startTracing, type Tracing } from '@whoosh/telemetry';
import { AdminServer } from './admin.ts';
import { Readiness } from './readiness.ts';
import { type RouteHandler } from './routes.ts';
import { adminPortOf, adminPortVariable, type LifecycleEnv, serviceSchema } from './service-env.ts';

const VERSION_DEFAULT = '0.1.0';

export interface ServiceContext<Env> {
  readonly env: Readonly<Env & LifecycleEnv>;
  readonly log: Log;
  readonly registry: Registry;
  /** Add everything that must be closed, right after opening it. The process closes it in reverse order at its end. */
  readonly resources: AsyncDisposableStack;
  readonly readiness: Readiness;
  /** Aborts with the stop signal, before the resources are closed. */
  readonly stopping: AbortSignal;
  readonly tracing: Omit<Tracing, 'shutdown'>;
  readonly admin: {
    readonly url: string;
    readonly host: string;
    route(method: string, path: string, handler: RouteHandler): void;
  };
  /** Identifies this process among the replicas. Valid as a token of a subject. */
  readonly instance: string;
  readonly version: string;
  /** Settings that probably do not do what the operator expects. Pass `all` to `serveDiscovery`, so that `whoosh doctor` shows them. */
  readonly warnings: { readonly all: readonly string[]; readonly add: (warning: string) => void };
}

export interface ServiceSpec<Schema extends EnvSchema> {
  readonly service: string;
  readonly version?: string;
  readonly env: Schema;
  /** Checks rules between variables. Its problems are reported together with the others. */
  readonly check?: (env: Partial<EnvOf<Schema>>) => readonly string[];
  /** `--x-y` sets the first `<prefix>X_Y` that the schema names; Default: `BACKBEAT_`. */
  readonly flagPrefixes?: readonly string[];
  readonly adminPortVar?: string;
  /** Opens connections and starts the work. Resolves when the process can work. */
  readonly start: (context: ServiceContext<EnvOf<Schema>>) => Promise<void>;
}

/** Runs a service from reading its settings to the end of the process. The README describes the steps. */
export async function runService<Schema extends EnvSchema>(spec: ServiceSpec<Schema>): Promise<void> {
  // All modules are loaded now. With NODE_COMPILE_CACHE set, processes that start later reuse their compiled code.
  flushCompileCache();
  bypassProxyForLoopback();
  const stop = stopSignals();
  const portVariable = spec.adminPortVar ?? adminPortVariable(spec.service);
  const schema = serviceSchema(spec.env, portVariable);
  const env = readEnvOrExit(spec, schema) as Readonly<EnvOf<Schema> & LifecycleEnv>;
  const version = spec.version ?? VERSION_DEFAULT;
  const log = openLog({ service: spec.service, level: logLevel(env), pretty: isLogPretty(env) });
  exitOnUncaught(log);
  warnAboutUnknown(Object.keys(schema.shape), process.env, log);
  const tracing = await startTracing({
    enabled: env.WHOOSH_OPENTELEMETRY_ENABLED,
    serviceName: `${env.WHOOSH_OPENTELEMETRY_SERVICE_NAME}-${spec.service}`,
    version: env.WHOOSH_OPENTELEMETRY_SERVICE_VERSION,
    environment: env.WHOOSH_OPENTELEMETRY_ENVIRONMENT,
    endpoint: env.WHOOSH_OPENTELEMETRY_JAEGER_ENDPOINT,
    sampleRate: env.WHOOSH_OPENTELEMETRY_SAMPLE_RATE,
    log,
  });
  const resources = new AsyncDisposableStack();
  const readiness = new Readiness();
  readiness.check('started', () => 'the service is starting');

  let exitCode = 0;
  try {
    const registry = newRegistry(spec.service);
    const admin = await AdminServer.listen({
      service: spec.service,
      version,
      host: env.WHOOSH_ADMIN_HOST,
      port: adminPortOf(env, portVariable, spec.service),
      portVariable,
      metricsTokens: [env.WHOOSH_METRICS_TOKEN, env.WHOOSH_METRICS_TOKEN_PREVIOUS].flatMap(
        (token) => token?.reveal() ?? [],
      ),
      registry,
      readiness,
      log,
    });
    resources.use(admin);
    await announceAdmin(env.WHOOSH_ADMIN_PORTS_FILE, spec.service, admin.url);
    const instance = newInstance();
    const context = {
      env,
      log,
      registry,
      resources,
      readiness,
      stopping: stop.signal,
      tracing,
      admin,
      instance,
      version,
      warnings: settingWarnings(Object.keys(schema.shape), env.WHOOSH_START_WARNINGS, log),
    };
    // The start can wait for NATS or the database for ever. A stop signal must still end the process.
    await Promise.race([spec.start(context), stop.received]);
    readiness.forget('started');
    if (!stop.signal.aborted) log.info({ admin: admin.url, instance, version }, 'service started');
    await stop.received;
  } catch (cause) {
    // After a stop signal, the start may fail with any error.
    if (!stop.signal.aborted) {
      exitCode = 1;
      // Some configuration errors appear only now, such as a used port. Print them like the others.
      if (cause instanceof ConfigError) process.stderr.write(`${spec.service}: ${cause.message}\n`);
      else log.fatal({ err: cause }, 'service failed to start');
    }
  }
  stop.abort();
  readiness.check('stopping', () => 'the process is stopping');
  exitCode = Math.max(exitCode, await disposeWithin(env.WHOOSH_SERVER_SHUTDOWN_TIMEOUT, resources, log));
  await tracing.shutdown();
  log.info({ exit_code: exitCode }, 'service stopped');
  process.exit(exitCode);
}

function readEnvOrExit<Schema extends EnvSchema>(spec: ServiceSpec<Schema>, schema: EnvSchema): unknown {
  const { check, flagPrefixes } = spec;
  try {
    return readEnv(schema, process.env, {
      argv: process.argv.slice(2),
      // All services check the settings of NATS.
      check: (env) => [...natsProblems(env), ...(check?.(env as Partial<EnvOf<Schema>>) ?? [])],
      ...(flagPrefixes && { flagPrefixes }),
    });
  } catch (cause) {
    if (!(cause instanceof ConfigError)) throw cause;
    process.stderr.write(`${spec.service}: ${cause.message}\n`);
    process.exit(1);
  }
}

/** The first signal stops the service in order. The second signal ends the process at once. */
function stopSignals() {
  const controller = new AbortController();
  const { promise: received, resolve } = Promise.withResolvers<void>();
  const onSignal = () => {
    if (controller.signal.aborted) process.exit(1);
    controller.abort();
    resolve();
  };
  process.on('SIGTERM', onSignal);
  process.on('SIGINT', onSignal);
  return { signal: controller.signal, received, abort: () => controller.abort() };
}

/** After an uncaught error the state of the process is unknown. So it ends, and its supervisor starts it again. */
function exitOnUncaught(log: Log): void {
  const end = (cause: unknown) => {
    log.fatal({ err: cause }, 'uncaught error');
    process.exit(1);
  };
  process.on('uncaughtException', end);
  process.on('unhandledRejection', end);
}

function warnAboutUnknown(ownNames: readonly string[], source: EnvSource, log: Log): void {
  for (const { name, nearest } of unknownVariables([...VARIABLE_NAMES, ...ownNames], source)) {
    log.warn({ variable: name, nearest }, 'unknown environment variable, ignored');
  }
}

/** @param fromStart the command that started this process knows files and lines, so its warnings replace those about the same names */
function settingWarnings(ownNames: readonly string[], fromStart: string | undefined, log: Log) {
  const given = fromStart?.split('\n').filter(Boolean) ?? [];
  const foreign = Object.entries(process.env).filter(
    ([name]) => !ownNames.includes(name.replace(/_FILE$/, '')) && !ownNames.includes(name),
  );
  const unknown = unknownVariableWarnings(Object.fromEntries(foreign));
  const all = [...given, ...unknown.filter((own) => !given.some((warning) => warning.endsWith(own)))];
  const add = (warning: string) => {
    log.warn({ warning }, 'a setting has no effect');
    all.push(warning);
  };
  return { all, add };
}

/** Writes a new file and renames it, so that readers never see an incomplete file. */
async function announceAdmin(path: string | undefined, service: string, url: string): Promise<void> {
  if (path === undefined) return;
  const beside = `${path}.${process.pid}`;
  await writeFile(beside, `${JSON.stringify({ service, url, pid: process.pid })}\n`);
  await rename(beside, path);
}

function newInstance(): string {
  const host = hostname()
    .replaceAll(/[^A-Za-z0-9_-]/g, '-')
    .slice(0, 40);
  return `${host}-${process.pid}-${randomBytes(3).toString('hex')}`;
}

/** Returns 0 if all resources were closed in time without an error, otherwise 1. */
async function disposeWithin(graceMs: number, resources: AsyncDisposableStack, log: Log): Promise<0 | 1> {
  const { promise: late, resolve } = Promise.withResolvers<'late'>();
  const timer = setTimeout(() => resolve('late'), graceMs);
  try {
    const outcome = await Promise.race([resources.disposeAsync().then(() => 'closed' as const), late]);
    if (outcome === 'closed') return 0;
    log.error({ grace_ms: graceMs }, 'resources were not closed within the grace period');
  } catch (cause) {
    log.error({ err: cause }, 'closing a resource failed');
  } finally {
    clearTimeout(timer);
  }
  return 1;
}
