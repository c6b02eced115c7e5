/** Everything the monitor offers and does: the calls it serves, the consumers it reads and the jobs it runs. */
import { type Bus, type HealthReport } from '@whoosh/bus';
import { type Secret } from '@whoosh/config';
import { CONSUMERS, gitea as connections, history, repositories, tasks, work } from '@whoosh/contracts';
import { AdvisoryLock, type DB, untilAvailable } from '@whoosh/db';
import { newId, supervise, systemClock, WakeSignal } from '@whoosh/lifecycle';
import { EntityWriter, listHistory } from '@whoosh/entities';
import { Inbox, OutboxRelay, OutboxWriter } from '@whoosh/outbox';
import { type Log, type Registry } from '@whoosh/telemetry';
import { Hlc, nodeSuffix } from 'hlc-ts';
import { type Kysely } from 'kysely';
import { type MonitorSettings } from './config.ts';
import { monitorHealth } from './health.ts';
import { repositoryType, taskType } from './entities.ts';
import { issueOfDelivery, onDelivery } from './intake/webhook-consumer.ts';
import { onProgress } from './tasks/progress-consumer.ts';
import { type Repository } from './repositories/domain/repository.ts';
import { IssueProblems } from './intake/issue-problems.ts';
import { IssueRecorder } from './intake/issue-recorder.ts';
import { openGiteaClients } from './connection/open-clients.ts';
import { TriggerChecker } from './intake/triggers/trigger-checker.ts';
import { WriteAccess } from './intake/triggers/write-access.ts';
import { addRepository } from './repositories/calls/add-repository.ts';
import { createRequestedIssue } from './intake/requested-issues/create-issue-call.ts';
import { ensureRepositoryLabels } from './repositories/calls/ensure-repository-labels.ts';
import { getPreferredProfile } from './tasks/calls/get-preferred-profile.ts';
import { getRepository } from './repositories/calls/get-repository.ts';
import { cancelTask } from './tasks/calls/cancel-task.ts';
import { getTask } from './tasks/calls/get-task.ts';
import { getWork } from './tasks/calls/get-work.ts';
import { getConnection, readCredentials, setConnection } from './connection/calls.ts';
import { ingestTask } from './tasks/calls/ingest-task.ts';
import { listAvailableRepositories } from './repositories/calls/list-available-repositories.ts';
import { listRepositories } from './repositories/calls/list-repositories.ts';
import { listTasks } from './tasks/calls/list-tasks.ts';
import { removeRepository } from './repositories/calls/remove-repository.ts';
import { repositoryLogs } from './repositories/calls/repository-logs.ts';
import { submitResult, submitReview } from './tasks/calls/submit-work.ts';
import { syncRepository } from './repositories/calls/sync-repository.ts';
import { updateRepository } from './repositories/calls/update-repository.ts';
import { reconcileAttempts } from './pull-requests/reconcile-attempts.ts';
import { reconcileKickoffs } from './kickoffs/reconcile-kickoffs.ts';
import { continueRequestedIssues } from './intake/requested-issues/continue-requested-issues.ts';
import { Poller } from './intake/poller.ts';
import { postComments } from './comments/post-comments.ts';
import { prepareRepository } from './repositories/prepare-repository.ts';
import { repeat } from './shared/repeat.ts';
import { RepositoryChecker } from './repositories/repository-checker.ts';
import { retryTriggerChecks } from './intake/triggers/retry-trigger-checks.ts';
import { endTasks } from './intake/scan-repository.ts';
import { Scanner } from './intake/scanner.ts';
import { SyncLog } from './repositories/sync-log.ts';
import { trimSyncLogs } from './repositories/trim-sync-logs.ts';
import { MonitorMetrics } from './metrics.ts';
import { ChangeHints } from './pull-requests/change-hints.ts';
import { readPullRequest } from './pull-requests/reconcile-attempt.ts';
import { FeedbackReader } from './pull-requests/read-feedback.ts';
import { CommentStore } from './comments/store.ts';
import { findEntities } from './shared/find-entities.ts';
import { IssueTextStore } from './intake/triggers/issue-text-store.ts';
import { KickoffStore } from './kickoffs/store.ts';
import { TriggerCheckStore } from './intake/triggers/trigger-check-store.ts';
import { RepositoryStore } from './repositories/store.ts';
import { RequestedIssueStore } from './intake/requested-issues/store.ts';
import { SyncLogStore } from './repositories/sync-log-store.ts';
import { TaskStore } from './tasks/store.ts';
import { WorkStore } from './tasks/work-store.ts';

export interface MonitorOptions {
  readonly bus: Bus;
  readonly db: Kysely<DB>;
  readonly databaseUrl: Secret;
  readonly settings: MonitorSettings;
  /** The id of this installation. */
  readonly installation: string;
  readonly instance: string;
  readonly log: Log;
  readonly registry: Registry;
}

export interface Monitor extends AsyncDisposable {
  health(): Promise<HealthReport>;
}

/** The job looks for unposted comments this often, even without a wake-up: after a restart, or when Gitea works again. */
const COMMENT_INTERVAL_MS = 5_000;
const SCHEDULE_INTERVAL_MS = 1_000;
const TRIM_INTERVAL_MS = 3_600_000;
const COMMENTS_KEPT_MS = 90 * 24 * 3_600_000;

/** Resolves when the monitor serves its calls. Disposing it stops new work and waits for work in progress. */
export async function startMonitor(options: MonitorOptions): Promise<Monitor> {
  await using resources = new AsyncDisposableStack();
  const { bus, db, log, registry } = options;
  const stop = new AbortController();
  const parts = assemble(options, stop.signal);
  await untilAvailable(() => parts.connection.reload(), stop.signal);
  await bus.ensureStreams(['WHOOSH_EVENTS', 'WHOOSH_INBOX', 'WHOOSH_DEAD']);
  resources.use(supervise('outbox', (signal) => parts.relay.run(signal), { log }));
  serveCalls(options, parts);
  const probes = { gitea: () => parts.gitea.version() };
  const inbox = resources.use(new Inbox({ service: 'monitor', db, bus, log, registry, probes }));
  await startConsumers(options, parts, inbox);
  startJobs(options, parts, resources);
  // First of all at the end: no pause and no request to Gitea delays the stop.
  resources.defer(() => stop.abort());
  await bus.flush();
  const owned = resources.move();
  return {
    health: () => monitorHealth({ ...parts, inbox }),
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
}

/** What calls, consumers and jobs share. */
export function assemble(
  { bus, db, databaseUrl, settings, installation, instance, log, registry }: MonitorOptions,
  stopping: AbortSignal,
) {
  const clock = systemClock;
  const metrics = new MonitorMetrics(registry);
  const clients = openGiteaClients({ db, settings, log, metrics, stopping });
  const { gitea, reviewer } = clients;
  const stores = {
    tasks: new TaskStore(),
    work: new WorkStore(),
    repositories: new RepositoryStore(),
    logs: new SyncLogStore(),
    comments: new CommentStore(),
    triggerChecks: new TriggerCheckStore(),
    issueTexts: new IssueTextStore(),
    kickoffs: new KickoffStore(),
    requestedIssues: new RequestedIssueStore(),
  };
  const relay = new OutboxRelay({
    service: 'monitor',
    db,
    databaseUrl,
    bus,
    log,
    registry,
    retention: settings.retention,
  });
  const hlc = new Hlc({ physicalMs: () => clock.now(), node: nodeSuffix(instance) });
  const outbox = new OutboxWriter({ service: 'monitor', clock, hlc, newId });
  const writer = new EntityWriter({ service: 'monitor', db, outbox, onCommit: () => relay.wake() });
  const types = { taskType: taskType(stores.tasks), repositoryType: repositoryType(stores.repositories) };
  const onCount = (issues: number): void => metrics.skippedIssues.set(issues);
  const problems = new IssueProblems({ writer, type: types.repositoryType, clock, onCount });
  const access = new WriteAccess({ gitea, clock, ...settings.triggers });
  const triggerChecker = new TriggerChecker({ db, gitea, access, clock, ...stores });
  const commentSignal = new WakeSignal();
  const postNow = (): void => commentSignal.wake();
  const reconcileSignal = new WakeSignal();
  const reconcileNow = (): void => reconcileSignal.wake();
  const kickoffSignal = new WakeSignal();
  const reconcileKickoffsNow = (): void => kickoffSignal.wake();
  const commenting = { triggerChecker, installation, commenting: settings.commenting, postNow };
  const shared = { db, gitea, writer, ...types, ...stores, ...commenting, problems, clock, newId, metrics };
  const running = {
    ...shared,
    log,
    stopping,
    readPullRequest: (giteaId: number, taskId: string) => readPullRequest(shared, giteaId, taskId),
  };
  return {
    ...running,
    relay,
    outbox,
    recorder: new IssueRecorder(running),
    hints: new ChangeHints({ ...running, reconcileNow, reconcileKickoffsNow }),
    syncLog: new SyncLog(running),
    scanSignal: new WakeSignal(),
    commentSignal,
    reconcileSignal,
    reconcileNow,
    kickoffSignal,
    reconcileKickoffsNow,
    ...clients,
    access,
    feedbackReader: new FeedbackReader({ gitea, reviewer, access }),
  };
}
type Parts = ReturnType<typeof assemble>;

function serveCalls({ bus, settings }: MonitorOptions, parts: Parts): void {
  const { db, gitea, logs } = parts;
  const shared = { ...parts, scanNow: () => parts.scanSignal.wake() };
  bus.serve(repositories.addRepository, addRepository(shared));
  bus.serve(repositories.listRepositories, listRepositories(db, parts.repositories));
  bus.serve(repositories.getRepository, getRepository(db, parts.repositories));
  bus.serve(repositories.updateRepository, updateRepository(shared));
  bus.serve(repositories.removeRepository, removeRepository(shared));
  bus.serve(repositories.syncRepository, syncRepository(shared));
  bus.serve(repositories.ensureLabels, ensureRepositoryLabels(db, gitea, parts.repositories));
  bus.serve(repositories.repositoryLogs, repositoryLogs(db, parts.repositories, logs));
  bus.serve(repositories.listAvailableRepositories, listAvailableRepositories(parts));
  bus.serve(repositories.createIssue, createRequestedIssue(parts));

  const connecting = { ...parts, webhook: settings.webhook };
  bus.serve(connections.getConnection, getConnection(connecting));
  bus.serve(connections.setConnection, setConnection(connecting));
  bus.serve(connections.readCredentials, readCredentials(parts));

  bus.serve(tasks.listTasks, listTasks(db, parts.tasks));
  bus.serve(tasks.getTask, getTask(parts));
  bus.serve(tasks.cancelTask, cancelTask({ ...parts, bus }));
  bus.serve(tasks.ingestTask, ingestTask(shared));
  bus.serve(
    history.listMonitorHistory,
    listHistory({ db, service: 'monitor', findEntities: findEntities(db) }),
  );

  bus.serve(work.getWork, getWork({ ...parts, bus }));
  bus.serve(work.getPreferredProfile, getPreferredProfile(parts));
  bus.serve(work.submitResult, submitResult({ ...parts, bus }));
  bus.serve(work.submitReview, submitReview({ ...parts, bus }));
}

async function startConsumers({ bus, settings }: MonitorOptions, parts: Parts, inbox: Inbox): Promise<void> {
  await inbox.consume(CONSUMERS['monitor-inbox'], onDelivery(parts), { entityOf: issueOfDelivery });
  await inbox.consume(
    CONSUMERS['monitor-milestones'],
    onProgress({ ...parts, bus, publicUrl: settings.publicUrl }),
  );
}

function startJobs(
  { bus, databaseUrl, settings, log }: MonitorOptions,
  parts: Parts,
  resources: AsyncDisposableStack,
): void {
  const { db, clock, connection, logs, comments, scanSignal, commentSignal } = parts;
  const { pollIntervalMs, checkIntervalMs, webhook } = settings;
  const lock = (name: string) => resources.use(new AdvisoryLock({ url: databaseUrl, name, log }));
  const run = (name: string, everyMs: number, job: () => Promise<unknown>, wake = new WakeSignal()): void =>
    void resources.use(supervise(name, repeat({ everyMs, wake }, job), { log }));

  const poller = new Poller({ ...parts, lock: lock('monitor-poll') });
  run('poll', pollIntervalMs, async () => {
    await connection.reload();
    if (connection.current !== undefined) await poller.tick();
  });

  const scanLock = lock('monitor-scans');
  const preparation = { ...parts, webhook };
  const prepare = (repository: Repository) => prepareRepository(preparation, repository);
  const scanner = new Scanner({ ...settings, ...parts, lock: scanLock, prepare });
  resources.defer(() => scanner.ended());
  run('scans', SCHEDULE_INTERVAL_MS, () => scanner.startDue(), scanSignal);

  const checker = new RepositoryChecker({
    ...preparation,
    lock: scanLock,
    intervalMs: checkIntervalMs,
    endTasks: (repository, reason) => endTasks(parts, repository, reason),
  });
  run('repository checks', Math.min(SCHEDULE_INTERVAL_MS, checkIntervalMs), () => checker.tick());
  run('sync log', TRIM_INTERVAL_MS, () => trimSyncLogs(db, logs, clock));
  run('trigger checks', SCHEDULE_INTERVAL_MS, () => retryTriggerChecks(parts));
  run('requested issues', SCHEDULE_INTERVAL_MS, () => continueRequestedIssues(parts));

  const reconciling = { ...parts, bus, lock: lock('monitor-pull-requests') };
  run('pull requests', SCHEDULE_INTERVAL_MS, () => reconcileAttempts(reconciling), parts.reconcileSignal);

  const { createsIssues } = settings;
  const planning = { ...parts, bus, createsIssues, lock: lock('monitor-kickoffs') };
  run('kickoffs', SCHEDULE_INTERVAL_MS, () => reconcileKickoffs(planning), parts.kickoffSignal);

  if (settings.commenting) {
    const posting = { ...parts, lock: lock('monitor-comments') };
    run('comments', COMMENT_INTERVAL_MS, () => postComments(posting), commentSignal);
    run('old comments', TRIM_INTERVAL_MS, () => comments.deleteOlder(db, clock.now() - COMMENTS_KEPT_MS));
  }
}
