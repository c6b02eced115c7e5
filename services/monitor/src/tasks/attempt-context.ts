import { type ForgeRepository } from '@whoosh/forge';
import { type Task } from './domain/task.ts';
import { type Work } from './domain/work.ts';
import { type DueAttempt, type StoredResult } from './work-store.ts';

export interface AttemptContext {
  readonly due: DueAttempt;
  readonly task: Task & { readonly work: Work; readonly number: number };
  readonly remote: ForgeRepository;
  /** Oldest first. */
  readonly results: readonly StoredResult[];
}
