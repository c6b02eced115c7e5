import { setTimeout as wait } from 'node:timers/promises';
import { type Bus } from '@whoosh/bus';
import { type Principal, type RequestOf, usage } from '@whoosh/contracts';
import { backoffMs } from '@whoosh/stdx';
import { type Log } from '../http/error-handler.ts';

/** When all attempts fail, the orchestrator counts the reservation in full. */
const SETTLE_ATTEMPTS_MAX = 4;
const SETTLE_BACKOFF = { baseMs: 250, maxMs: 2_000 };

/** Reserves the cost of a model call and settles it. */
export class CallBudget {
  readonly #bus: Bus;
  readonly #log: Log;
  readonly #settling = new Set<Promise<void>>();

  constructor(bus: Bus, log: Log) {
    this.#bus = bus;
    this.#log = log;
  }

  /** Returns false when the call was reserved before, by this or another gateway. */
  async reserve(call: RequestOf<typeof usage.reserveUsage>, principal: Principal): Promise<boolean> {
    return (await this.#bus.call(usage.reserveUsage, call, { principal })).is_repeated !== true;
  }

  /** Settles in the background, because the agent needs no answer. */
  settle(id: string, tokens: usage.TokenCounts, principal: Principal): void {
    const settling = this.#settle(id, tokens, principal).finally(() => this.#settling.delete(settling));
    this.#settling.add(settling);
  }

  /** Resolves when all calls that have ended are settled. */
  async settled(): Promise<void> {
    await Promise.all(this.#settling);
  }

  async #settle(id: string, tokens: usage.TokenCounts, principal: Principal): Promise<void> {
    for (let attempt = 1; ; attempt += 1) {
      try {
        await this.#bus.call(usage.settleUsage, { id, tokens }, { principal });
        return;
      } catch (cause) {
        if (attempt >= SETTLE_ATTEMPTS_MAX) {
          this.#log.warn(
            { err: cause, model_call: id },
            'model call not settled, its reservation counts in full',
          );
          return;
        }
        await wait(backoffMs(SETTLE_BACKOFF, attempt, Math.random()));
      }
    }
  }
}
