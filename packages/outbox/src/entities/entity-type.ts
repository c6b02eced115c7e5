import { type CallError, type EventContract } from '@whoosh/contracts';
import { type DB } from '@whoosh/db';
import { type Transaction } from 'kysely';

export interface Entity {
  readonly id: string;
  /** Grows by 1 with each transition. */
  readonly revision: number;
}

/** One change of an entity: one revision, one row of its history, one event. */
export interface Transition<S> {
  /** Selects the event contract in {@link EntityType.events}. */
  readonly name: string;
  /** The whole entity after this transition. */
  readonly state: S;
  readonly from: string | null;
  readonly to: string;
  readonly reason: string;
  /** The code of the reason, where its name does not tell enough. */
  readonly code?: string | undefined;
}

export type StepResult<S> =
  /** `state` can differ without a transition: then the row changes, without history and event. */
  { readonly state: S; readonly transitions: readonly Transition<S>[] } | { readonly rejected: CallError };

/** Everything that {@link UnitOfWork} must know about one kind of entity. */
export interface EntityType<S extends Entity, Input, Key = string> {
  /** The rules: what an input changes. Pure, in `domain/`. */
  step(state: S | undefined, input: Input): StepResult<S>;
  /** Reads the entity and locks its row until the transaction ends. */
  lock(trx: Transaction<DB>, key: Key): Promise<S | undefined>;
  /** Returns false when the unique key exists. */
  insert(trx: Transaction<DB>, state: S): Promise<boolean>;
  /** As `insert` for many entities, with one statement. Returns the ids of those whose unique key did not exist. */
  insertAll?(trx: Transaction<DB>, states: readonly S[]): Promise<ReadonlySet<string>>;
  update(trx: Transaction<DB>, before: S, after: S): Promise<void>;
  readonly events: Readonly<Record<string, EventContract>>;
  /** For a piece of work, such as a task or a team: all its events belong to the trace in which it was created. */
  readonly continuesTrace?: boolean;
  /** The public view, as the events carry it. */
  toView(state: S): unknown;
  /** What the history keeps of an input; the whole input when left out. Leave out long texts that a table stores anyway. */
  toHistory?(input: Input, first: Transition<S>): unknown;
  /** Called after the commit for each transition, for metrics. */
  onTransition?(transition: Transition<S>): void;
}
