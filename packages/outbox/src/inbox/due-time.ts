import { WakeSignal } from '@whoosh/lifecycle';

/** Tells the loop of a consumer when the table may have an entity to take, so that it sends no query in between. */
export class DueTime {
  readonly #changed = new WakeSignal();
  #atMs = 0;

  get isDue(): boolean {
    return this.#atMs <= performance.now();
  }

  /** Wakes the loop. */
  now(): void {
    this.#atMs = 0;
    this.#changed.wake();
  }

  /** For the loop itself, before it sleeps. An earlier time stays. */
  after(delayMs: number): void {
    this.#atMs = Math.min(this.#atMs, performance.now() + delayMs);
  }

  /** Call it before the query, so that a wake-up during the query is kept. */
  clear(): void {
    this.#atMs = Number.POSITIVE_INFINITY;
  }

  /** A worker has become free. That only matters when an entity waits. */
  workerFreed(): void {
    if (this.isDue) this.#changed.wake();
  }

  /** Sleeps until the time has come or has changed, at most `maxMs`. With `isBlocked`, no worker was free to take an entity. */
  async sleep(maxMs: number, signal: AbortSignal, isBlocked: boolean): Promise<void> {
    const untilMs = isBlocked ? maxMs : Math.ceil(this.#atMs - performance.now());
    await this.#changed.sleep(Math.max(1, Math.min(maxMs, untilMs)), signal);
  }
}
