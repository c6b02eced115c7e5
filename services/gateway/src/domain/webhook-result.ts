import { type Backoff } from '@whoosh/stdx';

export interface WebhookResponse {
  readonly kind: 'response';
  readonly status: number;
  /** n8n says that no active workflow has this address. */
  readonly hasNoWorkflow: boolean;
  /** A further attempt would get the same answer. */
  readonly isFinal?: boolean;
  /** The receiver's own words, as a sentence. */
  readonly reason?: string;
  readonly retryAfterMs?: number;
}

/** What happened to one attempt to send an event. */
export type WebhookResult =
  | WebhookResponse
  | { readonly kind: 'timeout' }
  | { readonly kind: 'unreachable'; readonly error: string };

export type NextStep =
  | { readonly kind: 'done'; readonly outcome: 'delivered' | 'no_workflow' }
  /**
   * `problem` is undefined when nothing is wrong yet. `isReceiverDown`: the receiver can accept no event at the moment, so all of its
   * events wait. `waitMs` is the pause that it asks for.
   */
  | {
      readonly kind: 'retry';
      readonly problem: string | undefined;
      readonly isReceiverDown: boolean;
      readonly waitMs?: number;
    }
  | { readonly kind: 'give_up'; readonly problem: string };

/** An event that the receiver rejects becomes a dead letter after this many attempts: about two minutes. */
export const REJECTIONS_MAX = 8;
/** n8n does not know its workflows in the first seconds after a start. So an event is skipped only after this many attempts. */
export const NO_WORKFLOW_ATTEMPTS = 5;
/** An event becomes a dead letter when its receiver has been unavailable for this long. */
export const UNAVAILABLE_MAX_MS = 24 * 60 * 60 * 1_000;
/** Between two attempts for one event. */
export const RETRY: Backoff = { baseMs: 1_000, maxMs: 5 * 60_000 };
/** Between two attempts for a receiver that is down. Then its events arrive soon after it is back. */
export const PAUSE: Backoff = { baseMs: 1_000, maxMs: 60_000 };

/** The receiver, or a proxy in front of it, cannot handle requests at the moment. A 404 comes from a proxy, or from a wrong address. */
const UNAVAILABLE = new Set([404, 407, 429, 502, 503, 504]);
/** A longer `Retry-After` is cut to this. */
const RETRY_AFTER_MAX_MS = 3_600_000;
const REQUEST_TIMEOUT = 408;

/** Decides what follows an attempt. `ageMs` is the time since the event was stored. */
export function nextStep(
  result: WebhookResult,
  { attempts, ageMs }: { readonly attempts: number; readonly ageMs: number },
): NextStep {
  const isResponse = result.kind === 'response';
  if (isResponse && result.status >= 200 && result.status < 300)
    return { kind: 'done', outcome: 'delivered' };
  if (isResponse && result.hasNoWorkflow) {
    return attempts >= NO_WORKFLOW_ATTEMPTS
      ? { kind: 'done', outcome: 'no_workflow' }
      : { kind: 'retry', problem: undefined, isReceiverDown: false };
  }
  const problem = problemOf(result);
  const isReceiverDown = isResponse ? UNAVAILABLE.has(result.status) : result.kind === 'unreachable';
  const isLate = result.kind === 'timeout' || (isResponse && result.status === REQUEST_TIMEOUT);
  const isOver = isReceiverDown || isLate ? ageMs >= UNAVAILABLE_MAX_MS : attempts >= REJECTIONS_MAX;
  if (isOver || (isResponse && result.isFinal === true)) return { kind: 'give_up', problem };
  const waitMs = isResponse ? Math.min(result.retryAfterMs ?? 0, RETRY_AFTER_MAX_MS) : 0;
  return { kind: 'retry', problem, isReceiverDown, ...(waitMs > 0 && { waitMs }) };
}

function problemOf(result: WebhookResult): string {
  if (result.kind === 'response')
    return `The receiver answered ${result.status}${result.reason ? `: ${result.reason}` : '.'}`;
  if (result.kind === 'timeout') return 'The receiver did not answer in time.';
  return `The receiver cannot be reached: ${result.error}.`;
}
