/** Joins the subjects of the monitor. The `wiring.ts` of each one lists its calls, consumers and jobs. */
import { type Bus, type HealthReport } from '@whoosh/bus';
import { type Secret } from '@whoosh/config';
import { history, proof } from '@whoosh/contracts';
import { AdvisoryLock, type DB, LockConnection, WorkWatch } from '@whoosh/db';
import { EntityWriter, listHistory } from '@whoosh/entities';
import { FORGE, type Forge } from '@whoosh/forge';
import { giteaWebhooks } from '@whoosh/forge/gitea';
import { newId, supervise, systemClock, systemTimers, type Timers, WakeSignal } from '@whoosh/lifecycle';
import { Inbox, OutboxRelay, OutboxWriter } from '@whoosh/outbox';
import { type Clock } from '@whoosh/stdx';
import { type Log, type Registry } from '@whoosh/telemetry';
import { Hlc, nodeSuffix } from 'hlc-ts';
import { type Kysely } from 'kysely';
import { wireBriefs } from './briefs/wiring.ts';
import { wireComments } from './comments/wiring.ts';
import { type MonitorSettings } from './config.ts';
import { wireConnection } from './connection/wiring.ts';
import { wireEnvironments } from './environments/wiring.ts';
import { monitorHealth } from './health.ts';
import { wireInsights } from './insights/wiring.ts';
import { wireRequestedIssues } from './intake/requested-issues/wiring.ts';
import { WriteAccess } from './intake/triggers/write-access.ts';
import { type IntakeSubject, wireIntake } from './intake/wiring.ts';
import { wireMergeQueue } from './merge-queue/wiring.ts';
import { MonitorMetrics } from './metrics.ts';
import { wireProposals } from './proposals/wiring.ts';
import { wireProviderWaits } from './provider-waits/wiring.ts';
import { wirePullRequests } from './pull-requests/wiring.ts';
import { wireRepositories } from './repositories/wiring.ts';
import { attachScreenshot } from './screenshots/attach-screenshot.ts';
import { wireSecrets } from './secrets/wiring.ts';
import { findEntities } from './shared/find-entities.ts';
import { SCHEDULE_INTERVAL_MS, type Service } from './shared/service.ts';
import { wireSignIn } from './sign-in/wiring.ts';
import { wireSubmodules } from './submodules/wiring.ts';
import { wireTasks } from './tasks/wiring.ts';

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
  /** Replaces the Gitea of the settings, for example by the in-memory forge of a test. */
  readonly forge?: Forge;
  /** Replaces the second user of the settings in the same way. */
  readonly reviewer?: Forge;
  /** Both are those of the system, unless a test passes its own. */
  readonly clock?: Clock;
  readonly timers?: Timers;
}

export interface Monitor extends AsyncDisposable {
  health(): Promise<HealthReport>;
}

/** Resolves when the monitor serves its calls. Disposing it stops new work and waits for work in progress. */
export async function startMonitor(options: MonitorOptions): Promise<Monitor> {
  await using resources = new AsyncDisposableStack();
  const stop = new AbortController();
  const { health } = await wireSubjects(options, openService(options, resources, stop.signal));
  // This runs first at the end, so that no pause and no request to Gitea delays the stop.
  resources.defer(() => stop.abort());
  await options.bus.flush();
  const owned = resources.move();
  return { health, [Symbol.asyncDispose]: () => owned.disposeAsync() };
}

interface OpenService extends Service {
  readonly outbox: OutboxWriter;
  readonly relay: OutboxRelay;
  readonly resources: AsyncDisposableStack;
}

export function openService(
  { bus, db, databaseUrl, settings, instance, log, registry, ...options }: MonitorOptions,
  resources: AsyncDisposableStack,
  stopping: AbortSignal,
): OpenService {
  const { clock = systemClock, timers = systemTimers } = options;
  const { retention } = settings;
  const locks = resources.use(new LockConnection({ url: databaseUrl, name: 'monitor', log }));
  const relay = new OutboxRelay({ service: 'monitor', db, locks, bus, log, registry, retention });
  const hlc = new Hlc({ physicalMs: () => clock.now(), node: nodeSuffix(instance) });
  const outbox = new OutboxWriter({ service: 'monitor', clock, hlc, newId });
  const watch = new WorkWatch({ db, clock, timers, log });
  resources.use(supervise('work of the jobs', (signal) => watch.run(signal), { log }));
  const repeat = (
    name: string,
    job: () => Promise<unknown>,
    rest: (signal: AbortSignal) => Promise<unknown>,
  ) => {
    const loop = async (signal: AbortSignal): Promise<void> => {
      while (!signal.aborted) {
        await job();
        await rest(signal);
      }
    };
    resources.use(supervise(name, loop, { log }));
  };
  return {
    bus,
    db,
    log,
    clock,
    timers,
    newId,
    stopping,
    outbox,
    relay,
    resources,
    writer: new EntityWriter({ service: 'monitor', db, outbox, onCommit: () => relay.wake() }),
    metrics: new MonitorMetrics(registry),
    lockFor: (name) => new AdvisoryLock({ connection: locks, name }),
    every(name, intervalMs, job, wake = new WakeSignal()) {
      repeat(name, job, (signal) => timers.sleep(wake, intervalMs, signal));
    },
    whileWork(name, hasWork, job, wake = new WakeSignal(), intervalMs = SCHEDULE_INTERVAL_MS) {
      const watched = watch.add(hasWork);
      repeat(name, job, (signal) => watched.sleep(wake, intervalMs, signal));
    },
    onStop: (wait) => resources.defer(wait),
  };
}

export async function wireSubjects(
  { settings, installation, registry, ...given }: MonitorOptions,
  service: OpenService,
): Promise<Pick<Monitor, 'health'> & { readonly forge: Forge }> {
  const { bus, db, log, clock, outbox, relay, resources } = service;
  const { connection, forge, reviewer, tokens, isConnected } = await wireConnection(service, settings, given);
  await bus.ensureStreams(['WHOOSH_EVENTS', 'WHOOSH_INBOX', 'WHOOSH_DEAD']);
  resources.use(supervise('outbox', (signal) => relay.run(signal), { log }));
  const probes = { [FORGE]: () => forge.getServer() };
  const inbox = resources.use(new Inbox({ service: 'monitor', db, bus, log, registry, probes }));
  const access = new WriteAccess({ forge, clock, ...settings.triggers });

  wireSignIn(service, settings, connection);
  const secrets = wireSecrets(service, settings.gitea.secretKeys);
  wireProposals(service, { forge, tokens, branchPrefix: settings.branchPrefix });
  const { filesMax, createsIssues, questionWaitMs, commenting: isCommenting } = settings;
  const comments = wireComments(service, { forge, installation, isEnabled: isCommenting });
  bus.serve(proof.attachScreenshot, attachScreenshot({ db, forge, installation, mayComment: isCommenting }));
  const reconcileNow = (): void => pullRequests.reconcileNow();
  const ciStartMs = settings.ciLimits.startMs;
  const mergeQueue = wireMergeQueue(service, { forge, reviewer, access, comments, ciStartMs, reconcileNow });
  const insights = wireInsights(service, forge, registry);
  const pullRequests = wirePullRequests(service, {
    forge,
    reviewer,
    access,
    comments,
    tokens,
    installation,
    filesMax,
    mergeQueue,
    onEnded: insights.pullRequestEnded,
    onStepChanged: () => briefs.reconcileNow(),
    deployRuns: () => deployRuns(),
    ciLimits: settings.ciLimits,
    pollIntervalMs: settings.pollIntervalMs,
  });
  const intake = Promise.withResolvers<IntakeSubject['recordIssue']>();
  const briefs = wireBriefs(service, {
    forge,
    access,
    comments,
    tokens,
    createsIssues,
    isCommenting,
    questionWaitMs,
    pollIntervalMs: settings.pollIntervalMs,
    recordIssue: async (id, number) => (await intake.promise)(id, number),
  });
  const ends = { onChecked: pullRequests.checked, onTested: briefs.tested };
  const deployRuns = wireEnvironments(service, { forge, secrets, installs: settings.installs, ...ends });
  const isRequested = wireRequestedIssues(service, forge);
  wireSubmodules(service, { forge, isRequested });
  await wireTasks(service, {
    inbox,
    forge,
    access,
    comments,
    publicUrl: settings.publicUrl,
    branchPrefix: settings.branchPrefix,
    filesMax,
    reconcileNow: pullRequests.reconcileNow,
    councilChanged: briefs.planning.councilChanged,
  });
  wireProviderWaits(service, comments);
  const { problems, scanNow, beginGestures, endTasks, recordIssue } = await wireIntake(service, {
    settings,
    inbox,
    outbox,
    forge,
    reviewer,
    installation,
    access,
    comments,
    isConnected,
    webhooks: giteaWebhooks,
    readPullRequest: pullRequests.read,
    listeners: [pullRequests, briefs.listener, insights],
    ownTriggers: [briefs.steps.isOwnTrigger, isRequested],
  });
  intake.resolve(recordIssue);
  const { webhook, checkIntervalMs } = settings;
  wireRepositories(service, { forge, webhook, checkIntervalMs, scanNow, beginGestures, endTasks });
  const changes = listHistory({ db, service: 'monitor', findEntities: findEntities(db) });
  bus.serve(history.listMonitorHistory, changes);

  return { forge, health: () => monitorHealth({ db, forge, problems, relay, inbox, connection }) };
}
