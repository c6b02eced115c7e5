import { type LinkCounters } from '@whoosh/backbeat-sdk';
import { Counter, MetricGroup, type Registry } from '@whoosh/lifecycle/telemetry';

/** The metrics of the gateway. The bus and the process add their own. */
export class GatewayMetrics extends MetricGroup {
  readonly requests = this.counter(
    'gateway_http_requests_total',
    'HTTP requests by method, route and status.',
    ['method', 'route', 'status'],
  );
  readonly requestSeconds = this.histogram(
    'gateway_http_request_seconds',
    'Duration of HTTP requests, without event streams.',
    // Most requests are one call over NATS, about 1 ms. The last bucket is the deadline of a call.
    [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5],
    ['method', 'route'],
  );
  readonly refusedByRate = this.counter('gateway_rate_limited_total', 'Requests rejected by a rate limit.', [
    'limit',
  ]);
  readonly unknownFields = this.counter(
    'gateway_unknown_fields_total',
    'Unknown fields in requests of agents. The gateway ignores them.',
    ['route'],
  );
  readonly modelCalls = this.counter(
    'gateway_model_calls_total',
    'Relayed model calls by provider and the status of its response.',
    ['provider', 'status'],
  );
  readonly deliveries = this.counter(
    'gateway_webhook_deliveries_total',
    'Webhook deliveries: stored, duplicate, wrong_signature, refused or failed.',
    ['result'],
  );
  readonly readers = this.gauge('gateway_event_readers', 'Open event streams.');
  readonly readersCut = this.counter(
    'gateway_event_readers_cut_total',
    'Event streams that the gateway closed, because the client was too slow or its token expired.',
    ['reason'],
  );
  readonly invalidMessages = this.counter(
    'gateway_invalid_messages_total',
    'BarReports and StatusClaims that do not match their schema.',
  );

  constructor(registry: Registry, link: LinkCounters | undefined) {
    super(registry);
    if (link) countFrames(registry, link);
  }
}

/** Does not count duplicates (`seen`), because a pulse can publish a beat twice. */
function countFrames(registry: Registry, link: LinkCounters): void {
  const frames = new Counter({
    name: 'gateway_beat_frames_refused_total',
    help: 'Ignored BeatFrames by reason.',
    labelNames: ['reason'],
    registers: [registry],
    collect() {
      const { seen: _seen, ...dropped } = link.dropped;
      const counts = { ...link.refused, ...dropped, late: link.lateFrames };
      frames.reset();
      for (const [reason, count] of Object.entries(counts)) frames.inc({ reason }, count);
    },
  });
}
