import { type LinkCounters } from '@whoosh/backbeat-sdk';
import { Counter, Gauge, Histogram, type Registry } from '@whoosh/lifecycle/telemetry';

/** The metrics of the gateway. The bus and the process add their own. */
export class GatewayMetrics {
  readonly requests: Counter<'method' | 'route' | 'status'>;
  readonly requestSeconds: Histogram<'method' | 'route'>;
  readonly refusedByRate: Counter<'limit'>;
  readonly unknownFields: Counter<'route'>;
  readonly modelCalls: Counter<'provider' | 'status'>;
  readonly deliveries: Counter<'result'>;
  readonly readers: Gauge;
  readonly readersCut: Counter<'reason'>;
  readonly invalidMessages: Counter;

  constructor(registry: Registry, link: LinkCounters | undefined) {
    const registers = [registry];
    this.requests = new Counter({
      name: 'gateway_http_requests_total',
      help: 'HTTP requests by method, route and status.',
      labelNames: ['method', 'route', 'status'],
      registers,
    });
    this.requestSeconds = new Histogram({
      name: 'gateway_http_request_seconds',
      help: 'Duration of HTTP requests, without event streams.',
      labelNames: ['method', 'route'],
      // Most requests are one call over NATS, about 1 ms. The last bucket is the deadline of a call.
      buckets: [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5],
      registers,
    });
    this.refusedByRate = new Counter({
      name: 'gateway_rate_limited_total',
      help: 'Requests rejected by a rate limit.',
      labelNames: ['limit'],
      registers,
    });
    this.unknownFields = new Counter({
      name: 'gateway_unknown_fields_total',
      help: 'Unknown fields in requests of agents. The gateway ignores them.',
      labelNames: ['route'],
      registers,
    });
    this.modelCalls = new Counter({
      name: 'gateway_model_calls_total',
      help: 'Relayed model calls by provider and the status of its response.',
      labelNames: ['provider', 'status'],
      registers,
    });
    this.deliveries = new Counter({
      name: 'gateway_webhook_deliveries_total',
      help: 'Webhook deliveries: stored, duplicate, wrong_signature, refused or failed.',
      labelNames: ['result'],
      registers,
    });
    this.readers = new Gauge({
      name: 'gateway_event_readers',
      help: 'Open event streams.',
      registers,
    });
    this.readersCut = new Counter({
      name: 'gateway_event_readers_cut_total',
      help: 'Event streams that the gateway closed, because the client was too slow or its token expired.',
      labelNames: ['reason'],
      registers,
    });
    this.invalidMessages = new Counter({
      name: 'gateway_invalid_messages_total',
      help: 'BarReports and StatusClaims that do not match their schema.',
      registers,
    });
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
