import { type StoredFrame } from '../domain/event-ring.ts';
import { type Rights } from '../domain/rights.ts';

/** Where the frames of an event stream come from. */
export interface FrameSource {
  readonly isOpen: boolean;
  /** The first and last stored frame. */
  bounds(): Promise<{ first: number; last: number }>;
  /** Sends stored frames, then calls `live` for each new one until the returned function is called. */
  subscribe(live: (frame: StoredFrame) => void, options: SubscribeOptions): Promise<() => void>;
}

/** The rights of a reader that can change while the stream is open. */
export interface ReaderRights {
  /** The rights when the stream was opened. */
  readonly rights: Rights;
  readonly readRights: () => Promise<Rights>;
}

export interface SubscribeOptions {
  /** The last frame that the client has. */
  readonly after: number | undefined;
  /** Sends a stored frame, and waits for a slow client. */
  readonly replay: (frame: StoredFrame) => Promise<void>;
  /** Aborts when the client has disconnected. */
  readonly signal: AbortSignal;
  /** Tells the client to discard what it has, and to load it again. */
  readonly reset: () => void;
  /** Ends the response. The client reconnects. */
  readonly end: () => void;
  /** Ends the response, and tells the client that it has everything. */
  readonly complete?: () => void;
}
