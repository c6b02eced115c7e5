import { type BeatListener } from '@whoosh/backbeat-sdk';
import { type Clock } from '@whoosh/stdx';
import { backbeatGate, chorusGate, type Gate, kachingGate } from './domain/gates.ts';
import { type Limit, limitMs } from '../time/domain/limits.ts';
import { type AgentStore } from '../agents/store.ts';

export interface HealthGatesOptions {
  /** Undefined when BACKBEAT is disabled: then its gate is left out. */
  readonly beat: BeatListener | undefined;
  readonly beatMs: () => number | undefined;
  readonly agents: AgentStore;
  /** Undefined: the gate is left out. */
  readonly kachingUrl: string | undefined;
  readonly clock: Clock;
}

/** Agents that were silent for longer have left, and count no more. */
const SEEN_WITHIN: Limit = { msMin: 300_000, beats: 20 };
/** Shorter than the deadline of a call, which shows the gates. */
const KACHING_TIMEOUT_MS = 3_000;

/** Observes what the health gates judge, besides the agents of a wave. */
export class HealthGates {
  readonly #options: HealthGatesOptions;

  constructor(options: HealthGatesOptions) {
    this.#options = options;
  }

  async check(): Promise<Gate[]> {
    const { beat, kachingUrl } = this.#options;
    const [chorus, kaching] = await Promise.all([
      this.#checkChorus(),
      kachingUrl === undefined ? undefined : requestHealth(kachingUrl).then(kachingGate),
    ]);
    return [...(beat === undefined ? [] : [this.#checkBeat(beat)]), chorus, ...(kaching ? [kaching] : [])];
  }

  #checkBeat(beat: BeatListener): Gate {
    const { connected: isConnected, lastFrameAgeMs: lastBeatAgeMs } = beat.health();
    const { offsetMs } = beat.drift();
    return backbeatGate({ isConnected, beatMs: this.#options.beatMs(), lastBeatAgeMs, offsetMs });
  }

  async #checkChorus(): Promise<Gate> {
    const { agents, clock, beatMs } = this.#options;
    return chorusGate(await agents.countSeenSince(clock.now() - limitMs(SEEN_WITHIN, beatMs())));
  }
}

async function requestHealth(url: string): Promise<{ status: number } | { error: string }> {
  try {
    const response = await fetch(`${url.replace(/\/+$/, '')}/health`, {
      signal: AbortSignal.timeout(KACHING_TIMEOUT_MS),
      redirect: 'manual',
    });
    await response.body?.cancel();
    return { status: response.status };
  } catch (cause) {
    const { message, cause: reason } = cause as Error;
    return { error: reason instanceof Error ? reason.message : message };
  }
}
