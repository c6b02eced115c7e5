import { WakeSignal } from '@whoosh/lifecycle';
import { type ChangeListener } from '../intake/change-hints.ts';
import { type Reconciler, reconcileDue } from '../shared/reconcile-due.ts';
import { type Service } from '../shared/service.ts';
import { taskType } from '../tasks/entity.ts';
import { TaskStore } from '../tasks/store.ts';
import { wireCriteria } from './criteria/wiring.ts';
import { wireFinish } from './finish/wiring.ts';
import { type PartNeeds } from './parts.ts';
import { type PlanningSettings, wirePlanning } from './planning/wiring.ts';
import { PUSH_POLL_MS_MIN, PushWatcher } from './push-watcher.ts';
import { reconcileBrief } from './reconcile-brief.ts';
import { wireStatus } from './status/wiring.ts';
import { wireSteps } from './steps/wiring.ts';
import {
  type DueBrief,
  listDue,
  makeRepositoryDue,
  reconciled,
  reconcileFailed,
  hasDueBriefs,
} from './store.ts';

type Needs = Omit<PartNeeds, 'taskType' | 'reconcileNow'> & {
  readonly pollIntervalMs: number;
} & PlanningSettings;

export interface BriefsSubject {
  readonly listener: ChangeListener;
  readonly reconcileNow: () => void;
  /** A run of acceptance tests has ended. */
  readonly tested: (repositoryId: string) => Promise<void>;
  readonly planning: ReturnType<typeof wirePlanning>;
  readonly steps: ReturnType<typeof wireSteps>;
}

export function wireBriefs(service: Service, given: Needs): BriefsSubject {
  const { db, clock, log, lockFor, every, whileWork } = service;
  const wake = new WakeSignal();
  const needs = { ...given, taskType: taskType(new TaskStore()), reconcileNow: () => wake.wake() };
  const planning = wirePlanning(service, needs);
  const steps = wireSteps(service, needs);
  const status = wireStatus(service, needs);
  const parts = {
    ...planning,
    ...steps,
    ...wireCriteria(service),
    ...wireFinish(service, needs),
    ...status,
  };
  const reconciler: Reconciler<DueBrief> = {
    async due(now, limit) {
      await planning.adopt();
      return listDue(db, now, limit);
    },
    reconcile: (due) => reconcileBrief({ ...given, db, clock, parts }, due),
    reconciled: (due, nextAt) => reconciled(db, due, nextAt),
    failed: (due, reason, retryAt) => reconcileFailed(db, due, reason, retryAt),
    stuck: status.showStuck,
  };
  const job = { forge: given.forge, clock, log, lock: lockFor('monitor-kickoffs') };
  whileWork('briefs', hasDueBriefs, () => reconcileDue({ ...job, wake }, reconciler), wake);

  const hint = async (repositoryId: string, which: 'watched' | 'all'): Promise<void> => {
    if ((await makeRepositoryDue(db, repositoryId, which, clock.now())) > 0) wake.wake();
  };
  const pushes = new PushWatcher({ db, forge: given.forge, log, pushed: (id) => hint(id, 'watched') });
  every('pushes to briefs', Math.max(given.pollIntervalMs, PUSH_POLL_MS_MIN), async () => {
    if (await job.lock.tryAcquire()) await pushes.poll();
  });
  const listener: ChangeListener = {
    async changed(repositoryId, numbers) {
      if (numbers.length === 0) return;
      await planning.hint(repositoryId, numbers);
      await hint(repositoryId, 'watched');
    },
    async scanned(repositoryId) {
      await planning.hint(repositoryId, 'all');
      await hint(repositoryId, 'all');
    },
    pushed: (repositoryId) => hint(repositoryId, 'watched'),
  };
  return {
    tested: (repositoryId) => hint(repositoryId, 'watched'),
    listener,
    reconcileNow: needs.reconcileNow,
    planning,
    steps,
  };
}
