import { CallError, type CallErrorOptions, type ErrorCode } from '@whoosh/contracts';
import { type ClassifiedError, classifyFailure, type Failure } from '@whoosh/contracts/failures';
import { type Forge } from './forge.ts';

/** The name of this dependency in failures and in the health report. Operators' alerts use it, so it is the same for every forge. */
export const FORGE = 'gitea';

const NEEDS_PROBE: Failure = { class: 'source_failed', needsProbe: true };
const OUTAGE: Failure = { class: 'dependency_unavailable' };
const ONE_OBJECT: Failure = { class: 'source_failed' };
const INVALID: Failure = { class: 'invalid' };

const KINDS = {
  /** No response. A write may have taken effect. */
  unreachable: ['unavailable', NEEDS_PROBE],
  /** The forge failed, perhaps only for this object. A write may have taken effect. */
  server_error: ['unavailable', NEEDS_PROBE],
  rate_limited: ['unavailable', OUTAGE],
  /** The response has an unknown form, or leads to another server. */
  unexpected_response: ['unavailable', ONE_OBJECT],
  /** The forge does not accept the token at all. */
  unauthenticated: ['permission_denied', OUTAGE],
  forbidden: ['permission_denied', ONE_OBJECT],
  /** The object does not exist, or the token's user may not see it. */
  not_found: ['not_found', ONE_OBJECT],
  archived: ['failed_precondition', ONE_OBJECT],
  conflict: ['failed_precondition', INVALID],
  too_large: ['failed_precondition', INVALID],
  /** The forge refuses the request for another reason, and would refuse it again. */
  rejected: ['failed_precondition', INVALID],
} as const satisfies Record<string, readonly [ErrorCode, Failure]>;

export type ForgeErrorKind = keyof typeof KINDS;

/** A request that the forge did not fulfil. Its kind decides the code for callers, and the failure class for consumers and jobs. */
export class ForgeError extends CallError implements ClassifiedError {
  readonly kind: ForgeErrorKind;
  readonly failure: Failure;

  constructor(
    kind: ForgeErrorKind,
    message: string,
    { retryAfterMs, ...options }: CallErrorOptions & Pick<Failure, 'retryAfterMs'> = {},
  ) {
    const [code, failure] = KINDS[kind];
    super(code, message, options);
    this.kind = kind;
    this.failure = { dependency: FORGE, retryAfterMs, ...failure };
  }
}

export function isForgeError(error: unknown, ...kinds: readonly ForgeErrorKind[]): boolean {
  return error instanceof ForgeError && kinds.includes(error.kind);
}

/**
 * Whether an error of any dependency means that nothing works at the moment. A failed response of the forge can concern one object, and
 * "not found" can come from a proxy while the forge is down, so these cases ask the forge.
 */
export function isUnavailableAfter(forge: Pick<Forge, 'getServer'>, error: unknown): Promise<boolean> {
  const {
    class: failure,
    dependency,
    needsProbe = isForgeError(error, 'not_found'),
  } = classifyFailure(error);
  if (failure === 'dependency_unavailable') return Promise.resolve(true);
  if (!needsProbe || dependency !== FORGE) return Promise.resolve(needsProbe);
  return forge.getServer().then(
    () => false,
    () => true,
  );
}
