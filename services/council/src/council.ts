import { type BeatListener } from '@whoosh/backbeat-sdk';
import { type Bus, type HealthReport } from '@whoosh/bus';
import { type Secret } from '@whoosh/lifecycle/config';
import { CONSUMERS, councils, history, slurp } from '@whoosh/contracts';
import { AdvisoryLock, type DB, databaseHealth, LockConnection } from '@whoosh/db';
import { EntityWriter, listHistory, RepositoryIds } from '@whoosh/outbox/entities';
import { newId, supervise, systemClock } from '@whoosh/lifecycle';
import { Inbox, OutboxRelay, OutboxWriter } from '@whoosh/outbox';
import { type Log, type Registry } from '@whoosh/lifecycle/telemetry';
import { Hlc, nodeSuffix } from 'hlc-ts';
import { type Kysely } from 'kysely';
import { BeatSource } from './backbeat/beat-source.ts';
import { type CouncilSettings, type SlurpServer } from './config.ts';
import { onAgent } from './consumers/agents.ts';
import { onTask } from './consumers/tasks.ts';
import { ignoresAgentEvent, ignoresTaskEvent } from './domain/ignored-events.ts';
import { type CouncilBeat } from './domain/local-grid.ts';
import { createCouncilType } from './entities.ts';
import { addArtifact } from './handlers/add-artifact.ts';
import { answerPhase } from './handlers/answer-phase.ts';
import { cancelCouncil } from './handlers/cancel-council.ts';
import { castVote } from './handlers/cast-vote.ts';
import { claimRole } from './handlers/claim-role.ts';
import { DocumentAccess } from './handlers/document-access.ts';
import { getArtifact } from './handlers/get-artifact.ts';
import { getCouncil } from './handlers/get-council.ts';
import { getDocument } from './handlers/get-document.ts';
import { listAnswers } from './handlers/list-answers.ts';
import { listArtifacts } from './handlers/list-artifacts.ts';
import { listCouncils } from './handlers/list-councils.ts';
import { reportFailure } from './handlers/report-failure.ts';
import { submitDocument } from './handlers/submit-document.ts';
import { deadlineJob } from './jobs/deadlines.ts';
import { forwardDocuments } from './jobs/forward-documents.ts';
import { HttpOpportunities } from './jobs/http-opportunities.ts';
import { opportunitiesJob } from './jobs/opportunities.ts';
import { planRequestsJob } from './jobs/plan-requests.ts';
import { RegistrationCheck } from './jobs/registration-check.ts';
import { roundsJob } from './jobs/rounds.ts';
import { RunningCouncils } from './jobs/running-councils.ts';
import { CouncilMetrics } from './metrics.ts';
import { type Role } from './roles.ts';
import { CouncilStore } from './store/councils.ts';
import { findCouncils } from './store/find-councils.ts';
import { CouncilQueries } from './store/queries.ts';
import { ForwardedDocuments } from './store/forwarded-documents.ts';
import { SlurpStore } from './store/slurp.ts';

export interface CouncilOptions {
  readonly bus: Bus;
  readonly db: Kysely<DB>;
  readonly databaseUrl: Secret;
  readonly listener: BeatListener | undefined;
  readonly roles: ReadonlyMap<string, Role>;
  readonly settings: CouncilSettings;
  readonly instance: string;
  readonly log: Log;
  readonly registry: Registry;
}

export interface CouncilService extends AsyncDisposable {
  /** The state of this replica and of what it depends on, for `$SRV.STATS`. */
  health(): Promise<HealthReport>;
}

/** Starts the service: its calls, its consumers and its jobs. */
export async function startCouncil(options: CouncilOptions): Promise<CouncilService> {
  const { bus, db, databaseUrl, log, registry } = options;
  await using resources = new AsyncDisposableStack();
  await bus.ensureStreams(['WHOOSH_EVENTS', 'WHOOSH_AGENTS', 'WHOOSH_DEAD']);
  const locks = resources.use(new LockConnection({ url: databaseUrl, name: 'council', log }));
  const relay = new OutboxRelay({
    service: 'council',
    db,
    locks,
    bus,
    log,
    registry,
    retention: options.settings.retention,
  });
  resources.use(supervise('outbox relay', (signal) => relay.run(signal), { log }));
  const repositoryIds = new RepositoryIds({ db, bus, log, tables: ['councils'] });
  resources.use(supervise('repository ids', (signal) => repositoryIds.run(signal), { log }));
  const inbox = resources.use(new Inbox({ service: 'council', db, bus, log, registry }));
  const replicas = resources.use(bus.shareWakeUps('councils', () => parts.running.changed()));
  const parts: Parts = createParts(options, () => {
    relay.wake();
    parts.running.changed();
    replicas.wakeOthers();
  });

  serveCalls(options, parts);
  await startConsumers(inbox, options, parts);
  startJobs(resources, { ...options, locks }, parts);

  await bus.flush();
  const started = resources.move();
  return {
    health: async () => {
      const database = await databaseHealth(db);
      const isConnected = bus.isConnected();
      const { isDegraded, ...inboxDetails } = await inbox.health();
      return {
        status: isConnected && database.state === 'ok' && !isDegraded ? 'ok' : 'degraded',
        dependencies: {
          database: database.state,
          bus: isConnected ? 'ok' : 'disconnected',
          pulse: options.listener?.health().mode ?? 'off',
        },
        details: {
          database: database.statistics,
          outbox_lag_seconds: relay.lagSeconds(),
          inbox: inboxDetails,
        },
      };
    },
    [Symbol.asyncDispose]: () => started.disposeAsync(),
  };
}

type Parts = ReturnType<typeof createParts>;

/** What calls, consumers and jobs share. */
function createParts(
  { db, listener, settings, instance, log, registry }: CouncilOptions,
  onCommit: () => void,
) {
  const clock = systemClock;
  const metrics = new CouncilMetrics(registry);
  const store = new CouncilStore();
  const queries = new CouncilQueries(db);
  const hlc = new Hlc({ physicalMs: () => clock.now(), node: nodeSuffix(instance) });
  const outbox = new OutboxWriter({ service: 'council', clock, hlc, newId });
  return {
    clock,
    metrics,
    store,
    queries,
    running: new RunningCouncils(queries),
    writer: new EntityWriter({ service: 'council', db, outbox, onCommit }),
    councilType: createCouncilType({ store, metrics }),
    beats: new BeatSource({
      listener,
      grid: settings.localGrid,
      clock,
      log,
      onLocal: (isLocal) => metrics.pacedLocally.set(isLocal ? 1 : 0),
    }),
  };
}

function serveCalls({ bus, db, roles, settings, log }: CouncilOptions, parts: Parts): void {
  const authoring = { bus, db, settings, log, ...parts };
  bus.serve(councils.listCouncils, listCouncils({ db, ...parts }));
  bus.serve(councils.getCouncil, getCouncil({ db, roles, ...parts }));
  bus.serve(councils.listArtifacts, listArtifacts({ db, ...parts }));
  bus.serve(councils.getArtifact, getArtifact({ db, ...parts }));
  bus.serve(councils.claimRole, claimRole({ roles, ...parts }));
  bus.serve(councils.addArtifact, addArtifact({ newId, ...authoring }));
  bus.serve(councils.answer, answerPhase(authoring));
  bus.serve(councils.listAnswers, listAnswers({ db, ...parts }));
  bus.serve(councils.reportFailure, reportFailure(parts));
  bus.serve(councils.castVote, castVote(parts));
  bus.serve(councils.cancelCouncil, cancelCouncil(parts));
  const documents = { documents: new SlurpStore(), access: new DocumentAccess(bus) };
  bus.serve(slurp.submit, submitDocument({ newId, ...parts, ...documents }));
  bus.serve(slurp.getArtifact, getDocument({ db, ...documents }));
  bus.serve(
    history.listCouncilHistory,
    listHistory({ db, service: 'council', findEntities: findCouncils(db) }),
  );
}

async function startConsumers(
  inbox: Inbox,
  { bus, roles, settings, log }: CouncilOptions,
  parts: Parts,
): Promise<void> {
  await inbox.consume(CONSUMERS['council-tasks'], onTask({ bus, roles, settings, newId, log, ...parts }), {
    openTasks: 'brief',
    ignores: ignoresTaskEvent,
  });
  await inbox.consume(CONSUMERS['council-agents'], onAgent({ settings, ...parts }), {
    ignores: ignoresAgentEvent,
  });
}

type JobOptions = CouncilOptions & { readonly locks: LockConnection };

function startJobs(resources: AsyncDisposableStack, options: JobOptions, parts: Parts): void {
  const { bus, db, locks, roles, settings, log } = options;
  if (settings.slurp !== undefined) startForwarding(resources, options, parts, settings.slurp);
  const registration = new RegistrationCheck(bus);
  const deadlines = deadlineJob({ db, registration, settings, log, ...parts });
  resources.use(supervise('deadlines', deadlines, { log }));
  const planRequests = planRequestsJob({ bus, roles, settings, newId, log, ...parts });
  resources.use(supervise('plan requests', planRequests, { log }));

  const lock = new AdvisoryLock({ connection: locks, name: 'council opportunities' });
  const http = resources.use(
    new HttpOpportunities({ bus, metrics: parts.metrics, log, networks: settings.agentNetworks }),
  );
  const offerSeats = opportunitiesJob({ bus, http, roles, lock, ...parts });
  const advanceRounds = roundsJob({ bus, db, settings, log, ...parts });
  let hadCouncils = false;
  const onDownbeat = async (beat: CouncilBeat): Promise<void> => {
    // The bar after the last council ends its offers.
    const needsBar = hadCouncils;
    hadCouncils = (await parts.running.count()).length > 0;
    if (!hadCouncils && !needsBar) return;
    await advanceRounds(beat);
    await offerSeats();
  };
  resources.use(supervise('rounds', (signal) => parts.beats.run(onDownbeat, signal), { log }));
}

function startForwarding(
  resources: AsyncDisposableStack,
  { bus, db, locks, settings, log }: JobOptions,
  { metrics }: Parts,
  server: SlurpServer,
): void {
  const lock = new AdvisoryLock({ connection: locks, name: 'council documents' });
  const documents = new ForwardedDocuments(db);
  const forward = forwardDocuments({
    bus,
    server,
    documents,
    metrics,
    lock,
    log,
    checkMs: settings.documentCheckMs,
    retry: settings.documentRetry,
  });
  resources.use(supervise('documents for SLURP', forward, { log }));
}
