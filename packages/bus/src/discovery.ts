import { type Msg, type NatsConnection, type Subscription } from '@nats-io/transport-node';
import { type Log } from '@whoosh/lifecycle/telemetry';
import * as z from 'zod';
import { type EndpointStats } from './call-server.ts';
import { type MetricsRelay } from './replica-metrics.ts';

/** The health of one process, for operators. */
export interface HealthReport {
  readonly status: 'ok' | 'degraded';
  /** By name of the dependency: `ok` or the problem. */
  readonly dependencies: Readonly<Record<string, string>>;
  /** Further numbers of the service, such as pool sizes, lag and queue lengths. */
  readonly details?: Readonly<Record<string, unknown>>;
}

export interface DiscoveryOptions {
  readonly version: string;
  readonly description: string;
  readonly health: () => Promise<HealthReport>;
  /** About the settings of this process. They become `details.setting_warnings` of its health. */
  readonly warnings?: readonly string[];
  /** A service without NATS, whose metrics this process passes on. */
  readonly metricsRelay?: MetricsRelay | undefined;
}

const ServiceIdentity = z.looseObject({
  name: z.string().max(200),
  id: z.string().max(200),
  version: z.string().max(100),
});
type ServiceIdentity = z.infer<typeof ServiceIdentity>;

/** What one process reports in `$SRV.STATS`. */
export const ServiceStats = ServiceIdentity.extend({
  started: z.string().max(100),
  endpoints: z
    .array(z.looseObject({ name: z.string(), num_requests: z.number(), num_errors: z.number() }))
    .nullish(),
  health: z
    .object({
      status: z.enum(['ok', 'degraded']),
      dependencies: z.record(z.string(), z.string()),
      details: z.record(z.string(), z.unknown()).optional(),
    })
    .optional(),
});
export type ServiceStats = z.infer<typeof ServiceStats>;

const PREFIX = '$SRV';
const NANOS_PER_MS = 1_000_000;
/** A health check may need this long after the ping. */
const HEALTH_TIMEOUT_MS = 1_500;
/** The maximum number of processes in the result. */
const SERVICES_MAX = 1_000;
const WARNINGS_MAX = 50;

/**
 * Answers `$SRV.PING|INFO|STATS[.name[.id]]` (NATS ADR-32), so any NATS tool lists our services. Adds the health of this process to
 * its counters.
 */
export function serveDiscovery(
  {
    connection,
    service,
    instance,
    log,
  }: { connection: NatsConnection; service: string; instance: string; log: Log },
  endpoints: readonly EndpointStats[],
  { version, description, health, warnings = [] }: DiscoveryOptions,
): Subscription[] {
  const identity = { name: service, id: instance, version, metadata: {} };
  const started = new Date().toISOString();
  const answers: Record<string, () => Promise<object>> = {
    PING: () => Promise.resolve({ type: 'io.nats.micro.v1.ping_response', ...identity }),
    INFO: () =>
      Promise.resolve({
        type: 'io.nats.micro.v1.info_response',
        ...identity,
        description,
        endpoints: endpoints.map(({ name, subject }) => ({
          name,
          subject,
          queue_group: service,
          metadata: {},
        })),
      }),
    STATS: async () => ({
      type: 'io.nats.micro.v1.stats_response',
      ...identity,
      started,
      endpoints: endpoints.map((endpoint) => statsOf(endpoint, service)),
      health: withWarnings(await health().catch(failedReport), warnings),
    }),
  };
  const answer = async (verb: string, message: Msg) => {
    try {
      const body = await answers[verb]?.();
      message.respond(JSON.stringify(body));
    } catch (cause) {
      log.warn({ err: cause, verb }, 'discovery could not be answered');
    }
  };
  return Object.keys(answers).flatMap((verb) =>
    [`${PREFIX}.${verb}`, `${PREFIX}.${verb}.${service}`, `${PREFIX}.${verb}.${service}.${identity.id}`].map(
      (subject) =>
        connection.subscribe(subject, {
          callback: (failure, message) => {
            if (failure === null) void answer(verb, message);
          },
        }),
    ),
  );
}

function withWarnings(report: HealthReport, warnings: readonly string[]): HealthReport {
  if (warnings.length === 0) return report;
  return { ...report, details: { ...report.details, setting_warnings: warnings.slice(0, WARNINGS_MAX) } };
}

function statsOf(endpoint: EndpointStats, service: string) {
  const { name, subject, requests, errors, lastError, processingMs } = endpoint;
  return {
    name,
    subject,
    queue_group: service,
    num_requests: requests,
    num_errors: errors,
    last_error: lastError,
    processing_time: Math.round(processingMs * NANOS_PER_MS),
    average_processing_time: requests === 0 ? 0 : Math.round((processingMs / requests) * NANOS_PER_MS),
  };
}

/**
 * Finds all processes that answer a ping within `timeoutMs`, with their health. A health check can be slow, for example when the
 * database does not answer, so it gets more time. A process without a health report in this time is still in the result.
 */
export async function discover(connection: NatsConnection, nearbyMs: number): Promise<ServiceStats[]> {
  // A question and its answer each pass the server. The other processes are assumed to be as far from it as this one.
  const timeoutMs = nearbyMs + 2 * (await connection.rtt());
  const found = new Map<string, ServiceStats>();
  let running: ServiceIdentity[] | undefined;
  const { promise: complete, resolve } = Promise.withResolvers<void>();
  const check = () => {
    if (running?.every(({ id }) => found.has(id))) resolve();
  };
  const reports = collect(connection, 'STATS', timeoutMs + HEALTH_TIMEOUT_MS, (message) => {
    const stats = parse(ServiceStats, message);
    if (stats !== undefined) found.set(stats.id, stats);
    check();
  });
  // The result can be complete before this ends. A later error of the connection then has no other handler.
  reports.catch(() => undefined);
  const pings: ServiceIdentity[] = [];
  await collect(connection, 'PING', timeoutMs, (message) => {
    const identity = parse(ServiceIdentity, message);
    if (identity !== undefined) pings.push(identity);
  });
  running = pings;
  check();
  await Promise.race([complete, reports]);
  const silent = pings.filter(({ id }) => !found.has(id)).map(withoutReport);
  return [...found.values(), ...silent].toSorted((a, b) =>
    `${a.name} ${a.id}` < `${b.name} ${b.id}` ? -1 : 1,
  );
}

async function collect(
  connection: NatsConnection,
  verb: 'PING' | 'STATS',
  maxWait: number,
  onMessage: (message: Msg) => void,
): Promise<void> {
  const answers = await connection.requestMany(`${PREFIX}.${verb}`, '', {
    strategy: 'timer',
    maxWait,
    maxMessages: SERVICES_MAX,
  });
  for await (const message of answers) onMessage(message);
}

/** A process whose health check fails must still answer, otherwise it looks like a missing service. */
function failedReport(cause: unknown): HealthReport {
  const reason = cause instanceof Error ? cause.message : String(cause);
  return { status: 'degraded', dependencies: { health: `the health check failed: ${reason}` } };
}

function withoutReport({ name, id, version }: ServiceIdentity): ServiceStats {
  const health = `no health report within ${HEALTH_TIMEOUT_MS} ms`;
  return { name, id, version, started: '', health: { status: 'degraded', dependencies: { health } } };
}

function parse<Body>(schema: z.ZodType<Body>, message: Msg): Body | undefined {
  try {
    return schema.safeParse(message.json()).data;
  } catch {
    return undefined;
  }
}
