import { type ServerResponse } from 'node:http';
import {
  type Attributes,
  type Context,
  context,
  type Link,
  propagation,
  ROOT_CONTEXT,
  SpanKind,
  SpanStatusCode,
  trace,
} from '@opentelemetry/api';
import { isTracingOn } from './tracing.ts';

const TRACER = 'whoosh';
const STATUS_TEXT_MAX = 200;
const HTTP_SERVER_ERROR_MIN = 500;

/** Kinds of work. The last four are the roles of a span in a message exchange. */
const KINDS = {
  generic: SpanKind.INTERNAL,
  monitor: SpanKind.INTERNAL,
  council: SpanKind.INTERNAL,
  deployment: SpanKind.INTERNAL,
  server: SpanKind.SERVER,
  client: SpanKind.CLIENT,
  producer: SpanKind.PRODUCER,
  consumer: SpanKind.CONSUMER,
} as const;

export type WorkKind = keyof typeof KINDS;

export interface SpanOptions {
  readonly kind?: WorkKind;
  readonly attributes?: Attributes;
  /** Whether an exception is an error of this work. Default: every exception is one. */
  readonly isError?: (cause: unknown) => boolean;
}

/** Runs `fn` in a span. Records an exception and throws it again. */
export async function inSpan<T>(name: string, options: SpanOptions, fn: () => Promise<T>): Promise<T> {
  if (!isTracingOn()) return await fn();
  const { kind = 'generic', attributes = {}, isError = () => true } = options;
  const spanOptions = { kind: KINDS[kind], attributes: { ...attributes, 'whoosh.kind': kind } };
  return await trace.getTracer(TRACER).startActiveSpan(name, spanOptions, async (span) => {
    try {
      return await fn();
    } catch (cause) {
      const message = cause instanceof Error ? cause.message : String(cause);
      span.recordException(cause instanceof Error ? cause : message);
      if (isError(cause))
        span.setStatus({ code: SpanStatusCode.ERROR, message: message.slice(0, STATUS_TEXT_MAX) });
      throw cause;
    } finally {
      span.end();
    }
  });
}

interface ServedRequest {
  readonly method: string;
  readonly traceparent: string | undefined;
  readonly attributes: Attributes;
  /** The pattern of the path, or undefined when no route matches. Read at the end of the response. */
  readonly routeOf: () => string | undefined;
}

/**
 * Runs the handlers of an HTTP request in its span. The span ends with the response, because only then its route and status are known.
 * A status below 500 is no error of the server.
 */
export function serveInSpan(
  { method, traceparent, attributes, routeOf }: ServedRequest,
  response: ServerResponse,
  handle: () => void,
): void {
  if (!isTracingOn()) return withRemoteTrace(traceparent, handle);
  const parent = remoteContext(traceparent);
  const known = { ...attributes, 'http.request.method': method, 'whoosh.kind': 'server' };
  const span = trace
    .getTracer(TRACER)
    .startSpan(method, { kind: SpanKind.SERVER, attributes: known }, parent);
  response.once('close', () => {
    const route = routeOf();
    if (route !== undefined) span.updateName(`${method} ${route}`).setAttribute('http.route', route);
    // A client can disconnect before it gets a status.
    const status = response.headersSent ? response.statusCode : undefined;
    if (status !== undefined) span.setAttribute('http.response.status_code', status);
    if (status !== undefined && status >= HTTP_SERVER_ERROR_MIN)
      span.setAttribute('error.type', String(status)).setStatus({ code: SpanStatusCode.ERROR });
    span.end();
  });
  context.with(trace.setSpan(parent, span), handle);
}

/** The active trace as a W3C header, for a message or a row that another process handles. Empty outside a trace. */
export function traceHeaders(): { traceparent?: string } {
  const carrier: { traceparent?: string; tracestate?: string } = {};
  propagation.inject(context.active(), carrier);
  return carrier.traceparent === undefined ? {} : { traceparent: carrier.traceparent };
}

/**
 * Records that a message is created, and returns the context that the message carries. `continued` is the trace of the work that the
 * message is about: the message belongs to this trace, with a link to the active span when that is in another one.
 */
export function messageTrace(
  name: string,
  attributes: Attributes,
  continued?: string,
): { traceparent?: string } {
  const { parent, links } = placeIn(continued);
  const span = trace
    .getTracer(TRACER)
    .startSpan(name, { kind: SpanKind.PRODUCER, attributes, links }, parent);
  span.end();
  return context.with(trace.setSpan(parent, span), traceHeaders);
}

/** Adds a span to the trace `work`, with a link to the active one. People then find from the work what had an effect on it. */
export function linkToTrace(work: string | undefined, name: string): void {
  const { parent, links } = placeIn(work);
  if (links.length > 0) trace.getTracer(TRACER).startSpan(name, { links }, parent).end();
}

/** In the trace `continued`, or below the active span when that belongs to the same trace. */
function placeIn(continued: string | undefined): { parent: Context; links: Link[] } {
  const active = trace.getSpanContext(context.active());
  const work = continued === undefined ? undefined : remoteContext(continued);
  if (work === undefined || trace.getSpanContext(work)?.traceId === active?.traceId)
    return { parent: context.active(), links: [] };
  return { parent: work, links: active === undefined ? [] : [{ context: active }] };
}

/** Whether there is an active span that is recorded. */
export function isRecording(): boolean {
  return trace.getActiveSpan()?.isRecording() === true;
}

/** Records work that has ended, as a part of the active span. Does nothing outside of a recorded span. */
export function recordEnded(name: string, attributes: Attributes, durationMs: number): void {
  if (!isRecording()) return;
  const startTime = Date.now() - durationMs;
  trace.getTracer(TRACER).startSpan(name, { kind: SpanKind.CLIENT, attributes, startTime }).end();
}

/** Adds what is only known at the end, such as the status of a response, to the active span. */
export function describeSpan(attributes: Attributes): void {
  trace.getActiveSpan()?.setAttributes(attributes);
}

/** Runs `fn` as part of the trace in `traceparent`. Ignores an invalid value. */
export function withRemoteTrace<T>(traceparent: string | undefined, fn: () => T): T {
  if (traceparent === undefined) return fn();
  return context.with(remoteContext(traceparent), fn);
}

/** Runs `fn` outside of the active trace, such as a loop that goes on after the work that started it. */
export function outsideTrace<T>(fn: () => T): T {
  return context.with(ROOT_CONTEXT, fn);
}

function remoteContext(traceparent: string | undefined): Context {
  return propagation.extract(ROOT_CONTEXT, { traceparent });
}
