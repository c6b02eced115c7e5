import { type RequestHandler } from 'express';
import { principalName } from '@whoosh/contracts';
import { type Log, traceHeaders, withRemoteTrace } from '@whoosh/lifecycle/telemetry';
import { type GatewayMetrics } from '../metrics.ts';
import { stateOf } from './request-state.ts';

/** Counts each request and measures its duration, by route. */
export function countRequests(metrics: GatewayMetrics): RequestHandler {
  return (request, response, next) => {
    const startedAt = performance.now();
    response.once('close', () => {
      const { route } = stateOf(request);
      const { method } = request;
      metrics.requests.inc({ method, route, status: String(response.statusCode) });
      const isEndless = String(response.getHeader('content-type') ?? '').startsWith('text/event-stream');
      if (!isEndless)
        metrics.requestSeconds.observe({ method, route }, (performance.now() - startedAt) / 1_000);
    });
    next();
  };
}

/** Logs one line per request. Leaves out headers and query, because they can contain secrets. */
export function logRequests(log: Log): RequestHandler {
  return (request, response, next) => {
    const startedAt = performance.now();
    // The event `close` comes outside of the request's trace.
    const { traceparent } = traceHeaders();
    response.once('close', () => {
      const { statusCode: status } = response;
      const level = status >= 500 ? 'warn' : 'debug';
      if (!log.isLevelEnabled(level)) return;
      const { identity, route, requestId } = stateOf(request);
      const caller = identity.known ? principalName(identity.caller) : undefined;
      const ms = Math.round(performance.now() - startedAt);
      const fields = { request_id: requestId, method: request.method, route, status, caller, ms };
      withRemoteTrace(traceparent, () =>
        log[level](fields, status >= 500 ? 'request failed' : 'request handled'),
      );
    });
    next();
  };
}
