import { mergeQueue } from '@whoosh/contracts';
import { RepositoryStore } from '../repositories/store.ts';
import { type Service } from '../shared/service.ts';
import { taskType } from '../tasks/entity.ts';
import { TaskStore } from '../tasks/store.ts';
import { WorkStore } from '../tasks/work-store.ts';
import { admitApproved, type ApprovalDeps } from './admission/admit-approved.ts';
import { admitStep } from './admission/admit-step.ts';
import { lineOf } from './domain/entry.ts';
import { entryView } from './domain/queue-text.ts';
import { MergeQueue } from './merge-queue.ts';
import { QueueStore } from './store.ts';

interface Needs extends ApprovalDeps {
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

  const stores = { work: new WorkStore(), taskType: taskType(new TaskStore()) };
  const rules = { admit: admitApproved(needs), admitStep: admitStep({ ...service, ...needs }) };
  return new MergeQueue({ ...service, ...needs, ...stores, ...rules });
}
