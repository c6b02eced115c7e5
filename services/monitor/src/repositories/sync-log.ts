import { type Instant } from '@whoosh/stdx';
import { type Service } from '../base/service.ts';
import * as syncLogStore from './sync-log-store.ts';

export interface SyncLogEntry {
  readonly operation: syncLogStore.SyncRecord['operation'];
  /** Left out: `changed` or `unchanged`, from the number of changed issues. */
  readonly status?: 'failed';
  readonly message: string;
  readonly startedAt: Instant;
  readonly seen?: number;
  readonly changed?: number;
}

/** Writes what a user can read about the synchronisation of a repository. */
export class SyncLog {
  readonly #service: Pick<Service, 'db' | 'clock' | 'newId'>;

  constructor(service: Service) {
    this.#service = service;
  }

  async add(repositoryId: string, { seen = 0, changed = 0, ...entry }: SyncLogEntry): Promise<void> {
    const { db, clock, newId } = this.#service;
    const at = clock.now();
    await syncLogStore.add(db, {
      id: newId(),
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
