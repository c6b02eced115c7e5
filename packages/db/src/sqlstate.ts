interface DatabaseFailure {
  readonly code: string;
  readonly constraint?: string;
  readonly routine?: string;
}

const UNIQUE_VIOLATION = '23505';
const FOREIGN_KEY_VIOLATION = '23503';
const SERIALIZATION_FAILURE = '40001';
const DEADLOCK_DETECTED = '40P01';
const NOT_SUPPORTED = '0A000';

/** Whether the row exists already. With a constraint's name: whether this constraint was violated. */
export function isUniqueViolation(cause: unknown, constraint?: string): boolean {
  return isViolation(cause, UNIQUE_VIOLATION, constraint);
}

/** Whether the row refers to a row that does not exist (yet). */
export function isForeignKeyViolation(cause: unknown, constraint?: string): boolean {
  return isViolation(cause, FOREIGN_KEY_VIOLATION, constraint);
}

/** Whether the same transaction can succeed when it is repeated. */
export function isRetryable(cause: unknown): boolean {
  if (isStaleStatement(cause)) return true;
  return isFailure(cause) && (cause.code === SERIALIZATION_FAILURE || cause.code === DEADLOCK_DETECTED);
}

/** Whether a migration has changed the columns that a prepared statement returns. */
export function isStaleStatement(cause: unknown): boolean {
  return isFailure(cause) && cause.code === NOT_SUPPORTED && cause.routine === 'RevalidateCachedQuery';
}

function isViolation(cause: unknown, code: string, constraint: string | undefined): boolean {
  return (
    isFailure(cause) && cause.code === code && (constraint === undefined || cause.constraint === constraint)
  );
}

function isFailure(cause: unknown): cause is DatabaseFailure {
  return cause instanceof Error && typeof (cause as { code?: unknown }).code === 'string';
}
