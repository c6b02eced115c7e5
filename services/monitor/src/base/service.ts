import { type Bus } from '@whoosh/bus';
import { type AdvisoryLock, type Connection, type HasWork } from '@whoosh/db';
import { type EntityWriter } from '@whoosh/outbox/entities';
import { type Timers, type WakeSignal } from '@whoosh/lifecycle';
import { type Clock } from '@whoosh/stdx';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { type MonitorMetrics } from './metrics.ts';

/** A job repeats this often while it has work. */
export const SCHEDULE_INTERVAL_MS = 1_000;
export const TRIM_INTERVAL_MS = 3_600_000;

/** What the process offers to every subject. It knows no subject: what one needs of another is an argument of its wiring. */
export interface Service {
  readonly bus: Bus;
  readonly db: Connection;
  readonly writer: EntityWriter;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly newId: () => string;
  readonly log: Log;
  readonly metrics: MonitorMetrics;
  readonly stopping: AbortSignal;
  /** One name always gives the same lock. The names are a contract with replicas of other versions. */
  readonly lockFor: (name: string) => AdvisoryLock;
  /** Runs a job at once, and again after each interval or wake-up. */
  readonly every: (name: string, intervalMs: number, job: () => Promise<unknown>, wake?: WakeSignal) => void;
  /** As `every`, but the job sleeps while it has no work. */
  readonly whileWork: (
    name: string,
    hasWork: HasWork,
    job: () => Promise<unknown>,
    wake?: WakeSignal,
    intervalMs?: number,
  ) => void;
  /** Stopping waits for this function, after the later jobs have ended and before the earlier locks are released. */
  readonly onStop: (wait: () => Promise<void>) => void;
}
