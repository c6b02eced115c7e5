import { type Failure, type FailureClass } from '@whoosh/contracts/failures';
import { type Backoff } from '@whoosh/stdx';

/** How often the present message of an entity has failed, and since when. */
export interface FailureRecord {
  readonly failure: FailureClass | null;
  readonly attempts: number;
  readonly failingSince: Date | null;
}

/** What happens to a message that failed. */
export type NextStep =
  /** This entity waits; all others go on. */
  | { readonly kind: 'retry'; readonly attempts: number; readonly backoff: keyof Backoffs }
  | { readonly kind: 'dead_letter'; readonly attempts: number }
  /** The whole consumer waits for the dependency. The attempt does not count. */
  | { readonly kind: 'pause' }
  /** A process with another version takes the message; later messages go on. */
  | { readonly kind: 'defer' };

/** The attempt with this number stores a dead letter when the message or object is at fault. */
export const ATTEMPTS_MAX = 8;
/** A message that fails for longer than this has failed for good. */
export const FAILING_MAX_MS = 24 * 60 * 60 * 1_000;

/** How long an entity waits after a failure, by the class of the failure. */
export interface Backoffs {
  readonly invalid: Backoff;
  readonly source_failed: Backoff;
}
export const BACKOFFS: Backoffs = {
  invalid: { baseMs: 250, maxMs: 10_000 },
  source_failed: { baseMs: 1_000, maxMs: 300_000 },
};

export function nextStep(before: FailureRecord, failure: Failure, now: number): NextStep {
  const attempts = before.failure === failure.class ? before.attempts + 1 : 1;
  const failingMs = before.failingSince === null ? 0 : now - before.failingSince.getTime();
  const isTooLong = failingMs >= FAILING_MAX_MS;
  switch (failure.class) {
    case 'dependency_unavailable':
      return { kind: 'pause' };
    case 'newer_version':
      return { kind: 'defer' };
    case 'invalid':
    case 'source_failed':
      return isTooLong || (failure.class === 'invalid' && attempts >= ATTEMPTS_MAX)
        ? { kind: 'dead_letter', attempts }
        : { kind: 'retry', attempts, backoff: failure.class };
  }
}
