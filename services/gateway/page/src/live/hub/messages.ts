/** What tabs and their hub say to each other. */
export interface StreamEvent {
  readonly event: string;
  readonly data: unknown;
}

export type ConnectionState = 'connecting' | 'live' | 'lost';

/** Tabs share a stream or a response only when address and headers are equal, and with them the credential. */
export interface Target {
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
}

/** `changes`: events that update lists. `transcript`: a stream that a reader needs from its beginning. */
export type StreamKind = 'changes' | 'transcript';

export type StreamNews =
  | { readonly type: 'event'; readonly event: StreamEvent }
  | { readonly type: 'state'; readonly state: ConnectionState }
  | { readonly type: 'refused'; readonly status: number; readonly retryAfter: string | null };

/** A response, in a form that can be sent to a tab. */
export type Answer =
  | { readonly status: number; readonly retryAfter: string | null; readonly text: string }
  | { readonly failure: 'timeout' | 'unreachable' };

export type ToHub =
  | { readonly type: 'follow'; readonly id: number; readonly target: Target; readonly kind: StreamKind }
  | { readonly type: 'unfollow'; readonly id: number }
  | { readonly type: 'get'; readonly id: number; readonly target: Target; readonly ageMsMax: number }
  /** Also tells the hub that the tab lives. The hub answers with `alive`. */
  | { readonly type: 'visibility'; readonly isVisible: boolean };

export type ToTab =
  | { readonly type: 'news'; readonly id: number; readonly news: StreamNews }
  | { readonly type: 'answer'; readonly id: number; readonly answer: Answer }
  | { readonly type: 'alive' };

export const REQUEST_MS_MAX = 15_000;
/** A shared response is never older. A new reader of `changes` gets the events since then. */
export const SHARED_AGE_MS_MAX = 60_000;
/** When the server does not say how long to wait. */
export const LIMITED_SECONDS = 60;
