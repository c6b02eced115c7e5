/**
 * The floor of pull requests: it publishes the results of agents, reads CI and reviews, judges readiness, and runs the merge queue. It
 * knows nothing of projects, which hand down the rules for their steps.
 */
import { type Forge } from '@whoosh/forge';
import { WakeSignal } from '@whoosh/lifecycle';
import { traceOf } from '@whoosh/outbox';
import { linkToTrace } from '@whoosh/lifecycle/telemetry';
import { withRecheckBudget } from '../base/recheck-budget.ts';
import { type Reconciler, reconcileDue } from '../base/reconcile-due.ts';
import { type Service } from '../base/service.ts';
import { FeedbackReader } from '../conversation/index.ts';
import { type WriteAccess } from '../repositories/access/write-access.ts';
import { type ChangeListener } from '../repositories/change-listener.ts';
import { type StatusComments } from '../tasks/comments/status-comments.ts';
import { type TaskType } from '../tasks/entity.ts';
import { stuckSetter } from '../tasks/set-stuck.ts';
import { TaskStore } from '../tasks/store.ts';
import { type DueAttempt, WorkStore, hasDueAttempts } from '../tasks/work-store.ts';
import { BaseWatcher } from './ci/base-watcher.ts';
import { CiFeedback } from './ci/ci-feedback.ts';
import { CiReader } from './ci/ci-reader.ts';
import { ConflictReader } from './ci/conflict-reader.ts';
import { type CiLimits } from './ci/domain/judge-ci.ts';
import { type StepAdmission } from './merge-queue/admission/rule.ts';
import { wireMergeQueue } from './merge-queue/wiring.ts';
import { wireProposals } from './proposals/wiring.ts';
import { readPullRequest, reconcileAttempt } from './reconcile-attempt.ts';
import { type StepRules } from './step-rules.ts';

interface Needs {
  readonly forge: Forge;
  readonly reviewer: Forge | undefined;
  readonly access: WriteAccess;
  readonly comments: StatusComments;
  readonly tokens: () => readonly string[];
  readonly installation: string;
  readonly filesMax: number;
  readonly branchPrefix: string;
  readonly taskType: TaskType;
  readonly steps: StepRules & StepAdmission;
  /** The steps that depend on a merged one start at once. */
  readonly onStepChanged: () => void;
  /** A pull request was merged or closed. */
  readonly onEnded: () => void;
  readonly deployRuns: () => void;
  readonly ciLimits: CiLimits;
  readonly pollIntervalMs: number;
}

export interface PullRequests extends ChangeListener {
  readonly reconcileNow: () => void;
  readonly checked: NonNullable<ChangeListener['checked']>;
  /** Stores the present state of a task's pull request. */
  readonly read: (giteaId: number, taskId: string) => Promise<void>;
}

export function wirePullRequests(service: Service, needs: Needs): PullRequests {
  const { bus, db, writer, clock, log, lockFor, every, whileWork } = service;
  const tasks = new TaskStore();
  const work = new WorkStore();
  const wake = new WakeSignal();
  const reconcileNow = (): void => wake.wake();
  const mergeQueue = wireMergeQueue(service, { ...needs, ciStartMs: needs.ciLimits.startMs, reconcileNow });
  wireProposals(service, needs);
  const readers = {
    ci: new CiReader({ ...needs, log }),
    conflicts: new ConflictReader({ ...needs, clock, log }),
  };
  const ciFeedback = new CiFeedback({ ...needs, ...readers });
  const onTransition: TaskType['onTransition'] = ({ state }) => {
    if (state.step) needs.onStepChanged();
    if (['merged', 'closed'].includes(state.work?.pullRequest?.state ?? '')) needs.onEnded();
  };
  const writing = { writer, clock, taskType: { ...needs.taskType, onTransition } };
  const feedbackReader = new FeedbackReader({ ...needs, ...writing, db, work, log });
  const setStuck = stuckSetter(writing);
  const deps = {
    ...needs,
    ...writing,
    ...readers,
    bus,
    db,
    log,
    tasks,
    work,
    feedbackReader,
    ciFeedback,
    setStuck,
    mergeQueue,
  };
  const reconciler: Reconciler<DueAttempt> = {
    due: (now, limit) => work.due(db, now, limit),
    reconcile: withRecheckBudget(
      (due) => reconcileAttempt(deps, due),
      clock,
      () => service.timers.monotonicMs(),
    ),
    reconciled: (due, nextAt) => work.reconciled(db, due, nextAt),
    failed: (due, reason, retryAt) => work.reconcileFailed(db, due, reason, retryAt),
    async stuck(due, reason) {
      // Otherwise all pull requests behind it would wait too.
      await mergeQueue.remove(due, 'WHOOSH has failed several times to read or change it in Gitea');
      await setStuck(
        due,
        `WHOOSH cannot ${due.pullRequest === null ? 'open' : 'follow'} the pull request: ${reason}`,
      );
    },
  };
  const job = { forge: needs.forge, clock, log, lock: lockFor('monitor-pull-requests') };
  whileWork('pull requests', hasDueAttempts, () => reconcileDue({ ...job, wake }, reconciler), wake);
  const bases = new BaseWatcher({ ...job, db, reconcileNow });
  every('bases of pull requests', needs.pollIntervalMs, () => bases.poll());
  return {
    reconcileNow,
    read: (giteaId, taskId) => readPullRequest(deps, giteaId, taskId),
    async changed(repositoryId, numbers) {
      const taskIds = await work.changed(db, repositoryId, numbers, clock.now());
      if (taskIds.length > 0) wake.wake();
      // From the task's trace, people find the webhook of its merge.
      for (const entityId of taskIds)
        linkToTrace(await traceOf({ db, service: 'monitor', entityId }), 'change in Gitea');
    },
    async scanned(repositoryId) {
      if ((await work.reconcileWaiting(db, repositoryId, clock.now())) > 0) wake.wake();
    },
    pushed: (repositoryId, ref, sha) =>
      bases.moved({ repositoryId, branch: ref.replace(/^refs\/heads\//, '') }, sha),
    async checked(repositoryId, sha) {
      if ((await work.commitChecked(db, repositoryId, sha, clock.now())) > 0) wake.wake();
    },
  };
}
