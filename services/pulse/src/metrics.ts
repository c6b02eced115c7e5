import { unreachable } from '@whoosh/stdx';
import { Gauge, MetricGroup, type Registry } from '@whoosh/lifecycle/telemetry';
import { Objectives, SLOS } from './domain/objectives.ts';
import { type DriverEvent, type DriverSnapshot } from './beat-driver/messages.ts';

const MS = 1_000;
const JITTER_BUCKETS = [0.000_1, 0.000_2, 0.000_5, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.5];
const DELIVERY_BUCKETS = [0.000_5, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.25, 0.5, 1];

/** The metrics of pulse. The README describes them. */
export class PulseMetrics extends MetricGroup {
  readonly #beats = this.counter('backbeat_beats_total', 'Beats sent by this node');
  readonly #missed = this.counter('backbeat_beats_missed_total', 'Skipped beats that this node reported');
  readonly #jitter = this.histogram(
    'backbeat_pulse_jitter_seconds',
    'How far from its grid time a beat was sent',
    JITTER_BUCKETS,
  );
  readonly #delivery = this.histogram(
    'backbeat_beat_delivery_seconds',
    'From sending a beat to receiving it back',
    DELIVERY_BUCKETS,
  );
  readonly #commit = this.histogram(
    'backbeat_reservation_commit_seconds',
    'From proposing a reservation to its application',
    DELIVERY_BUCKETS,
  );
  readonly #isLeader = this.gauge('backbeat_is_leader', '1 on the node that leads');
  readonly #hasQuorum = this.gauge('backbeat_has_quorum', '1 while this node knows a leader');
  readonly #term = this.gauge('backbeat_raft_term', 'Raft term');
  readonly #tempo = this.gauge('backbeat_current_tempo_bpm', 'Tempo in beats per minute');
  readonly #drift = this.gauge(
    'backbeat_tempo_drift_seconds',
    'Arrival of the last beat against the estimated grid, positive is late',
  );
  readonly #elections = this.counter(
    'backbeat_elections_total',
    'Terms in which this node saw a leader elected',
  );
  readonly #reconnects = this.counter('backbeat_reconnects_total', 'Reconnects to NATS');
  readonly #hedged = this.counter(
    'backbeat_beats_hedged_total',
    'Beats published again on the second connection',
  );
  readonly #copies = this.counter('backbeat_beat_copies_total', 'Received copies');
  readonly #refused = this.counter(
    'backbeat_frames_refused_total',
    'Rejected frames: they do not continue the known ones or belong to another cluster',
    ['reason'],
  );
  readonly #raftRefused = this.counter(
    'backbeat_raft_refused_total',
    'Rejected Raft connections, from peers and by peers',
    ['reason'],
  );
  /** Source of the gauge `backbeat_slo_met` and of the status. */
  readonly objectives = new Objectives();
  #connects = 0;
  #electedTerm = 0;

  constructor(registry: Registry) {
    super(registry);
    const registers = [registry];
    const slo = new Gauge({
      name: 'backbeat_slo_met',
      help: '1 while the objective was met over the last five minutes',
      labelNames: ['slo'],
      registers,
      collect: () => {
        const met = this.objectives.met(performance.now());
        for (const name of SLOS) slo.set({ slo: name }, met[name] ? 1 : 0);
      },
    });
  }

  handle(event: DriverEvent): void {
    switch (event.type) {
      case 'sent':
        this.#beats.inc();
        this.#missed.inc(event.missed);
        this.#jitter.observe(Math.abs(event.lateMs) / MS);
        this.objectives.add('jitter', event.lateMs, performance.now());
        this.#tempo.set(event.tempoBpm);
        return;
      case 'received':
        this.#tempo.set(event.tempoBpm);
        if (event.deliveryMs !== null) {
          this.#delivery.observe(event.deliveryMs / MS);
          this.objectives.add('delivery', event.deliveryMs, performance.now());
        }
        if (event.driftMs !== null) this.#drift.set(event.driftMs / MS);
        return;
      case 'committed':
        this.#commit.observe(event.ms / MS);
        return;
      case 'hedged':
        this.#hedged.inc();
        return;
      case 'ignored':
        if (event.reason === 'seen') this.#copies.inc();
        else this.#refused.inc({ reason: event.reason });
        return;
      case 'raft_refused':
        this.#raftRefused.inc({ reason: event.reason }, event.count);
        return;
      case 'started':
      case 'role':
        this.#show(event.snapshot);
        return;
      case 'answer':
      case 'log':
      case 'reconnected':
      case 'stopped':
        return;
      default:
        unreachable(event);
    }
  }

  /** Counts a connection. The first of each does not count as a reconnect. */
  connected(connections: number): void {
    this.#connects += 1;
    if (this.#connects > connections) this.#reconnects.inc();
  }

  #show({ role, hasQuorum, term, leader, tempoBpm }: DriverSnapshot): void {
    this.#isLeader.set(role === 'leader' ? 1 : 0);
    this.#hasQuorum.set(hasQuorum ? 1 : 0);
    this.#term.set(term);
    if (tempoBpm !== null) this.#tempo.set(tempoBpm);
    if (leader === null || term === this.#electedTerm) return;
    this.#electedTerm = term;
    this.#elections.inc();
  }
}
