import { type tasks } from '@whoosh/contracts';
import { AwakeTime } from '@whoosh/lifecycle';
import { type Failure } from '@whoosh/agent-profiles/providers';
import { isoTime } from '@whoosh/stdx';
import { type ProviderWatcher } from '../coding-agent/coding-agent.ts';
import { isPassing, isWorthShowing } from '../coding-agent/domain/failed-call.ts';

const CHECK_INTERVAL_MS = 1_000;
/** A report expires after three minutes. */
const REPORT_INTERVAL_MS = 60_000;
const REASON_CHARACTERS_MAX = 500;
/** After this time without a call, the agent has turned to something else. The gateway gives a silent provider ten minutes. */
const WITHOUT_CALL_MS_MAX = 12 * 60_000;

/** Stores the wait for the issue and the page. Null: it has ended. */
export type ReportWait = (wait: tasks.ProviderWait | null) => Promise<unknown>;

/** Follows how long an agent waits for its model provider, also across its restarts, and tells people about a long wait. */
export class ProviderWait implements ProviderWatcher, Disposable {
  readonly #send: ReportWait;
  readonly #awake = new AwakeTime();
  readonly #timer = setInterval(() => this.#step(), CHECK_INTERVAL_MS).unref();
  /** The first failure after the last complete answer. */
  #began: { readonly at: number; readonly awakeMs: number } | undefined;
  /** Undefined while the model generates. */
  #newest: { readonly failure: Failure; readonly awakeMs: number } | undefined;
  #reportedAtMs: number | undefined;
  #reports: Promise<unknown> = Promise.resolve();
  #reason = '';
  #steppedMs = 0;
  #totalMs = 0;

  constructor(send: ReportWait) {
    this.#send = send;
  }

  /** Why the agent waits now. */
  get failure(): Failure | undefined {
    return this.#newest?.failure;
  }

  /** The duration of the present outage. */
  get waitedMs(): number {
    return this.#began === undefined ? 0 : this.#awake.ms - this.#began.awakeMs;
  }

  /** The duration of all waits. This time is no work. */
  get totalMs(): number {
    return this.#totalMs;
  }

  onAnswer(failure: Failure | undefined): void {
    // A limit of WHOOSH itself says nothing about the provider.
    if (failure?.kind === 'ours' && !isPassing(failure)) return;
    this.#step();
    const awakeMs = this.#awake.ms;
    this.#newest = failure !== undefined && isPassing(failure) ? { failure, awakeMs } : undefined;
    if (this.#newest !== undefined) this.#began ??= { at: Date.now(), awakeMs };
    this.#step();
  }

  onServed(): void {
    this.onAnswer(undefined);
    this.#began = undefined;
  }

  /** The agent makes no call for this time. */
  onPause(failure: Failure, ms: number): void {
    this.onAnswer(failure);
    this.#newest = { failure, awakeMs: this.#awake.ms + ms };
  }

  [Symbol.dispose](): void {
    this.onServed();
    clearInterval(this.#timer);
    this.#awake[Symbol.dispose]();
  }

  #step(): void {
    const nowMs = this.#awake.ms;
    if (this.#newest !== undefined) this.#totalMs += nowMs - this.#steppedMs;
    this.#steppedMs = nowMs;
    if (this.#newest !== undefined && nowMs - this.#newest.awakeMs > WITHOUT_CALL_MS_MAX)
      this.#newest = this.#began = undefined;
    const { failure } = this;
    const isShown = this.#reportedAtMs !== undefined;
    if (failure === undefined || this.#began === undefined) {
      if (isShown) this.#report(null);
      return;
    }
    const now = Date.now();
    const isDue = isShown
      ? nowMs - (this.#reportedAtMs ?? 0) >= REPORT_INTERVAL_MS
      : isWorthShowing(failure, { waitedMs: this.waitedMs, now });
    if (!isDue) return;
    const { endsAt = 0 } = failure;
    // Each change edits a comment, and providers put counters into their reasons.
    const [before, after] = [this.#reason, failure.reason].map((text) => text.replaceAll(/[\d.]+m?s?/g, ''));
    const reason = (this.#reason = before === after ? this.#reason : failure.reason);
    const until = endsAt > now + REPORT_INTERVAL_MS ? isoTime(endsAt) : null;
    this.#report({
      reason: reason.slice(0, REASON_CHARACTERS_MAX).toWellFormed(),
      since: isoTime(this.#began.at),
      until,
    });
  }

  /** Reports are sent in their order, so that no late report follows the end. The next report replaces a lost one. */
  #report(wait: tasks.ProviderWait | null): void {
    this.#reportedAtMs = wait === null ? undefined : this.#awake.ms;
    this.#reports = this.#reports.then(async () => this.#send(wait)).catch(() => undefined);
  }
}
