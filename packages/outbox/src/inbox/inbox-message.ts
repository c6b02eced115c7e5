import { type CloudEvent } from '@whoosh/contracts';
import { type DB } from '@whoosh/db';
import { type Transaction } from 'kysely';

/** The right of one process to handle the messages of one entity. It ends after 5 s without a renewal. */
export interface MessageLease {
  /** Call it last in the transaction: marks the message as done. Throws {@link LeaseLostError} when another process has taken the entity. */
  complete(trx: Transaction<DB>): Promise<void>;
  /** Call it after the commit. */
  committed(): void;
}

/** One message as the handler of its consumer gets it. */
export interface InboxMessage {
  readonly consumer: string;
  /** Messages of one entity are handled one after another, in the order of the stream. */
  readonly entity: string;
  /** Id of the event or the delivery: the causation id of what the handler does. */
  readonly eventId: string;
  /** Subject of the first publication. A replayed dead letter keeps it. */
  readonly subject: string;
  readonly headers: Readonly<Record<string, string>>;
  /** An event: the checked CloudEvent. Any other message: its bytes. */
  readonly body: unknown;
  /** Failed attempts so far. */
  readonly attempts: number;
  /** The same for messages of one entity that had all arrived before the first was handled. So one reading of their source covers them. */
  readonly batch?: object;
  readonly lease: MessageLease;
}

export type InboxHandler = (message: InboxMessage) => Promise<void>;

export function isEventSubject(subject: string): boolean {
  return subject.startsWith('whoosh.v1.event.');
}

/** The event of a message whose consumer reads events only. */
export function inboxEvent(message: Pick<InboxMessage, 'body'>): CloudEvent {
  return message.body as CloudEvent;
}

/** Another process handles this entity now. The transaction is rolled back, so nothing happens twice. */
export class LeaseLostError extends Error {
  override readonly name = 'LeaseLostError';

  constructor(consumer: string, entity: string) {
    super(`another process handles ${entity} of ${consumer} now`);
  }
}
