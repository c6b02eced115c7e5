import { setTimeout as wait } from 'node:timers/promises';
import { type Backoff, backoffMs } from '@whoosh/stdx';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { type FleetProfile } from './domain/fleet-profiles.ts';
import { type Rest, RestError } from '@whoosh/deployed-agent';

const PARALLEL_MAX = 8;
const ATTEMPTS_MAX = 20;
const SIGN_OFF_TIMEOUT_MS = 5_000;
const RETRY: Backoff = { baseMs: 250, maxMs: 5_000 };

/** Registers the agents of a fleet, a few at a time, and sets them to `offline` at the end. */
export class FleetRegistrar {
  readonly #rest: Rest;
  readonly #token: string;
  readonly #log: Log;
  readonly #registered: string[] = [];

  constructor(options: { rest: Rest; token: string; log: Log }) {
    this.#rest = options.rest;
    this.#token = options.token;
    this.#log = options.log;
  }

  async register(profiles: readonly FleetProfile[], signal: AbortSignal): Promise<void> {
    await inParallel(profiles, signal, (profile) => this.#register(profile, signal));
    this.#log.info({ agents: this.#registered.length }, 'fleet registered');
  }

  async reportOffline(): Promise<void> {
    const signal = AbortSignal.timeout(SIGN_OFF_TIMEOUT_MS);
    await inParallel(this.#registered, signal, async (agentId) => {
      await this.#rest.setStatus(agentId, 'offline').catch((cause: unknown) => {
        this.#log.debug({ err: cause, agent: agentId }, 'status offline not sent');
      });
    });
  }

  async #register({ agentId, capabilities, model }: FleetProfile, signal: AbortSignal): Promise<void> {
    const body = {
      agent_id: agentId,
      name: agentId,
      role: 'simulated',
      capabilities: [...capabilities],
      model,
    };
    for (let attempt = 1; attempt <= ATTEMPTS_MAX && !signal.aborted; attempt += 1) {
      try {
        await this.#rest.register(body, this.#token);
        this.#registered.push(agentId);
        return;
      } catch (cause) {
        if (!(cause instanceof RestError) || !cause.isRetryable) throw cause;
        const waitMs = cause.retryAfterMs ?? backoffMs(RETRY, attempt, Math.random());
        await wait(waitMs, undefined, { signal });
      }
    }
    this.#log.warn({ agent: agentId, attempts: ATTEMPTS_MAX }, 'agent not registered');
  }
}

async function inParallel<Item>(
  items: readonly Item[],
  signal: AbortSignal,
  work: (item: Item) => Promise<void>,
): Promise<void> {
  const left = items.values();
  const workers = Array.from({ length: Math.min(PARALLEL_MAX, items.length) }, async () => {
    for (const item of left) {
      if (signal.aborted) return;
      await work(item);
    }
  });
  await Promise.all(workers);
}
