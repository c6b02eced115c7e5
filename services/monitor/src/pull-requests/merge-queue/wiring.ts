import { mergeQueue } from '@whoosh/contracts';
import * as repositoryStore from '../../repositories/store.ts';
import { type Shared } from '../../tasks/shared.ts';
import { admitApproved } from './admission/admit-approved.ts';
import { type StepAdmission } from './admission/rule.ts';
import { lineOf } from './domain/entry.ts';
import { entryView } from './domain/queue-text.ts';
import { MergeQueue } from './merge-queue.ts';
import * as queueStore from './store.ts';

interface Needs extends Shared {
  readonly steps: StepAdmission;
  readonly ciStartMs: number;
  readonly reconcileNow: () => void;
}

/** The queue has no job of its own: the reconciliation of each pull request moves its entry. */
export function wireMergeQueue(needs: Needs): MergeQueue {
  const { bus, db } = needs;

  bus.serve(mergeQueue.listMergeQueue, async ({ id }) => {
    await repositoryStore.get(db, id);
    const queues = Map.groupBy(await queueStore.listOpen(db, id), ({ baseBranch }) => baseBranch);
    const open = [...queues.values()].flatMap((entries) => {
      const line = lineOf(entries);
      return [...new Set([...line, ...entries])].map((entry) => entryView(entry, line));
    });
    return { items: [...open, ...(await queueStore.listEnded(db, id)).map((entry) => entryView(entry, []))] };
  });

  return new MergeQueue({ ...needs, admit: admitApproved(needs) });
}
