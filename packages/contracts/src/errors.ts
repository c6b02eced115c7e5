/**
 * The error codes of calls, each with the HTTP status of the gateway and the number for NATS tools in `Nats-Service-Error-Code`
 * (NATS ADR-32). Programs can rely on the code, not on the text.
 */
export const ERRORS = {
  invalid_argument: { http: 400, nats: 400 },
  unauthenticated: { http: 401, nats: 401 },
  budget_exhausted: { http: 402, nats: 402 },
  permission_denied: { http: 403, nats: 403 },
  not_found: { http: 404, nats: 404 },
  conflict: { http: 409, nats: 409 },
  taken: { http: 409, nats: 4091 },
  failed_precondition: { http: 412, nats: 412 },
  too_large: { http: 413, nats: 413 },
  not_qualified: { http: 422, nats: 422 },
  resource_exhausted: { http: 429, nats: 429 },
  rate_limited: { http: 429, nats: 4291 },
  internal: { http: 500, nats: 500 },
  unavailable: { http: 503, nats: 503 },
  disabled: { http: 503, nats: 5031 },
  deadline_exceeded: { http: 504, nats: 504 },
} as const satisfies Record<string, { http: number; nats: number }>;

export type ErrorCode = keyof typeof ERRORS;

export const ERROR_CODES = Object.keys(ERRORS) as [ErrorCode, ...ErrorCode[]];

export interface CallErrorOptions extends ErrorOptions {
  /** Data for the caller, such as the holder of a taken seat. Never contains a secret or a query. */
  readonly details?: Readonly<Record<string, unknown>>;
  /** The service that did not answer or that answered with this error. Only the caller's side knows it; it never travels. */
  readonly service?: string | undefined;
}

/** An error for the caller. The caller gets `internal` for all other errors. */
export class CallError extends Error {
  override readonly name = 'CallError';
  readonly code: ErrorCode;
  readonly details: Readonly<Record<string, unknown>> | undefined;
  readonly service: string | undefined;

  constructor(code: ErrorCode, message: string, options?: CallErrorOptions) {
    super(message, options);
    this.code = code;
    this.details = options?.details;
    this.service = options?.service;
  }

  static {
    // The SDK's tarball has its own copy of this class. Its errors must also be instances of the copy that a program imports.
    const mark = Symbol.for('whoosh.CallError');
    Object.defineProperty(this.prototype, mark, { value: true });
    Object.defineProperty(this, Symbol.hasInstance, {
      value(this: unknown, value: unknown): boolean {
        if (this !== CallError) return Function.prototype[Symbol.hasInstance].call(this, value);
        return typeof value === 'object' && value !== null && mark in value;
      },
    });
  }
}
