import { type Env } from '../run/dev-settings.ts';

/** A timer cannot wait longer. */
const TIMER_MS_MAX = 2 ** 31 - 1;

/** Ends a demo that makes no progress. `DEMO_DEADLINE_SECONDS` replaces this rule with a fixed time. */
export class DemoLimit implements Disposable {
  readonly #reached = new AbortController();
  readonly signal: AbortSignal = this.#reached.signal;
  readonly #seen = new Set<string>();
  readonly #isFixed: boolean;
  readonly #ms: number;
  #timer: NodeJS.Timeout | undefined;

  constructor({ DEMO_DEADLINE_SECONDS: seconds }: Env, stallMsMax: number) {
    this.#isFixed = Boolean(seconds);
    this.#ms = seconds ? Number(seconds) * 1_000 : stallMsMax;
    if (!(this.#ms > 0)) throw new Error('DEMO_DEADLINE_SECONDS is a number of seconds greater than 0');
  }

  get reason(): string {
    return `${this.#isFixed ? 'not done within' : 'no progress for'} ${this.#ms / 1_000} s`;
  }

  get advice(): string {
    return this.#isFixed
      ? 'Raise DEMO_DEADLINE_SECONDS, or remove it: then the demo runs as long as it makes progress.'
      : 'If this machine is only very slow, DEMO_DEADLINE_SECONDS=7200 gives the demo two hours instead.';
  }

  /** Only a fixed time includes the start of the servers. Otherwise their own limits apply, until the first progress. */
  begin(): void {
    if (this.#isFixed) this.#restart();
  }

  /** A step that was seen before is no progress, so that a loop ends too. */
  note(step: string): void {
    if (this.#isFixed || this.#seen.has(step)) return;
    this.#seen.add(step);
    this.#restart();
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#timer);
  }

  #restart(): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#reached.abort(), Math.min(this.#ms, TIMER_MS_MAX)).unref();
  }
}
