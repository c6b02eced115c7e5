import { pause } from '@whoosh/lifecycle';
import { backoffCeilingMs, type Backoff } from '@whoosh/stdx';

/** Whether one receiver accepts events. While it is down, its events wait together instead of failing one after another. */
export class ReceiverState {
  #failures = 0;
  #pausedUntilMs = 0;
  #heldUntilMs = 0;
  #problem: string | undefined;

  /** Why the last event was not delivered. Undefined while the receiver works. */
  get problem(): string | undefined {
    return this.#problem;
  }

  succeeded(): void {
    this.#failures = 0;
    this.#pausedUntilMs = 0;
    this.#problem = undefined;
  }

  failed(reason: string): void {
    this.#problem = reason;
  }

  /** Pauses the receiver and returns for how many whole milliseconds. Requests that fail during a pause do not extend it. */
  pause(nowMs: number, backoff: Backoff): number {
    if (nowMs >= this.#pausedUntilMs) {
      this.#failures += 1;
      this.#pausedUntilMs = nowMs + backoffCeilingMs(backoff, this.#failures);
    }
    return Math.ceil(this.#pausedUntilMs - nowMs);
  }

  /** Begins a pause that the receiver has asked for. The success of another request does not end it. */
  hold(nowMs: number, waitMs: number): void {
    this.#heldUntilMs = Math.max(this.#heldUntilMs, nowMs + waitMs);
  }

  /** The rest of such a pause, in whole milliseconds. */
  heldMs(nowMs: number): number {
    return Math.max(0, Math.ceil(this.#heldUntilMs - nowMs));
  }

  /** Resolves when the receiver is not paused, or when `signal` aborts. */
  async pauseOver(nowMs: number, signal: AbortSignal): Promise<void> {
    const waitMs = Math.max(this.#pausedUntilMs, this.#heldUntilMs) - nowMs;
    if (waitMs > 0) await pause(waitMs, signal);
  }
}
