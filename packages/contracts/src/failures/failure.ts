/**
 * - `invalid`: the message or the object is at fault. A repetition does not help for long.
 * - `source_failed`: the source of this one object fails. Other objects are not affected.
 * - `dependency_unavailable`: nothing that needs this dependency can work at the moment.
 * - `newer_version`: the message has a type or a value that this version does not know.
 */
export type FailureClass = 'invalid' | 'source_failed' | 'dependency_unavailable' | 'newer_version';

export interface Failure {
  readonly class: FailureClass;
  /** What failed, under its name in the health report: `database`, `nats`, `gitea`, or a service such as `monitor`. */
  readonly dependency?: string | undefined;
  /**
   * First ask `dependency` something simple. No answer means `dependency_unavailable`; an answer means `class`.
   */
  readonly needsProbe?: boolean | undefined;
  /** The dependency asked to wait this long. */
  readonly retryAfterMs?: number | undefined;
}

/** An error that names its own class. The adapter of an outside system throws such errors, so no other code knows that system. */
export interface ClassifiedError extends Error {
  readonly failure: Failure;
}
