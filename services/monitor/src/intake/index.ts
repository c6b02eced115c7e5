/**
 * The floor of the intake: webhook, poll and scan bring issues to `issue-recorder.ts`, which turns them into tasks. The floors below learn of
 * other changes as listeners.
 */
import { CONSUMERS } from '@whoosh/contracts';
import { type Forge, type WebhookFormat } from '@whoosh/forge';
import { WakeSignal } from '@whoosh/lifecycle';
import { type Inbox, type OutboxWriter } from '@whoosh/outbox';
import { type Service } from '../base/service.ts';
import { type MonitorSettings } from '../config.ts';
import { type WriteAccess } from '../repositories/access/write-access.ts';
import { type ChangeListener } from '../repositories/change-listener.ts';
import { type Repository } from '../repositories/domain/repository.ts';
import { repositoryType } from '../repositories/entity.ts';
import { type RepositoryIntake } from '../repositories/index.ts';
import { prepareRepository } from '../repositories/prepare-repository.ts';
import { RepositoryStore } from '../repositories/store.ts';
import { SyncLogStore } from '../repositories/sync-log-store.ts';
import { SyncLog } from '../repositories/sync-log.ts';
import { type OwnTrigger } from '../tasks/own-trigger.ts';
import { TaskStore } from '../tasks/store.ts';
import { ChangeHints } from './change-hints.ts';
import { checkDue } from './trigger-events/check-due.ts';
import { TriggerEventCheckStore, hasDueTriggerEventChecks } from './trigger-events/check-store.ts';
import { TriggerEventHints } from './trigger-events/trigger-event-hints.ts';
import { TriggerEventStore } from './trigger-events/store.ts';
import { IssueProblems } from './issue-problems.ts';
import { IssueRecorder, type IssueRecorderDeps } from './issue-recorder.ts';
import { Poller } from './poller.ts';
import { wireRequestedIssues } from './requested-issues/wiring.ts';
import { retryTriggerChecks } from './retry-trigger-checks.ts';
import { endTasks } from './scan-repository.ts';
import { Scanner } from './scanner.ts';
import { IssueTextStore } from './triggers/issue-text-store.ts';
import { TriggerCheckStore, hasDueTriggerChecks } from './triggers/trigger-check-store.ts';
import { TriggerChecker } from './triggers/trigger-checker.ts';
import { issueOfDelivery, onDelivery } from './webhook-consumer.ts';

export { wakeCheck } from './trigger-events/wake-check.ts';

type Settings =
  | 'webhook'
  | 'eagerFilter'
  | 'fullRescan'
  | 'pollIntervalMs'
  | 'sweepIntervalMs'
  | 'branchPrefix'
  | 'commenting';

interface Needs extends Pick<IssueRecorderDeps, 'forge' | 'taskType' | 'comments' | 'readPullRequest'> {
  readonly settings: Pick<MonitorSettings, Settings>;
  readonly reviewer: Forge | undefined;
  readonly installation: string;
  readonly inbox: Inbox;
  readonly outbox: OutboxWriter;
  readonly access: WriteAccess;
  readonly webhooks: WebhookFormat;
  readonly isConnected: () => Promise<boolean>;
  readonly listeners: readonly ChangeListener[];
  /** Accepts the labels that a project sets on its steps. */
  readonly isOwnTrigger: OwnTrigger;
}

export interface Intake extends RepositoryIntake {
  readonly problems: IssueProblems;
  /** Accepts the labels of the issues that WHOOSH has created on request. */
  readonly isRequested: OwnTrigger;
  readonly recordIssue: (repositoryId: string, number: number) => Promise<void>;
}

export async function wireIntake(service: Service, needs: Needs): Promise<Intake> {
  const { db, writer, clock, newId, log, metrics, stopping, lockFor, every, whileWork, onStop } = service;
  const { forge, access, comments, settings, listeners, outbox, webhooks } = needs;
  const isRequested = wireRequestedIssues(service, forge);
  const [tasks, repositories] = [new TaskStore(), new RepositoryStore()];
  const [issueTexts, triggerChecks] = [new IssueTextStore(), new TriggerCheckStore()];
  const base = { db, writer, clock, log, metrics, forge, repositoryType: repositoryType(repositories) };
  const onCount = (issues: number): void => metrics.skippedIssues.set(issues);
  const problems = new IssueProblems({ writer, clock, type: base.repositoryType, onCount });
  const checkSignal = new WakeSignal();
  const checkNow = (): void => checkSignal.wake();
  const eventStores = { triggerEvents: new TriggerEventStore(), checks: new TriggerEventCheckStore() };
  const checking = { ...base, ...eventStores, repositories, issueTexts, checkNow };
  const recorder = new IssueRecorder({
    ...base,
    newId,
    tasks,
    taskType: needs.taskType,
    issueTexts,
    problems,
    comments,
    readPullRequest: needs.readPullRequest,
    async planCheck(unit, repositoryId, number) {
      await checking.checks.add(unit.trx, repositoryId, [number], clock.now());
      unit.afterCommit(checkNow);
    },
    triggerChecker: new TriggerChecker({
      ...base,
      bus: service.bus,
      branchPrefix: settings.branchPrefix,
      access,
      triggerChecks,
      issueTexts,
      ownTriggers: [needs.isOwnTrigger, isRequested],
    }),
  });
  const triggerEvents = new TriggerEventHints(checking);
  const hints = new ChangeHints({ db, clock, triggerChecks, listeners, triggerEvents });
  const syncLog = new SyncLog({ db, clock, newId, logs: new SyncLogStore() });
  const reading = { ...base, repositories, recorder, problems, hints, syncLog, timers: service.timers };

  const receive = onDelivery({ ...reading, outbox, webhooks, account: access.account });
  await needs.inbox.consume(CONSUMERS['monitor-inbox'], receive, { entityOf: issueOfDelivery(webhooks) });

  const poller = new Poller({ ...reading, lock: lockFor('monitor-poll') });
  every('poll', settings.pollIntervalMs, async () => (await needs.isConnected()) && poller.tick());

  const prepare = (repository: Repository) =>
    prepareRepository({ ...base, webhook: settings.webhook }, repository);
  const scanning = { ...reading, tasks, issueTexts, stopping, prepare };
  const scanSignal = new WakeSignal();
  const scanNow = (): void => scanSignal.wake();
  const scanner = new Scanner({ ...settings, ...scanning, scanNow, lock: lockFor('monitor-scans') });
  onStop(() => scanner.ended());
  whileWork('scans', scanner.hasWork, () => scanner.startDue(), scanSignal);

  whileWork('trigger checks', hasDueTriggerChecks, () => retryTriggerChecks({ ...reading, triggerChecks }));
  const { branchPrefix, commenting: isCommenting } = settings;
  const judging = {
    ...needs,
    ...reading,
    ...checking,
    tasks,
    newId,
    branchPrefix,
    isCommenting,
    bus: service.bus,
  };
  // Each lock holds a connection to the database, so the replica that polls also checks.
  const eventChecks = { ...judging, wake: checkSignal, lock: lockFor('monitor-poll') };
  whileWork('trigger events', hasDueTriggerEventChecks, () => checkDue(eventChecks), checkSignal);
  return {
    problems,
    isRequested,
    recordIssue: async (id, number) =>
      void (await recorder.recordNumber(await repositories.get(db, id), number, 'poll')),
    scanNow,
    beginTriggerEvents: (repository) => hints.triggerEvents.added(repository),
    endTasks: (repository, reason) => endTasks(scanning, repository, reason),
  };
}
