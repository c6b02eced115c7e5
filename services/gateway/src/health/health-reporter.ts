import { type Bus, findSilentRelayed, type MetricsRelay } from '@whoosh/bus';
import { type gateway } from '@whoosh/contracts';
import { type BeatHealth, detailsBody, healthBody, readinessBody } from '../domain/health.ts';
import { type BeatSubscriber } from '../events/beat-subscriber.ts';

/** A process that does not answer within this time counts as missing. */
const DISCOVERY_MS = 400;
/** Asks the services at most once in this time, because several probes can call often. */
const KEPT_MS = 2_000;

export interface Installation {
  /** The proxy of agents in containers. It has no connection to NATS, so the gateway asks it over HTTP. */
  readonly egress?: MetricsRelay | undefined;
  readonly startedBy?: gateway.StartedBy | undefined;
}

/** Creates the three health responses from the reports of all processes in `$SRV.STATS`. */
export class HealthReporter {
  readonly #bus: Bus;
  readonly #beats: BeatSubscriber;
  readonly #version: string;
  readonly #installation: Installation;
  #found: { readonly atMs: number; readonly replicas: Promise<gateway.ReplicaHealth[]> } | undefined;

  constructor(
    { bus, beats, version }: { bus: Bus; beats: BeatSubscriber; version: string },
    { egress, startedBy }: Installation = {},
  ) {
    this.#installation = { egress, startedBy };
    this.#bus = bus;
    this.#beats = beats;
    this.#version = version;
  }

  health() {
    return healthBody(this.#version, this.#beat());
  }

  async readiness() {
    const isConnected = this.#bus.isConnected();
    return readinessBody(isConnected, isConnected ? await this.#replicas() : []);
  }

  async details() {
    const isBusConnected = this.#bus.isConnected();
    const { egress, startedBy } = this.#installation;
    const [replicas, silentProxy] = await Promise.all([
      isBusConnected ? this.#replicas() : [],
      egress && findSilentRelayed(egress),
    ]);
    return detailsBody({
      silentProxy,
      startedBy,
      version: this.#version,
      nowMs: Date.now(),
      isBusConnected,
      beat: this.#beat(),
      replicas,
    });
  }

  #beat(): BeatHealth {
    const { enabled, connected, beat_index, target_bpm } = this.#beats.status();
    return { enabled, connected, currentBeat: beat_index, currentTempo: target_bpm };
  }

  async #replicas(): Promise<gateway.ReplicaHealth[]> {
    const nowMs = performance.now();
    if (this.#found === undefined || nowMs - this.#found.atMs > KEPT_MS) {
      this.#found = { atMs: nowMs, replicas: this.#discover() };
    }
    return this.#found.replicas;
  }

  async #discover(): Promise<gateway.ReplicaHealth[]> {
    // The connection to NATS can fail during the request. Then no process has answered.
    const found = await this.#bus.discover(DISCOVERY_MS).catch(() => []);
    return found.map(({ name, id, version, started, health }) => ({
      service: name,
      instance: id,
      version,
      started,
      status: health?.status ?? 'unknown',
      dependencies: health?.dependencies ?? {},
      details: health?.details ?? {},
    }));
  }
}
