import { type Bus, type CallContext } from '@whoosh/bus';
import { backbeat, CallError, type Principal, type ReplyOf, type RequestOf } from '@whoosh/contracts';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { requireAdmin } from './domain/may-conduct.ts';
import { type Slo } from './domain/objectives.ts';
import { type TempoRange } from './domain/tempo.ts';
import { type BeatDriverThread } from './beat-driver-thread.ts';
import { type DriverReply, type DriverSnapshot } from './beat-driver/messages.ts';

type TempoAccepted = ReplyOf<typeof backbeat.setTempo>;

export interface PulseOptions {
  readonly cluster: string;
  readonly node: string;
  readonly driver: BeatDriverThread;
  readonly startedAtMs: number;
  /** Whether the beats of this node meet the service objectives. */
  readonly slo: () => Record<Slo, boolean>;
  /** An admin token is configured, so only admins may change the tempo. */
  readonly isGuarded: boolean;
  readonly log: Log;
}

type TempoRequest = RequestOf<typeof backbeat.setTempo>;

/** Longer than a commit, and shorter than the timeout of callers. */
const FORWARD_TIMEOUT_MS = 3_000;
/** During an election, a call waits this long for the new leader. */
const ELECTION_PATIENCE_MS = 1_000;
const ELECTION_CHECK_MS = 25;

/**
 * The calls of pulse, over NATS and HTTP. The leader executes them, other nodes forward them to the leader.
 */
export class Pulse {
  readonly #options: PulseOptions;
  #bus: Bus | undefined;

  constructor(options: PulseOptions) {
    this.#options = options;
  }

  /** Serves the calls of the cluster. Forwarded calls arrive on a subject of this node. */
  serve(bus: Bus): void {
    this.#bus = bus;
    const { cluster, node } = this.#options;
    const tempo = backbeat.setTempo.subject.at({ cluster });
    const cancel = backbeat.cancelRamp.subject.at({ cluster });
    const require = ({ principal }: CallContext): void => requireAdmin(this.#options.isGuarded, principal);
    bus.serveAt(tempo, backbeat.setTempo, (change, call) => {
      require(call);
      return this.setTempo(change, call.principal);
    });
    bus.serveAt(cancel, backbeat.cancelRamp, (_, call) => {
      require(call);
      return this.cancelRamp(call.principal);
    });
    const status = backbeat.getPulseStatus.subject.at({ cluster });
    for (const at of [status, `${status}.${backbeat.nodeToken(node)}`]) {
      bus.serveAt(at, backbeat.getPulseStatus, () => this.status());
    }
    bus.serveAt(`${tempo}.${backbeat.nodeToken(node)}`, backbeat.setTempo, (change, call) => {
      require(call);
      return this.#setTempoHere(change);
    });
    bus.serveAt(`${cancel}.${backbeat.nodeToken(node)}`, backbeat.cancelRamp, (_, call) => {
      require(call);
      return this.#cancelRampHere();
    });
  }

  async status(): Promise<backbeat.PulseStatus> {
    const reply = await this.#options.driver.ask({ op: 'snapshot' });
    if (reply.kind !== 'snapshot') throw failureOf(reply);
    return this.#statusOf(reply.snapshot);
  }

  /** `by` is the caller. A forwarded change names it to the leader. */
  async setTempo(change: TempoRequest, by: Principal | undefined): Promise<TempoAccepted> {
    const accepted = await this.#atLeader(
      () => this.#setTempoHere(change),
      (bus, leader) =>
        bus.callAt(
          `${backbeat.setTempo.subject.at({ cluster: this.#options.cluster })}.${backbeat.nodeToken(leader)}`,
          backbeat.setTempo,
          change,
          { timeoutMs: FORWARD_TIMEOUT_MS, principal: by },
        ),
    );
    const { reason = null, ...wish } = change;
    this.#options.log.info({ ...wish, reason, by: nameOf(by), at_beat: accepted.at_beat }, 'tempo changes');
    return accepted;
  }

  async cancelRamp(by: Principal | undefined): Promise<{ cancelled: boolean }> {
    const reply = await this.#atLeader(
      () => this.#cancelRampHere(),
      (bus, leader) =>
        bus.callAt(
          `${backbeat.cancelRamp.subject.at({ cluster: this.#options.cluster })}.${backbeat.nodeToken(leader)}`,
          backbeat.cancelRamp,
          {},
          { timeoutMs: FORWARD_TIMEOUT_MS, principal: by },
        ),
    );
    if (reply.cancelled) this.#options.log.info({ by: nameOf(by) }, 'ramp cancelled');
    return reply;
  }

  async #atLeader<Reply>(
    here: () => Promise<Reply>,
    there: (bus: Bus, leader: string) => Promise<Reply>,
  ): Promise<Reply> {
    const leader = await this.#leader();
    if (leader === this.#options.node) return here();
    if (this.#bus === undefined)
      throw new CallError('unavailable', 'no NATS connection, so the leader cannot be reached');
    return there(this.#bus, leader);
  }

  async #leader(): Promise<string> {
    const deadline = performance.now() + ELECTION_PATIENCE_MS;
    for (;;) {
      const reply = await this.#options.driver.ask({ op: 'snapshot' });
      if (reply.kind !== 'snapshot') throw failureOf(reply);
      if (reply.snapshot.leader !== null) return reply.snapshot.leader;
      if (performance.now() > deadline) throw new CallError('unavailable', 'the cluster has no leader');
      await new Promise((resolve) => setTimeout(resolve, ELECTION_CHECK_MS));
    }
  }

  async #setTempoHere({ tempo_bpm, ramp }: TempoRequest): Promise<TempoAccepted> {
    const reply = await this.#options.driver.ask({ op: 'set_tempo', tempoBpm: tempo_bpm, ramp });
    if (reply.kind !== 'tempo') throw failureOf(reply);
    const { tempoBpm, targetBpm, atBeat, atMs, ramp: isRamp } = reply.taken;
    return {
      tempo_bpm: tempoBpm,
      target_bpm: targetBpm,
      at_beat: atBeat,
      at: new Date(Math.round(atMs)).toISOString(),
      ramp: isRamp,
    };
  }

  async #cancelRampHere(): Promise<{ cancelled: boolean }> {
    const reply = await this.#options.driver.ask({ op: 'cancel_ramp' });
    if (reply.kind !== 'ramp_cancelled') throw failureOf(reply);
    return { cancelled: reply.cancelled };
  }

  #statusOf(snapshot: DriverSnapshot): backbeat.PulseStatus {
    const { cluster, node, startedAtMs } = this.#options;
    const { beat } = snapshot;
    return {
      cluster,
      node,
      role: snapshot.role,
      term: snapshot.term,
      leader: snapshot.leader,
      epoch: snapshot.epoch,
      beat_index: beat?.index ?? null,
      phase: beat?.phase ?? null,
      downbeat: beat?.downbeat ?? null,
      tempo_bpm: snapshot.tempoBpm,
      target_bpm: snapshot.targetBpm,
      ramp: rampOf(snapshot.ramp),
      tempo_range: rangeOf(snapshot.tempoRange),
      ramp_range: rangeOf(snapshot.rampRange),
      bar_length: snapshot.barLength,
      window_id: beat?.windowId ?? null,
      hlc: snapshot.hlc,
      drift_ms: snapshot.driftMs,
      jitter_ms: snapshot.jitterMs,
      degraded: snapshot.degraded,
      reason: snapshot.reason,
      peers: [...snapshot.peers],
      nats: [...snapshot.nats],
      slo: this.#options.slo(),
      uptime_seconds: (performance.now() - startedAtMs) / 1_000,
    };
  }
}

function nameOf(by: Principal | undefined): string {
  return by === undefined ? 'anybody' : `${by.kind}:${by.id}`;
}

function rampOf(ramp: DriverSnapshot['ramp']): backbeat.PulseStatus['ramp'] {
  const next = ramp?.steps[0];
  if (ramp === null || next === undefined) return null;
  const steps = ramp.steps.map(({ tempoBpm, atBeat }) => ({ tempo_bpm: tempoBpm, at_beat: atBeat }));
  return { target_bpm: ramp.targetBpm, next_bpm: next.tempoBpm, at_beat: next.atBeat, steps };
}

function rangeOf(range: TempoRange | null): { min_bpm: number; max_bpm: number } | null {
  return range && { min_bpm: range.minBpm, max_bpm: range.maxBpm };
}

function failureOf(reply: DriverReply): CallError {
  switch (reply.kind) {
    case 'out_of_range': {
      const { minBpm, maxBpm } = reply.range;
      return new CallError(
        'conflict',
        `from ${reply.presentBpm} BPM the tempo may go to ${minBpm} … ${maxBpm} BPM`,
        {
          details: { tempo_bpm: reply.presentBpm, min_bpm: minBpm, max_bpm: maxBpm },
        },
      );
    }
    case 'elsewhere':
      return new CallError('unavailable', 'The leader has just changed. Try again.');
    case 'unavailable':
      return new CallError('unavailable', reply.reason);
    case 'snapshot':
    case 'tempo':
    case 'ramp_cancelled':
      return new CallError('internal', 'unexpected answer of the beat driver');
  }
}
