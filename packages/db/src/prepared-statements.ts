import { BoundedSet } from '@whoosh/stdx';

/** PostgreSQL keeps some tens of KiB for each prepared statement of a connection. */
const PREPARED_MAX = 200;
/** A longer text has many rows of values, and rarely comes again. */
const TEXT_CHARACTERS_MAX = 8_000;
const TEXTS_MAX = 2_000;
/**
 * A stored plan fits the size that its tables had then, and PostgreSQL replaces it only after the next analysis. A scan of a whole table
 * that was empty must not outlast a burst of work, so a connection discards its plans after this many statements.
 */
const STATEMENTS_PER_PLAN = 500;
const PREPARABLE = /^\s*(select|insert|update|delete|with)\b/i;

/** The statements that a pool has sent before. Only those are worth preparing. */
export class SeenStatements {
  readonly #texts = new BoundedSet<string>(TEXTS_MAX);

  /** Returns whether the text was seen before. */
  add(text: string): boolean {
    if (this.#texts.has(text)) return true;
    if (text.length > TEXT_CHARACTERS_MAX || !PREPARABLE.test(text)) return false;
    this.#texts.add(text);
    return false;
  }
}

/** The prepared statements of one connection. PostgreSQL parses each of them once, and soon reuses its plan. */
export class PreparedStatements {
  readonly #seen: SeenStatements;
  readonly #names = new Map<string, string>();
  #uses = 0;

  constructor(seen: SeenStatements) {
    this.#seen = seen;
  }

  /** Whether no further statement can be prepared. */
  get isFull(): boolean {
    return this.#names.size >= PREPARED_MAX;
  }

  /** Returns undefined for a statement that is not prepared. */
  nameFor(text: string): string | undefined {
    let name = this.#names.get(text);
    if (name === undefined) {
      if (this.isFull || !this.#seen.add(text)) return undefined;
      name = `s${this.#names.size}`;
      this.#names.set(text, name);
    }
    this.#uses += 1;
    return name;
  }

  /** Returns true once each time that the plans are due to be discarded. */
  takeDiscard(): boolean {
    if (this.#uses < STATEMENTS_PER_PLAN) return false;
    this.#uses = 0;
    return true;
  }
}
