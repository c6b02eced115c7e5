import { Counter, Gauge, type Registry } from '../telemetry/index.ts';
import { type ConnectionLimit } from './domain/connection-limits.ts';

export class EgressMetrics {
  /** `rule` is the entry of the allow-list, so that agents cannot create series. */
  readonly connections: Counter<'rule' | 'result'>;
  readonly open: Gauge;
  readonly bytes: Counter<'direction'>;
  readonly ended: Counter<'limit'>;

  constructor(registry: Registry) {
    const registers = [registry];
    this.connections = new Counter({
      name: 'whoosh_egress_connections_total',
      help: 'Requests of agents for outgoing connections, by rule of the allow-list and result: connected, failed, refused, internal (the host leads to an internal address), busy.',
      labelNames: ['rule', 'result'],
      registers,
    });
    this.open = new Gauge({
      name: 'whoosh_egress_open_connections',
      help: 'Outgoing connections of agents that are open now.',
      registers,
    });
    this.bytes = new Counter({
      name: 'whoosh_egress_bytes_total',
      help: 'Bytes of ended outgoing connections, by direction: sent, received.',
      labelNames: ['direction'],
      registers,
    });
    this.ended = new Counter({
      name: 'whoosh_egress_limits_exceeded_total',
      help: 'Outgoing connections that the proxy has closed, by limit: connect, idle, duration, received, sent.',
      labelNames: ['limit'],
      registers,
    });
  }

  countLimit(limit: ConnectionLimit): void {
    this.ended.inc({ limit });
  }
}
