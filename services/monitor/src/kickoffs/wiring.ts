import { type UnitOfWork } from '@whoosh/entities';
import { type Forge } from '@whoosh/forge';
import { WakeSignal } from '@whoosh/lifecycle';
import { type StatusComments } from '../comments/status-comments.ts';
import { type ChangeListener } from '../intake/change-hints.ts';
import { type OwnTrigger } from '../intake/triggers/trigger-checker.ts';
import { type Reconciler, reconcileDue } from '../shared/reconcile-due.ts';
import { SCHEDULE_INTERVAL_MS, type Service } from '../shared/service.ts';
import { type Task } from '../tasks/domain/task.ts';
import { taskType } from '../tasks/entity.ts';
import { stuckSetter } from '../tasks/set-stuck.ts';
import { TaskStore } from '../tasks/store.ts';
import { kickoffBranch } from './domain/kickoff.ts';
import { isStepTrigger } from './domain/plan-steps.ts';
import { reconcileKickoff } from './reconcile-kickoff.ts';
import { type DueKickoff, KickoffStore } from './store.ts';

interface Needs {
  readonly forge: Forge;
  readonly comments: StatusComments;
  readonly tokens: () => readonly string[];
  readonly createsIssues: boolean;
}

export interface KickoffsSubject extends ChangeListener {
  /** Plans the pull request with the artifacts of a completed council. */
  readonly add: (unit: UnitOfWork, task: Task, councilId: string) => Promise<void>;
  readonly isOwnTrigger: OwnTrigger;
}

export function wireKickoffs(service: Service, needs: Needs): KickoffsSubject {
  const { bus, db, writer, clock, log, lockFor, every } = service;
  const kickoffs = new KickoffStore();
  const writing = { writer, clock, taskType: taskType(new TaskStore()) };
  const setStuck = stuckSetter(writing);
  const deps = { ...needs, ...writing, bus, db, log, kickoffs, setStuck };
  const reconciler: Reconciler<DueKickoff> = {
    due: (now, limit) => kickoffs.due(db, now, limit),
    reconcile: (due) => reconcileKickoff(deps, due),
    reconciled: (due, nextAt) => kickoffs.reconciled(db, due, nextAt),
    failed: ({ councilId }, reason, retryAt) => kickoffs.reconcileFailed(db, councilId, reason, retryAt),
    stuck: (due, reason) =>
      setStuck(
        due,
        `${due.pullRequest === null ? 'No pull request for the plan yet' : 'The plan cannot go on'}: ${reason}`,
      ),
  };
  const job = { forge: needs.forge, clock, log, lock: lockFor('monitor-kickoffs') };
  const wake = new WakeSignal();
  every('kickoffs', SCHEDULE_INTERVAL_MS, () => reconcileDue(job, reconciler), wake);
  return {
    async add(unit, { id: taskId, attempt, number, baseBranch, branchPrefix }, councilId) {
      if (number === null || baseBranch === null) return;
      const branch = kickoffBranch(number, attempt, branchPrefix);
      await kickoffs.add(unit.trx, { councilId, taskId, attempt, branch, baseBranch, at: clock.now() });
      unit.afterCommit(() => wake.wake());
    },
    isOwnTrigger: async (repositoryId, content, user) =>
      isStepTrigger(content, user, await kickoffs.startedStep(db, repositoryId, content.number ?? 0)),
    async changed(repositoryId, numbers) {
      if ((await kickoffs.changed(db, repositoryId, numbers, clock.now())) > 0) wake.wake();
    },
    async scanned(repositoryId) {
      if ((await kickoffs.reconcileWaiting(db, repositoryId, clock.now())) > 0) wake.wake();
    },
  };
}
