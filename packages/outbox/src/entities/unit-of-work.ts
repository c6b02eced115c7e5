import { type DB } from '@whoosh/db';
import { type RecordedChange } from '../index.ts';
import { traceHeaders } from '@whoosh/lifecycle/telemetry';
import { type Transaction } from 'kysely';
import { type Entity, type EntityType, type Transition } from './entity-type.ts';

export interface Actor {
  /** Who changes the entity: a service, or `kind:id` of a principal. */
  readonly by: string;
  /** The event, delivery or request that caused the change. */
  readonly causationId?: string | undefined;
  /** The trace of the change, when it is not the active one. */
  readonly traceparent?: string | undefined;
}

/** One transaction. Stores the state of entities together with their history and events. */
export class UnitOfWork {
  /** For further rows of the same transaction, such as a comment. */
  readonly trx: Transaction<DB>;
  readonly #changes: RecordedChange[] = [];
  readonly #actions: (() => void)[] = [];

  constructor(trx: Transaction<DB>) {
    this.trx = trx;
  }

  /** The history and the events so far. One statement stores them at the end of the transaction. */
  get changes(): readonly RecordedChange[] {
    return this.#changes;
  }

  /** What {@link afterCommit} got so far. */
  get actions(): readonly (() => void)[] {
    return this.#actions;
  }

  /** Creates an entity. Returns undefined when its unique key exists. */
  async create<S extends Entity, Input, Key>(
    type: EntityType<S, Input, Key>,
    input: Input,
    actor: Actor,
  ): Promise<S | undefined> {
    const result = type.step(undefined, input);
    if ('rejected' in result) throw result.rejected;
    if (!(await type.insert(this.trx, result.state))) return undefined;
    this.#record(type, input, result.transitions, actor);
    return result.state;
  }

  /**
   * Creates many entities of a type that has `insertAll`, with a few statements. Returns those whose unique key did not exist.
   */
  async createAll<S extends Entity, Input, Key>(
    type: EntityType<S, Input, Key> & Required<Pick<EntityType<S, Input, Key>, 'insertAll'>>,
    inputs: readonly Input[],
    actor: Actor | ((input: Input) => Actor),
  ): Promise<S[]> {
    const created = inputs.map((input) => {
      const result = type.step(undefined, input);
      if ('rejected' in result) throw result.rejected;
      return { input, ...result };
    });
    if (created.length === 0) return [];
    const ids = await type.insertAll(
      this.trx,
      created.map(({ state }) => state),
    );
    const stored = created.filter(({ state }) => ids.has(state.id));
    for (const { input, transitions } of stored)
      this.#record(type, input, transitions, typeof actor === 'function' ? actor(input) : actor);
    return stored.map(({ state }) => state);
  }

  /**
   * Locks an entity and gives it the input that `decide` returns; undefined changes nothing. Returns the entity afterwards,
   * or undefined when there is none. Throws the error with which the rules reject the input.
   */
  async change<S extends Entity, Input, Key>(
    type: EntityType<S, Input, Key>,
    key: Key,
    decide: (state: S) => Input | undefined,
    actor: Actor,
  ): Promise<S | undefined> {
    const before = await type.lock(this.trx, key);
    const input = before && decide(before);
    if (before === undefined || input === undefined) return before;
    return await this.apply(type, before, input, actor);
  }

  /** Gives a further input to an entity without reading it again. `before` is what its last change in this transaction has returned. */
  async apply<S extends Entity, Input, Key>(
    type: EntityType<S, Input, Key>,
    before: S,
    input: Input,
    actor: Actor,
  ): Promise<S> {
    const result = type.step(before, input);
    if ('rejected' in result) throw result.rejected;
    if (result.state !== before) await type.update(this.trx, before, result.state);
    this.#record(type, input, result.transitions, actor);
    return result.state;
  }

  /** Runs after the commit and never after a rollback: metrics, wake-ups. It must not throw. */
  afterCommit(action: () => void): void {
    this.#actions.push(action);
  }

  #record<S extends Entity, Input, Key>(
    type: EntityType<S, Input, Key>,
    input: Input,
    transitions: readonly Transition<S>[],
    { by, causationId, traceparent = traceHeaders().traceparent }: Actor,
  ): void {
    for (const [index, transition] of transitions.entries()) {
      const { name, state, from, to, reason } = transition;
      const event = type.events[name];
      if (event === undefined) throw new TypeError(`the transition ${name} has no event contract`);
      if (type.onTransition) this.afterCommit(() => type.onTransition?.(transition));
      const change = {
        entityId: state.id,
        revision: state.revision,
        data: type.toView(state) as object,
        change: { from, to, reason, by },
        // Kept with the first transition, so that a replay of all inputs gives the same entity.
        ...(index === 0 && { input: type.toHistory ? type.toHistory(input, transition) : input }),
        causationId,
        traceparent,
        continuesTrace: type.continuesTrace === true,
      };
      this.#changes.push({ event, change });
    }
  }
}
