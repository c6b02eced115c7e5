import { BoundedMap } from '@whoosh/stdx';
import { type StateMachine } from 'raft-ts/node';
import { type Entry as LogEntry } from 'raft-ts';
import { apply, type Refusal } from '../domain/apply.ts';
import { decodeEntry, type Entry } from '../domain/entry.ts';
import { type BeatSchedule } from '../domain/beat-schedule.ts';

/** Results are only needed directly after the commit. */
const OUTCOMES_MAX = 64;

export interface AppliedEntry {
  readonly entry: Entry;
  readonly term: number;
  readonly refused: Refusal | undefined;
}

/** The state machine behind the Raft log. Its state is the beat schedule. */
export class BeatStateMachine implements StateMachine {
  #schedule: BeatSchedule | undefined;
  readonly #refusals = new BoundedMap<number, Refusal>(OUTCOMES_MAX);
  readonly #onApplied: (applied: AppliedEntry) => void;

  constructor(onApplied: (applied: AppliedEntry) => void) {
    this.#onApplied = onApplied;
  }

  get schedule(): BeatSchedule | undefined {
    return this.#schedule;
  }

  /** Why the entry with this index changed nothing; undefined if it did, or if it is too old. */
  refusalOf(index: number): Refusal | undefined {
    return this.#refusals.get(index);
  }

  apply({ data, index, term }: LogEntry): void {
    const entry = decodeEntry(data);
    const { schedule, refused } = apply(this.#schedule, entry, term);
    this.#schedule = schedule;
    if (refused !== undefined) this.#refusals.set(index, refused);
    this.#onApplied({ entry, term, refused });
  }

  snapshot(): Uint8Array {
    return new TextEncoder().encode(JSON.stringify(this.#schedule ?? null));
  }

  restore(data: Uint8Array): void {
    this.#schedule = (JSON.parse(new TextDecoder().decode(data)) as BeatSchedule | null) ?? undefined;
  }
}
