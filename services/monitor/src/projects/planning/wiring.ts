import { briefs, type councils } from '@whoosh/contracts';
import { type UnitOfWork } from '@whoosh/outbox/entities';
import { type Service } from '../../base/service.ts';
import { type Task } from '../../tasks/domain/task.ts';
import { type PartNeeds } from '../parts.ts';
import { makeDue } from '../store.ts';
import { askQuestion, type CallDeps, getPlanningInput } from './calls.ts';
import { kickoffBranch } from './domain/plan-files.ts';
import { addKickoff, adoptDueKickoffs } from './kickoff-store.ts';
import { ensureBrief, markUnread } from './store.ts';

export type PlanningSettings = Pick<CallDeps, 'isCommenting' | 'questionWaitMs'>;

export interface PlanningSubject {
  /** Takes each event of a council of the present attempt, in the transaction of its consumer. */
  readonly councilChanged: (unit: UnitOfWork, task: Task, council: councils.CouncilView) => Promise<void>;
  /** Notes which issues and pull requests must be read. */
  readonly hint: (repositoryId: string, numbers: readonly number[] | 'all') => Promise<void>;
  /** Runs before the due briefs are listed. */
  readonly adopt: () => Promise<void>;
}

export function wirePlanning(deps: Service & PartNeeds & PlanningSettings): PlanningSubject {
  const { bus, db, clock, newId, reconcileNow } = deps;
  bus.serve(briefs.getPlanningInput, getPlanningInput(deps));
  bus.serve(briefs.askQuestion, askQuestion(deps));
  return {
    async councilChanged(unit, { id: taskId, attempt, number, baseBranch, branchPrefix }, council) {
      if (number === null || baseBranch === null) return;
      const [key, now] = [{ taskId, attempt }, clock.now()];
      await ensureBrief(unit.trx, key, now);
      if (council.status === 'completed' && (council.plan_number ?? 1) === 1) {
        const branch = kickoffBranch(number, attempt, branchPrefix);
        await addKickoff(unit.trx, key, { councilId: council.id, branch, baseBranch }, now);
      }
      await makeDue(unit.trx, key, now);
      unit.afterCommit(reconcileNow);
    },
    async hint(repositoryId, numbers) {
      if (numbers.length === 0) return;
      if ((await markUnread(db, repositoryId, numbers, { hint: newId(), now: clock.now() })) > 0)
        reconcileNow();
    },
    adopt: () => adoptDueKickoffs(db, clock.now()),
  };
}
