import { type RequestHandler } from 'express';
import { serveInSpan } from '@whoosh/lifecycle/telemetry';
import { SPANS_PATH } from '../routes/spans.ts';
import { NO_ROUTE, stateOf } from './request-state.ts';

/** Opens the span of each request before the other handlers run. So everything that they log and call belongs to its trace. */
export const traceRequests: RequestHandler = (request, response, next) => {
  const { method, path, protocol } = request;
  // Each of these requests would add a trace about traces.
  if (path === SPANS_PATH) {
    next();
    return;
  }
  const state = stateOf(request);
  const served = {
    method,
    traceparent: request.get('traceparent'),
    attributes: { 'url.path': path, 'url.scheme': protocol, 'request.id': state.requestId },
    routeOf: () => (state.route === NO_ROUTE ? undefined : state.route),
  };
  serveInSpan(served, response, next);
};
