import { randomUUID } from 'node:crypto';
import { CallError, type CallContract } from '@whoosh/contracts';
import { type Caller, type CallOptions } from './caller.ts';

/**
 * Makes a change once, although the service can end before it answers. A client that sends no idempotency key cannot repeat its request
 * without a risk, so the gateway does it: another replica gets the same call, and the gateway's own key prevents a second effect.
 */
export async function callOnce(
  caller: Caller,
  contract: CallContract,
  input: unknown,
  options: Omit<CallOptions, 'idempotencyKey'>,
): Promise<unknown> {
  const withKey = { ...options, idempotencyKey: randomUUID() };
  try {
    return await caller.call(contract, input, withKey);
  } catch (late) {
    if (!(late instanceof CallError && late.code === 'deadline_exceeded')) throw late;
    return await caller.call(contract, input, withKey).catch((error: unknown) => {
      // The first call may still succeed. A client that reads `unavailable` would make the change again.
      const isUnknown = error instanceof CallError && error.code === 'unavailable' && !isInProgress(error);
      throw isUnknown ? late : error;
    });
  }
}

/** Whether the service has answered that it has stored the request and still works on it. */
export function isInProgress(error: unknown): boolean {
  return error instanceof CallError && error.details?.['is_in_progress'] === true;
}

/**
 * Makes the call. When a page of a list is larger than a NATS message may be, it asks for half as many items, until the page
 * fits. `next_cursor` of the reply leads to the remaining items.
 */
export async function callWithFittingPage(
  caller: Caller,
  contract: CallContract,
  input: unknown,
  options: CallOptions,
): Promise<unknown> {
  let request = input;
  for (;;) {
    try {
      return await caller.call(contract, request, options);
    } catch (error) {
      const limit = (request as { limit?: unknown }).limit;
      const isTooLarge = error instanceof CallError && error.code === 'too_large';
      if (!isTooLarge || typeof limit !== 'number' || limit <= 1) throw error;
      request = { ...(request as object), limit: Math.floor(limit / 2) };
    }
  }
}
