import { context, diag, DiagLogLevel, propagation, trace } from '@opentelemetry/api';
import { AsyncLocalStorageContextManager } from '@opentelemetry/context-async-hooks';
import { W3CTraceContextPropagator } from '@opentelemetry/core';
import { type SpanExporter } from '@opentelemetry/sdk-trace';
import { type Log } from './log.ts';

export interface TracingOptions {
  readonly enabled: boolean;
  readonly serviceName: string;
  readonly version: string;
  readonly environment: string;
  /** OTLP over HTTP, such as `http://localhost:4318/v1/traces`. */
  readonly endpoint: string;
  /** The share of recorded traces, from 0 to 1. For a trace that another process started, that process decides. */
  readonly sampleRate: number;
  readonly log?: Pick<Log, 'warn' | 'debug'>;
}

export interface Tracing {
  /** The address of the collector. Undefined when tracing is off. */
  readonly collector: string | undefined;
  /** Sends all further spans to another address. `token` is read for each request. */
  sendTo(endpoint: string, token: () => string): void;
  /** Sends the remaining spans, for a limited time, and ends tracing in this process. Never rejects. */
  shutdown(): Promise<void>;
}

const EXPORT_TIMEOUT_MS = 5_000;
const SHUTDOWN_TIMEOUT_MS = 1_000;
const QUEUE_SPANS_MAX = 2_048;
const BATCH_SPANS_MAX = 256;
/** A killed process loses the spans of this time at most. */
const EXPORT_EVERY_MS = 1_000;
const JAEGER_THRIFT_PORT = '14268';
const OTLP_HTTP_PORT = '4318';

let isOn = false;

/** Whether this process records spans. Otherwise it only passes on the trace context of others. */
export function isTracingOn(): boolean {
  return isOn;
}

/**
 * Starts to record and send spans. Without a reachable collector, only the spans are lost. Passes on the trace context of other
 * processes even when this process records nothing.
 */
export async function startTracing(options: TracingOptions): Promise<Tracing> {
  const { enabled, log } = options;
  context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable());
  propagation.setGlobalPropagator(new W3CTraceContextPropagator());
  // Without this, errors of the exporter are lost or appear on the console.
  diag.setLogger(diagnosticsTo(log), { logLevel: DiagLogLevel.WARN, suppressOverrideMessage: true });
  if (!enabled) {
    return {
      collector: undefined,
      sendTo: () => undefined,
      shutdown: async () => Promise.resolve(unregister()),
    };
  }

  // These packages have more than a hundred modules, and each task starts a process.
  const [{ OTLPTraceExporter }, { resourceFromAttributes }, sdk] = await Promise.all([
    import('@opentelemetry/exporter-trace-otlp-http'),
    import('@opentelemetry/resources'),
    import('@opentelemetry/sdk-trace'),
  ]);
  const collector = otlpEndpoint(options.endpoint, log);
  const limits = { timeoutMillis: EXPORT_TIMEOUT_MS };
  let readToken: (() => string) | undefined;
  let target: SpanExporter = new OTLPTraceExporter({ url: collector, ...limits });
  // Spans can outlive the shutdown. They must not keep a token, which is in the request of an error too.
  const exporter: SpanExporter = {
    export: (spans, onResult) =>
      target.export(spans, ({ code, error }) => {
        if (error) log?.debug({ detail: error.message }, 'tracing: spans not sent');
        onResult({ code });
      }),
    shutdown: async () => target.shutdown(),
  };
  const provider = new sdk.TracerProvider({
    resource: resourceFromAttributes({
      'service.name': options.serviceName,
      'service.version': options.version,
      'deployment.environment.name': options.environment,
    }),
    sampler: new sdk.ParentBasedSampler({ root: new sdk.TraceIdRatioBasedSampler(options.sampleRate) }),
    spanProcessors: [
      new sdk.BatchSpanProcessor({
        exporter,
        maxQueueSize: QUEUE_SPANS_MAX,
        maxExportBatchSize: BATCH_SPANS_MAX,
        scheduledDelayMillis: EXPORT_EVERY_MS,
        exportTimeoutMillis: EXPORT_TIMEOUT_MS,
      }),
    ],
  });
  trace.setGlobalTracerProvider(provider);
  isOn = true;
  const headers = async () => Promise.resolve({ Authorization: `Bearer ${readToken?.() ?? ''}` });
  return {
    collector,
    sendTo(url, token) {
      readToken = token;
      // An open connection would keep the headers of its first request.
      target = new OTLPTraceExporter({ url, headers, keepAlive: false, ...limits });
    },
    async shutdown() {
      await endWithin(SHUTDOWN_TIMEOUT_MS, provider.shutdown());
      readToken = undefined;
      unregister();
    },
  };
}

function unregister(): void {
  isOn = false;
  for (const api of [trace, propagation, context, diag]) api.disable();
}

/** Replaces Jaeger's old Thrift endpoint. Since version 1.35 Jaeger accepts OTLP on port 4318. */
export function otlpEndpoint(configured: string, log?: Pick<Log, 'warn'>): string {
  const url = new URL(configured);
  if (url.port !== JAEGER_THRIFT_PORT) return configured;
  url.port = OTLP_HTTP_PORT;
  url.pathname = '/v1/traces';
  url.search = '';
  log?.warn({ configured, endpoint: url.href }, 'Jaeger Thrift endpoint replaced by OTLP over HTTP');
  return url.href;
}

async function endWithin(timeoutMs: number, ending: Promise<void>): Promise<void> {
  const { promise: timeout, resolve } = Promise.withResolvers<void>();
  const timer = setTimeout(resolve, timeoutMs);
  await Promise.race([ending.catch(() => undefined), timeout]);
  clearTimeout(timer);
}

function diagnosticsTo(log: TracingOptions['log']) {
  const logDetail = (message: string, ...rest: unknown[]) =>
    log?.debug({ detail: rest.map(String) }, `tracing: ${message}`);
  return { error: logDetail, warn: logDetail, info: logDetail, debug: logDetail, verbose: logDetail };
}
