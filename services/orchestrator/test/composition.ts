/** Starts the orchestrator in this process, with a clock that a test can advance. */
import { type AgentProfile } from '@whoosh/agent-profiles';
import { type BeatListener, listenToBeats } from '@whoosh/backbeat-sdk';
import { type SignaturePolicy } from '@whoosh/beat-signatures';
import { claimSignatures } from '@whoosh/beat-signatures/claims';
import { Secret } from '@whoosh/lifecycle/config';
import { type Clock } from '@whoosh/stdx';
import { newRegistry, type Registry } from '@whoosh/lifecycle/telemetry';
import { quietLog } from '@whoosh/testkit';
import { type DiscoverySettings } from '../src/discovery/agent-discovery.ts';
import { DockerClient } from '../src/docker/docker-client.ts';
import { startOrchestrator } from '../src/orchestrator.ts';
import { type AgentRuntime } from '../src/runtime/agent-runtime.ts';
import { readPrices } from '../src/usage/price-files.ts';
import { CLUSTER, JWT_SECRET, type TestEnvironment } from './test-environment.ts';

export class MovableClock implements Clock {
  #aheadMs = 0;
  #setMs = 0;

  now(): number {
    return Date.now() + this.#aheadMs + this.#setMs;
  }
  /** Time passes. */
  advance(ms: number): void {
    this.#aheadMs += ms;
  }
  /** Somebody sets the wall clock forward, or back with a negative number. */
  set(ms: number): void {
    this.#setMs += ms;
  }
  /** The wall clock minus the monotonic clock. */
  offsetMs(): number {
    return Date.now() - performance.now() + this.#setMs;
  }
}

interface Composition extends AsyncDisposable {
  readonly beat: BeatListener;
  readonly registry: Registry;
}

export async function startComposition(
  environment: TestEnvironment,
  over: {
    clock?: MovableClock;
    runtime?: AgentRuntime;
    instance?: string;
    signatures?: SignaturePolicy;
    profiles?: readonly AgentProfile[];
    /** The value of `WHOOSH_MODEL_PRICES`. */
    prices?: string;
    docker?: DockerClient;
    discovery?: DiscoverySettings;
  } = {},
): Promise<Composition> {
  const bus = await environment.newBus('orchestrator');
  const beat = await listenToBeats({ bus, clusterId: CLUSTER, signatures: over.signatures });
  const registry = newRegistry('orchestrator');
  const service = await startOrchestrator({
    bus,
    db: environment.db,
    databaseUrl: new Secret(environment.databaseUrl),
    beat,
    cluster: CLUSTER,
    signatures: claimSignatures(over.signatures),
    runtime: over.runtime,
    docker: over.docker ?? new DockerClient('unix:///nowhere/docker.sock'),
    discovery: over.discovery ?? { method: 'swarm', service: 'chorus', network: 'chorus_net' },
    image: 'agent:test',
    profiles: over.profiles ?? [],
    usage: { limits: {}, prices: readPrices(over.prices ?? '') },
    jwtSecret: new Secret(JWT_SECRET),
    instance: over.instance ?? 'one',
    stopping: new AbortController().signal,
    log: quietLog(),
    registry,
    ...(over.clock && { clock: over.clock, clockOffsetMs: () => over.clock?.offsetMs() ?? 0 }),
  });
  return {
    beat,
    registry,
    [Symbol.asyncDispose]: async () => {
      await service[Symbol.asyncDispose]();
      await beat.close();
      await bus[Symbol.asyncDispose]();
    },
  };
}
