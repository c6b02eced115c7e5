import { type Log } from '@whoosh/lifecycle/telemetry';
import { type InvalidMessage, INVALID_REASONS, type InvalidReason } from './domain/entry.ts';
import { type Applied } from './domain/window-aggregator.ts';
import { type ReverbMetrics } from './metrics.ts';

/** The rate of claims is the mean of this many seconds. */
const RATE_SECONDS = 5;
/** Only every nth claim updates the histogram of the lag, because that costs more than the claim itself. */
const LAG_SAMPLE = 64;

const IS_CLAIM: Readonly<Record<Applied['kind'], boolean>> = {
  added: true,
  copy: true,
  late: true,
  invalid: true,
  rotation: false,
  broken: false,
  closed: false,
  stale_marker: false,
};

/**
 * Counts claims as plain numbers and updates the metrics once a second, because there can be 100,000 claims
 * per second.
 */
export class ClaimStatistics {
  readonly #metrics: ReverbMetrics;
  readonly #log: Pick<Log, 'warn'>;
  readonly #invalid: Record<InvalidReason, number>;
  readonly #invalidTold: Record<InvalidReason, number>;
  readonly #broken = new Map<string, { readonly message: InvalidMessage; count: number; logged: number }>();
  #processed = 0;
  #processedTold = 0;
  #late = 0;
  #lateTold = 0;
  #rates: number[] = [];

  constructor(metrics: ReverbMetrics, log: Pick<Log, 'warn'>) {
    this.#metrics = metrics;
    this.#log = log;
    this.#invalid = Object.fromEntries(INVALID_REASONS.map((reason) => [reason, 0])) as Record<
      InvalidReason,
      number
    >;
    this.#invalidTold = { ...this.#invalid };
  }

  get claimsPerSecond(): number {
    return this.#rates.length === 0 ? 0 : this.#rates.reduce((sum, rate) => sum + rate) / this.#rates.length;
  }

  get invalidByReason(): Readonly<Record<InvalidReason, number>> {
    return { ...this.#invalid };
  }

  /** Invalid messages other than claims, as `kind_reason`. */
  get brokenByKind(): Readonly<Record<string, number>> {
    return Object.fromEntries([...this.#broken].map(([key, { count }]) => [key, count]));
  }

  countInvalid(message: InvalidMessage, count: number): void {
    const key = `${message.what}_${message.reason}`;
    const known = this.#broken.get(key);
    if (known === undefined) this.#broken.set(key, { message, count, logged: 0 });
    else known.count += count;
  }

  record(applied: Applied, storedAtMs: number): void {
    if (applied.kind === 'closed') this.#invalid.ahead += applied.window.ahead;
    if (applied.kind === 'broken') this.countInvalid(applied, 1);
    if (!IS_CLAIM[applied.kind]) return;
    this.#processed += 1;
    if (applied.kind === 'late') this.#late += 1;
    if (applied.kind === 'invalid') this.#invalid[applied.reason] += 1;
    if (this.#processed % LAG_SAMPLE === 1)
      this.#metrics.claimLag.observe(Math.max(0, Date.now() - storedAtMs) / 1_000);
  }

  /** Call it once a second. So a flood of invalid claims causes one line per second and reason. */
  log(): void {
    this.#rates = [...this.#rates, this.#processed - this.#processedTold].slice(-RATE_SECONDS);
    this.#metrics.claimsProcessed.inc(this.#processed - this.#processedTold);
    this.#metrics.claimsLate.inc(this.#late - this.#lateTold);
    for (const reason of INVALID_REASONS) {
      const count = this.#invalid[reason] - this.#invalidTold[reason];
      this.#metrics.claimsInvalid.inc({ reason }, count);
      if (count > 0) this.#log.warn({ reason, count }, 'invalid StatusClaims');
      this.#invalidTold[reason] = this.#invalid[reason];
    }
    this.#tellBroken();
    if (this.#late > this.#lateTold)
      this.#log.warn({ count: this.#late - this.#lateTold }, 'late StatusClaims');
    this.#processedTold = this.#processed;
    this.#lateTold = this.#late;
  }
  #tellBroken(): void {
    for (const known of this.#broken.values()) {
      const count = known.count - known.logged;
      if (count === 0) continue;
      const { what: kind, reason } = known.message;
      this.#metrics.messagesInvalid.inc({ kind, reason }, count);
      // The SDK logs rejected frames itself.
      if (kind !== 'beat') this.#log.warn({ kind, reason, count }, 'invalid messages ignored');
      known.logged = known.count;
    }
  }
}
