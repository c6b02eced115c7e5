export { openLog, type Log } from './log.ts';
export { MetricGroup } from './metric-group.ts';
export { newRegistry } from './metrics.ts';
export {
  describeSpan,
  inSpan,
  isRecording,
  linkToTrace,
  messageTrace,
  outsideTrace,
  recordEnded,
  serveInSpan,
  traceHeaders,
  withRemoteTrace,
  type SpanOptions,
  type WorkKind,
} from './spans.ts';
export { isTracingOn, otlpEndpoint, startTracing, type Tracing, type TracingOptions } from './tracing.ts';
export { Counter, Gauge, Histogram, Registry } from 'prom-client';
