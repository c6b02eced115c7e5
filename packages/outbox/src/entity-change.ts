import { type Change, type EventContract } from '@whoosh/contracts';

export interface EntityChange<View> {
  readonly entityId: string;
  /** Grows by 1 with each change. The owner counts it in the same transaction. */
  readonly revision: number;
  /** The public view after the change. */
  readonly data: View;
  /** A reason that is too long is cut. */
  readonly change: Change;
  /** The input that caused the change. A replay of all inputs gives the same entity. */
  readonly input?: unknown;
  readonly causationId?: string | undefined;
  /** Whether the event belongs to the trace in which the entity was created. Otherwise it belongs to the active trace. */
  readonly continuesTrace?: boolean;
  /** Replaces the active trace, for a change that is stored later than it was made. */
  readonly traceparent?: string | undefined;
}

/** A change together with the contract of its event. */
export interface RecordedChange {
  readonly event: EventContract;
  readonly change: EntityChange<object>;
}
