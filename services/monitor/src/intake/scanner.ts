import { type AdvisoryLock, type HasWork } from '@whoosh/db';
import { type Timers } from '@whoosh/lifecycle';
import { type Instant } from '@whoosh/stdx';
import { sql } from 'kysely';
import { type Repository } from '../repositories/domain/repository.ts';
import * as repositoryStore from '../repositories/store.ts';
import { dueScan, type ScanOperation, sweepPauseMs } from './domain/scan-schedule.ts';
import { scanRepository, type ScanDeps } from './scan-repository.ts';

export interface ScannerOptions extends ScanDeps {
  readonly lock: AdvisoryLock;
  readonly timers: Timers;
  readonly sweepIntervalMs: number;
  /** Reads all repositories once after the start. */
  readonly fullRescan: boolean;
  /** Called when a scan has ended, so that the next one starts at once. */
  readonly scanNow: () => void;
}

/** Sweeps read much and find little, so they never take the places of first scans and of requested ones. */
const LIMITS = { scan: 2, sweep: 1 } as const;

/**
 * Runs scans beside the poll, so that no repository waits for another one. One replica does this at a time. A second scan of a
 * repository starts only after the first one has ended.
 */
export class Scanner {
  readonly #options: ScannerOptions;
  readonly #running = new Map<string, { kind: keyof typeof LIMITS; ended: Promise<void> }>();
  readonly #rescanned = new Set<string>();
  #recoveredAt: Instant;
  #wasGiteaOk = true;
  /** In monotonic milliseconds. */
  #sweepAfter = 0;

  constructor(options: ScannerOptions) {
    this.#options = options;
    this.#recoveredAt = options.clock.now();
  }

  /** The job also runs during an outage of Gitea, so that it notices the end. */
  readonly hasWork: HasWork = (now) => {
    const { forge, fullRescan, sweepIntervalMs } = this.#options;
    return sql`${fullRescan || forge.state !== 'ok'}::boolean or ${repositoryStore.hasScanCandidates(now, sweepIntervalMs)}`;
  };

  /** Starts the scans that are due and have a free place. Does not wait for their end. */
  async startDue(): Promise<void> {
    const { lock, db, clock, forge, sweepIntervalMs, fullRescan } = this.#options;
    if (!(await lock.tryAcquire())) return;
    const now = clock.now();
    const isOk = forge.state === 'ok';
    if (isOk && !this.#wasGiteaOk) this.#recoveredAt = now;
    this.#wasGiteaOk = isOk;
    const schedule = { now, sweepIntervalMs, recoveredAt: this.#recoveredAt };
    // A scan that ends during this read can still look due in its result.
    const busy = new Set(this.#running.keys());
    const candidates = fullRescan
      ? (await repositoryStore.monitored(db)).toSorted((a, b) => (a.lastSweepAt ?? 0) - (b.lastSweepAt ?? 0))
      : await repositoryStore.scanCandidates(db, now, sweepIntervalMs);
    for (const repository of candidates.filter(({ id }) => !busy.has(id))) {
      const isRescan = fullRescan && !this.#rescanned.has(repository.id);
      const due = dueScan(repository, schedule);
      const operation = isRescan && (due ?? 'sweep') === 'sweep' ? 'manual' : due;
      if (operation !== undefined) this.#start(repository, operation);
    }
  }

  /** Resolves when all scans have ended. They end soon after the monitor begins to stop. */
  async ended(): Promise<void> {
    await Promise.all([...this.#running.values()].map(({ ended }) => ended));
  }

  #start(repository: Repository, operation: ScanOperation): void {
    const kind = operation === 'sweep' ? 'sweep' : 'scan';
    const running = [...this.#running.values()].filter((each) => each.kind === kind).length;
    if (this.#running.has(repository.id) || running >= LIMITS[kind] || this.#options.stopping.aborted) return;
    if (kind === 'sweep') {
      if (this.#options.timers.monotonicMs() < this.#sweepAfter) return;
      this.#sweepAfter =
        this.#options.timers.monotonicMs() + sweepPauseMs(repository, this.#options.sweepIntervalMs);
    }
    const ended = scanRepository(this.#options, repository, operation)
      .finally(() => this.#running.delete(repository.id))
      .then(() => (kind === 'scan' ? this.#options.scanNow() : undefined))
      .catch((error: unknown) =>
        this.#options.log.warn({ err: error, repository: repository.fullName }, 'scan result not stored'),
      );
    this.#rescanned.add(repository.id);
    this.#running.set(repository.id, { kind, ended });
  }
}
