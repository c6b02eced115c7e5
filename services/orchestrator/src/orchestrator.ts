import { type AgentProfile, profileAgentId } from '@whoosh/agent-profiles';
import { type Agent, type BeatListener } from '@whoosh/backbeat-sdk';
import { beatMsOf } from '@whoosh/beat-rules';
import { type SignatureSettings } from '@whoosh/beat-signatures/claims';
import { type Bus } from '@whoosh/bus';
import { type Secret } from '@whoosh/config';
import { agents, CONSUMERS, deployments, history } from '@whoosh/contracts';
import { AdvisoryLock, type DB } from '@whoosh/db';
import { EntityWriter, listHistory } from '@whoosh/entities';
import { newId, supervise, systemClock } from '@whoosh/lifecycle';
import { Inbox, OutboxRelay, OutboxWriter, type Retention } from '@whoosh/outbox';
import { type Clock } from '@whoosh/stdx';
import { type Log, type Registry } from '@whoosh/telemetry';
import { Hlc, nodeSuffix } from 'hlc-ts';
import { type Kysely } from 'kysely';
import { startAssignments } from './assignments/start-assignments.ts';
import { ClaimSubscriber } from './presence/claim-subscriber.ts';
import { ClaimVerifier } from './presence/claim-verifier.ts';
import { readMissedClaims } from './presence/missed-claims.ts';
import { councilProfile } from './config.ts';
import { onOwner } from './seats/on-owner.ts';
import { onTask } from './assignments/on-task.ts';
import { type AgentKeys } from './credentials/agent-keys.ts';
import { AgentTokens } from './credentials/agent-tokens.ts';
import { type DiscoverySettings } from './discovery/agent-discovery.ts';
import { serveDiscovery } from './discovery/start-discovery.ts';
import { type DockerClient } from './docker/docker-client.ts';
import { entityTypes } from './entities.ts';
import { getDeployment } from './deployments/get-deployment.ts';
import { getSeat } from './seats/get-seat.ts';
import { listDeployments } from './deployments/list-deployments.ts';
import { refuseWithoutRuntime } from './runtime/refuse-without-runtime.ts';
import { registerAgent } from './agents/register-agent.ts';
import { reportWork } from './seats/report-work.ts';
import { setAgentStatus } from './agents/set-agent-status.ts';
import { OutageWatch } from './deployments/outage-watch.ts';
import { OwnClaims } from './own-claims/own-claims.ts';
import { Presence } from './presence/presence.ts';
import { Reconciler } from './deployments/reconciler.ts';
import { systemClockOffsetMs, TimeGaps } from './time/time-gaps.ts';
import { WorkFolderCleaner, type WorkFolders } from './runtime/process/work-folder-cleaner.ts';
import { OrchestratorMetrics } from './metrics.ts';
import { type AgentRuntime } from './runtime/agent-runtime.ts';
import { saveProfiles } from './agents/save-profiles.ts';
import { startScaling } from './scaling/start-scaling.ts';
import { AgentStore } from './agents/store.ts';
import { AssignmentStore } from './assignments/store.ts';
import { DeploymentStore } from './deployments/store.ts';
import { findEntities } from './history/find-entities.ts';
import { OwnerStore } from './seats/owner-store.ts';
import { ScalingStore } from './scaling/store.ts';
import { WorkingTimeStore } from './seats/working-time-store.ts';
import { serveUsage } from './usage/start-usage.ts';
import { type UsageSettings } from './usage/settings.ts';

export interface OrchestratorOptions {
  readonly bus: Bus;
  readonly db: Kysely<DB>;
  readonly databaseUrl: Secret;
  readonly retention?: Retention | undefined;
  /** Undefined when BACKBEAT is disabled: then limits are counted in seconds only. */
  readonly beat: BeatListener | undefined;
  /** WHOOSH as an agent. Undefined: it sends no StatusClaims. */
  readonly self?: Agent | undefined;
  readonly cluster: string;
  /** Undefined: deployments are stored, and start when a runtime is available. */
  readonly runtime: AgentRuntime | undefined;
  /** Why there is no runtime, for those who want to start agents. */
  readonly runtimeReason?: string | undefined;
  /** Undefined when agents are containers: Docker deletes their files. */
  readonly workFolders?: WorkFolders | undefined;
  /** Makes the signing keys of agents. Undefined: agents do not sign. */
  readonly keys?: AgentKeys | undefined;
  /** Decides which claims are accepted. Undefined: all. */
  readonly signatures?: SignatureSettings | undefined;
  readonly docker: DockerClient;
  /** Where agents are searched that run without having registered. */
  readonly discovery: DiscoverySettings;
  readonly image: string;
  /** The coding agents that teams can use. */
  readonly profiles: readonly AgentProfile[];
  readonly usage: UsageSettings;
  /** Agents without work that are kept ready, by role. */
  readonly poolSizes?: ReadonlyMap<string, number> | undefined;
  /** The licence server that a health gate of scaling asks. */
  readonly kachingUrl?: string | undefined;
  readonly jwtSecret: Secret;
  readonly instance: string;
  /** The system clock, unless a test passes its own. */
  readonly clock?: Clock;
  /** The wall clock minus the monotonic clock: those of the system, unless a test passes its own. */
  readonly clockOffsetMs?: () => number;
  readonly log: Log;
  readonly registry: Registry;
}

export interface RunningOrchestrator extends AsyncDisposable {
  readonly relay: OutboxRelay;
  readonly inbox: Inbox;
}

/** Starts everything the service does: its calls, its consumer and its jobs. */
export async function startOrchestrator(options: OrchestratorOptions): Promise<RunningOrchestrator> {
  const { bus, beat, runtime, log, signatures } = options;
  await using resources = new AsyncDisposableStack();
  const parts = createParts(options);
  const {
    agents: agentStore,
    deployments: deploymentStore,
    writer,
    types,
    relay,
    inbox,
    clock,
    metrics,
  } = parts;
  const verifier = signatures && resources.use(new ClaimVerifier({ ...options, signatures, metrics }));
  const timeGaps = new TimeGaps(parts.clockOffsetMs);
  resources.use(supervise('time gaps', (signal) => timeGaps.run(signal), { log }));
  const presence = new Presence({
    ...parts,
    timeGaps,
    log,
    isConnected: () => bus.isConnected(),
    missedClaims: (agentId, since) =>
      readMissedClaims({ bus, cluster: options.cluster, agentId, since, verifier }),
  });
  await bus.ensureStreams(['WHOOSH_EVENTS']);
  resources.use(supervise('outbox relay', (signal) => relay.run(signal), { log }));

  await saveProfiles({ ...parts, newId }, options.profiles);

  const tokens = new AgentTokens(options.jwtSecret);
  const track = presence.track.bind(presence);
  const withLastClaim = presence.withLastClaim.bind(presence);
  bus.serve(agents.registerAgent, registerAgent({ ...parts, tokens, newId, onRegistered: track }));
  resources.use(serveDiscovery({ ...options, agents: agentStore, clock, withLastClaim }));
  bus.serve(agents.setAgentStatus, setAgentStatus({ writer, types, clock, onChanged: track }));
  bus.serve(agents.reportWork, reportWork(parts));
  bus.serve(deployments.listDeployments, listDeployments(deploymentStore));
  bus.serve(deployments.getDeployment, getDeployment(deploymentStore));
  bus.serve(
    history.listOrchestratorHistory,
    listHistory({ ...options, service: 'orchestrator', findEntities: findEntities(options.db) }),
  );
  bus.serve(agents.getSeat, getSeat(parts));
  resources.use(serveUsage({ ...options, clock }));

  const reconciler = runtime && startReconciler({ ...options, ...parts, tokens, runtime }, resources);
  if (reconciler === undefined) refuseWithoutRuntime(bus, options.runtimeReason ?? 'it has no runtime');
  resources.use(inbox);
  await inbox.consume(
    CONSUMERS['orchestrator-owners'],
    onOwner({
      ...parts,
      bus,
      newId,
      runtime: runtime?.kind ?? 'none',
      image: options.image,
      onChanged: () => reconciler?.wake(),
    }),
  );

  await inbox.consume(CONSUMERS['orchestrator-tasks'], onTask(parts));

  resources.use(supervise('presence', (signal) => presence.run(signal), { log }));
  // Before the database is closed: saves the claims of the last seconds.
  resources.defer(() =>
    presence.saveLastSeen().catch((cause: unknown) => log.warn({ err: cause }, 'last claims not saved')),
  );
  resources.use(
    new ClaimSubscriber({
      ...options,
      clock,
      metrics,
      verifier,
      presence,
      currentBeat: () => currentBeat(beat),
    }),
  );
  if (options.self !== undefined) startOwnClaims({ ...options, self: options.self, clock }, resources);
  await bus.flush();
  const running = resources.move();
  return { relay, inbox, [Symbol.asyncDispose]: () => running.disposeAsync() };
}

function startOwnClaims(
  options: OrchestratorOptions & { readonly self: Agent; readonly clock: Clock },
  resources: AsyncDisposableStack,
): void {
  const { databaseUrl: url, log } = options;
  const lock = resources.use(new AdvisoryLock({ url, name: 'claims of whoosh', log }));
  const claims = new OwnClaims({ ...options, hasLock: () => lock.tryAcquire() });
  resources.use(supervise('own claims', (signal) => claims.run(signal), { log }));
}

/** What calls, consumers and jobs share. */
function createParts(options: OrchestratorOptions) {
  const { db, databaseUrl, bus, beat, instance, log, registry, clock = systemClock } = options;
  const service = 'orchestrator';
  const metrics = new OrchestratorMetrics(registry);
  const stores = {
    agents: new AgentStore(db),
    deployments: new DeploymentStore(db),
    owners: new OwnerStore(db),
    scaling: new ScalingStore(db),
    workingTimes: new WorkingTimeStore(db),
    assignments: new AssignmentStore(db),
  };
  const hlc = new Hlc({ physicalMs: () => clock.now(), node: nodeSuffix(instance) });
  const outbox = new OutboxWriter({ service, clock, hlc, newId });
  const relay = new OutboxRelay({
    service,
    db,
    databaseUrl,
    bus,
    log,
    registry,
    retention: options.retention,
  });
  return {
    ...stores,
    clock,
    clockOffsetMs: options.clockOffsetMs ?? systemClockOffsetMs,
    metrics,
    relay,
    inbox: new Inbox({ service, db, bus, log, registry }),
    writer: new EntityWriter({ service, db, outbox, onCommit: () => relay.wake() }),
    types: entityTypes({ ...stores, metrics }),
    beatMs: () => {
      const tempo = beat?.tempo();
      return tempo === undefined ? undefined : beatMsOf(tempo);
    },
  };
}

/** Undefined before the first live beat: the stored one can be minutes old, and agents have counted on since. */
function currentBeat(beat: BeatListener | undefined): { index: number; beatMs: number } | undefined {
  const now = beat?.currentBeat();
  return now && !now.replayed ? { index: now.index, beatMs: beatMsOf(now.tempoBpm) } : undefined;
}

function startReconciler(
  options: OrchestratorOptions &
    ReturnType<typeof createParts> & {
      readonly runtime: AgentRuntime;
      readonly tokens: AgentTokens;
    },
  resources: AsyncDisposableStack,
): Reconciler {
  const { databaseUrl: url, log, keys } = options;
  const lock = resources.use(new AdvisoryLock({ url, name: 'orchestrator reconciler', log }));
  const hasLock = () => lock.tryAcquire();
  const profiles = new Map(options.profiles.map((profile) => [profileAgentId(profile), profile]));
  const outages = new OutageWatch(options);
  resources.use(supervise('outages', (signal) => outages.run(signal), { log }));
  const reconciler = new Reconciler({
    ...options,
    outages,
    keys,
    profiles,
    councilProfile: councilProfile(options.profiles),
    hasLock,
  });
  resources.use(supervise('reconciler', (signal) => reconciler.run(signal), { log }));
  const { runtime } = options;
  resources.use(
    supervise('runtime events', (signal) => runtime.watch(() => reconciler.wake(), signal), { log }),
  );
  resources.use(startScaling({ ...options, newId, hasLock, onDeployments: () => reconciler.wake() }));
  resources.use(startAssignments({ ...options, newId, hasLock }));
  if (options.workFolders !== undefined) {
    const cleaner = new WorkFolderCleaner({ ...options, ...options.workFolders });
    resources.use(supervise('work folders', (signal) => cleaner.run(signal), { log }));
  }
  return reconciler;
}
