import { type DB } from '@whoosh/db';
import { type Clock, type Instant } from '@whoosh/stdx';
import { type Kysely } from 'kysely';
import { type SyncLogStore, type SyncRecord } from './sync-log-store.ts';

export interface SyncLogEntry {
  readonly operation: SyncRecord['operation'];
  /** Left out: `changed` or `unchanged`, from the number of changed issues. */
  readonly status?: 'failed';
  readonly message: string;
  readonly startedAt: Instant;
  readonly seen?: number;
  readonly changed?: number;
}

/** Writes what a user can read about the synchronisation of a repository. */
export class SyncLog {
  readonly #db: Kysely<DB>;
  readonly #store: SyncLogStore;
  readonly #clock: Clock;
  readonly #newId: () => string;

  constructor(options: { db: Kysely<DB>; logs: SyncLogStore; clock: Clock; newId: () => string }) {
    this.#db = options.db;
    this.#store = options.logs;
    this.#clock = options.clock;
    this.#newId = options.newId;
  }

  async add(repositoryId: string, { seen = 0, changed = 0, ...entry }: SyncLogEntry): Promise<void> {
    const at = this.#clock.now();
    await this.#store.add(this.#db, {
      id: this.#newId(),
      repositoryId,
      operation: entry.operation,
      status: entry.status ?? (changed > 0 ? 'changed' : 'unchanged'),
      message: entry.message,
      issuesSeen: seen,
      issuesChanged: changed,
      durationMs: Math.max(0, at - entry.startedAt),
      at,
    });
  }
}
