import { setTimeout as wait } from 'node:timers/promises';
import { AwakeTime } from '@whoosh/lifecycle';
import { contactState, LOST_AFTER_MS } from './domain/lost-contact.ts';

const CHECK_INTERVAL_MS = 1_000;

/** When this process last had contact with the orchestrator, the gateway or the pulse. The sleep of the machine does not count. */
export class LastContact implements Disposable {
  readonly #awake = new AwakeTime();
  #lastMs = 0;

  [Symbol.dispose](): void {
    this.#awake[Symbol.dispose]();
  }

  refresh(): void {
    this.#lastMs = this.#awake.ms;
  }

  get silentMs(): number {
    return this.#awake.ms - this.#lastMs;
  }

  /**
   * Resolves with the reason to stop: no contact for too long, or the lease is gone.
   *
   * @param watch.frameAgeMs age of the last beat, which counts as contact too
   * @param watch.ask sends a request to the gateway. Its answer refreshes the contact
   */
  async lost(
    watch: {
      readonly frameAgeMs: () => number | undefined;
      readonly isWanted: () => Promise<boolean>;
      readonly ask: () => Promise<unknown>;
    },
    signal: AbortSignal,
  ): Promise<string> {
    for (;;) {
      await wait(CHECK_INTERVAL_MS, undefined, { signal });
      const state = contactState({ serviceMs: this.silentMs, beatMs: watch.frameAgeMs() });
      if (state === 'lost') {
        return `no contact with orchestrator, gateway or pulse for ${LOST_AFTER_MS / 1_000} s`;
      }
      if (state === 'ask') await watch.ask();
      if (!(await watch.isWanted())) return 'its lease is gone';
    }
  }
}
