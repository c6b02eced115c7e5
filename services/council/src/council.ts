import { type BeatListener } from '@whoosh/backbeat-sdk';
import { type HealthReport } from '@whoosh/bus';
import { CONSUMERS, councils, history, slurp } from '@whoosh/contracts';
import { AdvisoryLock, type LockConnection } from '@whoosh/db';
import { type ConnectedService } from '@whoosh/outbox';
import { listHistory, startEntityService } from '@whoosh/outbox/entities';
import { newId, supervise, systemClock } from '@whoosh/lifecycle';
import { BeatSource } from './backbeat/beat-source.ts';
import { type CouncilSettings } from './config.ts';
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
import { type Parts } from './parts.ts';
import { type Role } from './roles.ts';
import { findCouncils } from './store/find-councils.ts';
import { countRunning } from './store/queries.ts';

export interface CouncilOptions extends ConnectedService {
  readonly listener: BeatListener | undefined;
  readonly roles: ReadonlyMap<string, Role>;
  readonly settings: CouncilSettings;
}

export interface CouncilService extends AsyncDisposable {
  /** The state of this replica and of what it depends on, for `$SRV.STATS`. */
  health(): Promise<HealthReport>;
}

/** Starts the service: its calls, its consumers and its jobs. */
export async function startCouncil(options: CouncilOptions): Promise<CouncilService> {
  const { bus, db, listener, settings } = options;
  await using resources = new AsyncDisposableStack();
  await bus.ensureStreams(['WHOOSH_EVENTS', 'WHOOSH_AGENTS', 'WHOOSH_DEAD']);
  const running = new RunningCouncils(() => countRunning(db));
  const onCommit = (): void => {
    running.changed();
    replicas.wakeOthers();
  };
  const { locks, inbox, writer, health } = startEntityService(
    { ...options, service: 'council', table: 'councils', retention: settings.retention, onCommit },
    resources,
  );
  const replicas = resources.use(bus.shareWakeUps('councils', () => running.changed()));
  const parts = createParts(options, writer);
  serveCalls(parts);
  await inbox.consume(CONSUMERS['council-tasks'], onTask(parts), {
    openTasks: 'brief',
    ignores: ignoresTaskEvent,
  });
  await inbox.consume(CONSUMERS['council-agents'], onAgent(parts), { ignores: ignoresAgentEvent });
  startJobs(resources, { ...parts, locks, running });

  await bus.flush();
  const started = resources.move();
  return {
    health: () => health({ pulse: listener?.health().mode ?? 'off' }),
    [Symbol.asyncDispose]: () => started.disposeAsync(),
  };
}

function createParts(
  { bus, db, listener, roles, settings, log, registry }: CouncilOptions,
  writer: Parts['writer'],
): Parts {
  const clock = systemClock;
  const metrics = new CouncilMetrics(registry);
  const councilType = createCouncilType(metrics);
  const onLocal = (isLocal: boolean): void => metrics.pacedLocally.set(isLocal ? 1 : 0);
  const beats = new BeatSource({ listener, grid: settings.localGrid, clock, log, onLocal });
  return { bus, db, writer, roles, settings, log, clock, newId, metrics, councilType, beats };
}

function serveCalls(parts: Parts): void {
  const { bus, db } = parts;
  bus.serve(councils.listCouncils, listCouncils(parts));
  bus.serve(councils.getCouncil, getCouncil(parts));
  bus.serve(councils.listArtifacts, listArtifacts(parts));
  bus.serve(councils.getArtifact, getArtifact(parts));
  bus.serve(councils.claimRole, claimRole(parts));
  bus.serve(councils.addArtifact, addArtifact(parts));
  bus.serve(councils.answer, answerPhase(parts));
  bus.serve(councils.listAnswers, listAnswers(parts));
  bus.serve(councils.reportFailure, reportFailure(parts));
  bus.serve(councils.castVote, castVote(parts));
  bus.serve(councils.cancelCouncil, cancelCouncil(parts));
  bus.serve(slurp.submit, submitDocument(parts));
  bus.serve(slurp.getArtifact, getDocument(parts));
  bus.serve(
    history.listCouncilHistory,
    listHistory({ db, service: 'council', findEntities: findCouncils(db) }),
  );
}

type JobParts = Parts & { readonly locks: LockConnection; readonly running: RunningCouncils };

function startJobs(resources: AsyncDisposableStack, parts: JobParts): void {
  const { bus, locks, metrics, settings, log } = parts;
  if (settings.slurp !== undefined) {
    const lock = new AdvisoryLock({ connection: locks, name: 'council documents' });
    const { slurp: server, documentCheckMs: checkMs, documentRetry: retry } = settings;
    const forward = forwardDocuments({ ...parts, server, lock, checkMs, retry });
    resources.use(supervise('documents for SLURP', forward, { log }));
  }
  const registration = new RegistrationCheck(bus);
  const deadlines = deadlineJob({ ...parts, registration });
  resources.use(supervise('deadlines', deadlines, { log }));
  resources.use(supervise('plan requests', planRequestsJob(parts), { log }));

  const lock = new AdvisoryLock({ connection: locks, name: 'council opportunities' });
  const http = resources.use(new HttpOpportunities({ bus, metrics, log, networks: settings.agentNetworks }));
  const offerSeats = opportunitiesJob({ ...parts, http, lock });
  const advanceRounds = roundsJob(parts);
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
