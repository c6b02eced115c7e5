import { mergeQueue } from '@whoosh/contracts';
import { type Service } from '../../base/service.ts';
import { RepositoryStore } from '../../repositories/store.ts';
import { type TaskType } from '../../tasks/entity.ts';
import { WorkStore } from '../../tasks/work-store.ts';
import { admitApproved, type ApprovalDeps } from './admission/admit-approved.ts';
import { type StepAdmission } from './admission/rule.ts';
import { lineOf } from './domain/entry.ts';
import { entryView } from './domain/queue-text.ts';
import { MergeQueue } from './merge-queue.ts';
import { QueueStore } from './store.ts';

interface Needs extends ApprovalDeps {
  readonly taskType: TaskType;
  readonly steps: StepAdmission;
  readonly ciStartMs: number;
  readonly reconcileNow: () => void;
}

/** The queue has no job of its own: the reconciliation of each pull request moves its entry. */
export function wireMergeQueue(service: Service, needs: Needs): MergeQueue {
  const { bus, db } = service;
  const [store, repositories] = [new QueueStore(), new RepositoryStore()];

  bus.serve(mergeQueue.listMergeQueue, async ({ id }) => {
    await repositories.get(db, id);
    const queues = Map.groupBy(await store.listOpen(db, id), ({ baseBranch }) => baseBranch);
    const open = [...queues.values()].flatMap((entries) => {
      const line = lineOf(entries);
      return [...new Set([...line, ...entries])].map((entry) => entryView(entry, line));
    });
    return { items: [...open, ...(await store.listEnded(db, id)).map((entry) => entryView(entry, []))] };
  });

  return new MergeQueue({ ...service, ...needs, work: new WorkStore(), admit: admitApproved(needs) });
}
