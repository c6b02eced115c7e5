import { CallError, type ErrorCode } from '../index.ts';
import { type ClassifiedError, type Failure } from './failure.ts';
import { classifySqlState } from './sqlstate.ts';

const DATABASE = 'database';
const NATS = 'nats';
/** An error can wrap another one this many times. */
const CAUSES_MAX = 8;

const NETWORK_ERRORS = new Set([
  'ECONNREFUSED',
  'ECONNRESET',
  'ECONNABORTED',
  'EPIPE',
  'ETIMEDOUT',
  'ENOTFOUND',
  'EAI_AGAIN',
  'EHOSTUNREACH',
  'ENETUNREACH',
  'UND_ERR_SOCKET',
  'UND_ERR_CONNECT_TIMEOUT',
  'UND_ERR_HEADERS_TIMEOUT',
  'UND_ERR_BODY_TIMEOUT',
]);

/** The PostgreSQL driver and its pool throw these errors without a code. */
const NO_CONNECTION =
  /^(timeout exceeded when trying to connect|timeout expired|Connection terminated|Client has encountered a connection error|Client was closed)/;
const CLIENT_QUERY_TIMEOUT = /^Query read timeout/;

/** Errors of the NATS client, by name. */
const NATS_ERRORS: Readonly<Record<string, Failure>> = {
  ClosedConnectionError: { class: 'dependency_unavailable', dependency: NATS },
  DrainingConnectionError: { class: 'dependency_unavailable', dependency: NATS },
  ConnectionError: { class: 'dependency_unavailable', dependency: NATS },
  PermissionViolationError: { class: 'dependency_unavailable', dependency: NATS },
  AuthorizationError: { class: 'dependency_unavailable', dependency: NATS },
  TimeoutError: { class: 'source_failed', dependency: NATS, needsProbe: true },
  NoResponders: { class: 'source_failed', dependency: NATS, needsProbe: true },
};

/** Error codes of JetStream. The client has no names for them. */
const JETSTREAM_ERRORS: ReadonlyMap<number, Failure> = new Map([
  // No space, or the stream is full and rejects new messages.
  [10047, { class: 'dependency_unavailable', dependency: NATS }],
  [10077, { class: 'dependency_unavailable', dependency: NATS }],
  // Message or headers too large.
  [10054, { class: 'invalid' }],
  [10097, { class: 'invalid' }],
  // Another writer was first: the next attempt starts from its result.
  [10071, { class: 'source_failed' }],
  [10164, { class: 'source_failed' }],
  [10158, { class: 'source_failed' }],
]);
const STATUS_UNAVAILABLE = 503;

/** Codes of a {@link CallError} that do not blame the request. All others do. */
const CALL_ERRORS: Partial<Record<ErrorCode, Failure>> = {
  unavailable: { class: 'source_failed', needsProbe: true },
  deadline_exceeded: { class: 'source_failed', needsProbe: true },
  resource_exhausted: { class: 'dependency_unavailable' },
  rate_limited: { class: 'dependency_unavailable' },
  disabled: { class: 'dependency_unavailable' },
  unauthenticated: { class: 'dependency_unavailable' },
  permission_denied: { class: 'dependency_unavailable' },
};

/**
 * Returns the kind of a failure. Looks at the error and then at its causes; the first one that it knows decides.
 * Any other error is `invalid`, also a `TypeError`: the message or object made the code fail.
 */
export function classifyFailure(error: unknown): Failure {
  let current = error;
  for (let depth = 0; depth < CAUSES_MAX && current instanceof Error; depth += 1) {
    const failure = classifyOne(current);
    if (failure !== undefined) return failure;
    current = current instanceof AggregateError ? (current.errors[0] as unknown) : current.cause;
  }
  return { class: 'invalid' };
}

/** Whether the same work can succeed later without a change. For loops that only choose between waiting and giving up. */
export function isDependencyUnavailable(error: unknown): boolean {
  const failure = classifyFailure(error);
  return failure.class === 'dependency_unavailable' || failure.needsProbe === true;
}

function classifyOne(error: Error): Failure | undefined {
  if (isClassified(error)) return error.failure;
  if (error instanceof CallError) return classifyCallError(error);
  const { code, name, message } = error as { code?: unknown; name: string; message: string };
  if (name === 'JetStreamApiError') return classifyJetStreamError(error);
  if (Object.hasOwn(NATS_ERRORS, name)) return NATS_ERRORS[name];
  if (typeof code === 'string') {
    if (NETWORK_ERRORS.has(code)) return { class: 'dependency_unavailable' };
    const failure = classifySqlState(code);
    if (failure !== undefined) return { dependency: DATABASE, ...failure };
  }
  if (NO_CONNECTION.test(message)) return { class: 'dependency_unavailable', dependency: DATABASE };
  if (CLIENT_QUERY_TIMEOUT.test(message)) return { class: 'invalid', dependency: DATABASE, needsProbe: true };
  return undefined;
}

function isClassified(error: Error): error is ClassifiedError {
  return typeof (error as Partial<ClassifiedError>).failure?.class === 'string';
}

function classifyCallError({ code, service }: CallError): Failure {
  const failure = CALL_ERRORS[code] ?? { class: 'invalid' };
  return service === undefined ? failure : { ...failure, dependency: service };
}

function classifyJetStreamError(error: Error): Failure | undefined {
  const { code, status } = error as { code?: unknown; status?: unknown };
  const known = typeof code === 'number' ? JETSTREAM_ERRORS.get(code) : undefined;
  if (known !== undefined) return known;
  return status === STATUS_UNAVAILABLE ? { class: 'dependency_unavailable', dependency: NATS } : undefined;
}
