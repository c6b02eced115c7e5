import { type AgentProfile } from '@whoosh/agent-profiles';
import { type Agent, type BeatListener } from '@whoosh/backbeat-sdk';
import { beatMsOf } from '@whoosh/beat-rules';
import { type SignatureSettings } from '@whoosh/beat-signatures/claims';
import { type Bus } from '@whoosh/bus';
import { type Secret } from '@whoosh/lifecycle/config';
import { environments, history } from '@whoosh/contracts';
import { AdvisoryLock, type DB, LockConnection, WorkWatch } from '@whoosh/db';
import { EntityWriter, listHistory, RepositoryIds } from '@whoosh/outbox/entities';
import { newId, supervise, systemClock } from '@whoosh/lifecycle';
import { Inbox, OutboxRelay, OutboxWriter, type Retention } from '@whoosh/outbox';
import { type Clock } from '@whoosh/stdx';
import { type Log, type Registry } from '@whoosh/lifecycle/telemetry';
import { Hlc, nodeSuffix } from 'hlc-ts';
import { type Kysely } from 'kysely';
import { agentEntity } from './agents/entity.ts';
import { startAgents } from './registry/start-agents.ts';
import { AgentStore } from './agents/store.ts';
import { assignmentEntity } from './assignments/entity.ts';
import { startAssignments } from './assignments/start-assignments.ts';
import { AssignmentStore } from './assignments/store.ts';
import { type AgentKeys } from './credentials/agent-keys.ts';
import { AgentTokens } from './credentials/agent-tokens.ts';
import { deploymentEntity } from './deployments/entity.ts';
import { startDeployments } from './deployments/start-deployments.ts';
import { DeploymentStore } from './deployments/store.ts';
import { type DiscoverySettings } from './discovery/agent-discovery.ts';
import { startDiscovery } from './discovery/start-discovery.ts';
import { type DockerClient } from './docker/docker-client.ts';
import { findEntities } from './history/find-entities.ts';
import { startOwnClaims } from './own-claims/start-own-claims.ts';
import { startPresence } from './presence/start-presence.ts';
import { LiveSettings, type SettingsOptions } from './settings/live-settings.ts';
import { startSettings } from './settings/start-settings.ts';
import { deployRun } from './runs/deploy-run.ts';
import { type AgentRuntime } from './runtime/agent-runtime.ts';
import { WorkFolderCleaner, type WorkFolders } from './runtime/process/work-folder-cleaner.ts';
import { rejectWithoutRuntime } from './runtime/reject-without-runtime.ts';
import { scalingEntity } from './scaling/entity.ts';
import { startScaling } from './scaling/start-scaling.ts';
import { ScalingStore } from './scaling/store.ts';
import { startSeats } from './seats/start-seats.ts';
import { systemClockOffsetMs } from './time/time-gaps.ts';
import { type UsageSettings } from './usage/settings.ts';
import { startUsage } from './usage/start-usage.ts';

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
  /** Whether the agents of that runtime are in a sandbox or in a container. */
  readonly isIsolated?: boolean;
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
  /** The images that repositories may name. Default: none. */
  readonly repositoryImages?: readonly string[];
  /** The coding agents that teams can use. */
  readonly profiles: readonly AgentProfile[];
  readonly usage: UsageSettings;
  /** What an administrator may change. Default: only the budgets. */
  readonly changeable?: Omit<SettingsOptions, 'limits' | 'profiles'>;
  /** Agents without work that are kept ready, by role. */
  readonly poolSizes?: ReadonlyMap<string, number> | undefined;
  /** The licence server that a health gate of scaling asks. */
  readonly kachingUrl?: string | undefined;
  readonly jwtSecret: Secret;
  readonly instance: string;
  /** Ends a start that waits for the database. */
  readonly stopping: AbortSignal;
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
  readonly profiles: () => readonly AgentProfile[];
}

const service = 'orchestrator';

/** Starts each subject of the service. They stop in the opposite order. */
export async function startOrchestrator(options: OrchestratorOptions): Promise<RunningOrchestrator> {
  const { bus, db, databaseUrl, beat, self, runtime, image, log, registry, retention } = options;
  const { clock = systemClock, clockOffsetMs = systemClockOffsetMs } = options;
  await using resources = new AsyncDisposableStack();
  const locks = resources.use(new LockConnection({ url: databaseUrl, name: 'orchestrator', log }));
  const { agents, deployments, assignments, scaling, types, writer, relay, repositoryIds } = openEntities(
    options,
    clock,
    locks,
  );
  await bus.ensureStreams(['WHOOSH_EVENTS']);
  resources.use(supervise('outbox relay', (signal) => relay.run(signal), { log }));
  resources.use(supervise('repository ids', (signal) => repositoryIds.run(signal), { log }));
  const lock = new AdvisoryLock({ connection: locks, name: 'orchestrator reconciler' });
  const hasLock = () => lock.tryAcquire();
  const beatMs = () => {
    const tempo = beat?.tempo();
    return tempo === undefined ? undefined : beatMsOf(tempo);
  };
  const tokens = new AgentTokens(options.jwtSecret);
  const base = { bus, clock, log, registry };
  const workWatch = new WorkWatch({ db, clock, log });
  resources.use(supervise('work of the jobs', (signal) => workWatch.run(signal), { log }));
  const writing = { ...base, writer, types, newId, agents, workWatch };

  const live = openSettings(options);
  const { profiles, limits, defaultAgentId } = live;
  resources.use(await startSettings({ ...writing, live, stopping: options.stopping }));

  const { cluster, signatures, keys, docker, discovery, poolSizes, kachingUrl, workFolders } = options;
  const { repositoryImages = [] } = options;
  const presence = startPresence(
    { ...writing, deployments, cluster, signatures, self, beat, beatMs, clockOffsetMs },
    resources,
  );
  const onChanged = presence.track.bind(presence);
  startAgents({ ...writing, deployments, profiles, tokens, onChanged });
  const withLastClaim = presence.withLastClaim.bind(presence);
  resources.use(
    startDiscovery({ ...base, agents, docker, discovery, withLastClaim, defaultAgentId, profiles }),
  );
  const { usage, isIsolated } = options;
  resources.use(startUsage({ ...base, db, retention, usage, limits, profiles: profiles(), isIsolated }));
  bus.serve(
    history.listOrchestratorHistory,
    listHistory({ ...options, service, findEntities: findEntities(db) }),
  );

  const jobs = { ...writing, hasLock, beatMs };
  const reconciler = startDeployments(
    { ...jobs, deployments, runtime, profiles, keys, clockOffsetMs, image, repositoryImages },
    resources,
  );
  const wake = () => reconciler?.wake();
  if (runtime === undefined) {
    rejectWithoutRuntime(bus, options.runtimeReason ?? 'it has no runtime');
  } else {
    const settings = { runtime, image, profiles, poolSizes, kachingUrl };
    resources.use(startScaling({ ...jobs, ...settings, scaling, deployments, beat, onDeployments: wake }));
  }
  if (workFolders !== undefined) {
    const cleaner = new WorkFolderCleaner({ ...base, ...workFolders });
    resources.use(supervise('work folders', (signal) => cleaner.run(signal), { log }));
  }

  const inbox = resources.use(new Inbox({ service, db, bus, log, registry }));
  const consuming = { db, inbox, assignments };
  await startAssignments({ ...jobs, ...consuming, tokens, hasRuntime: runtime !== undefined }, resources);
  const owners = {
    ...writing,
    deployments,
    profiles,
    image,
    runtime: runtime?.kind ?? 'none',
    onChanged: wake,
  } as const;
  await startSeats({ ...owners, ...consuming });
  bus.serve(environments.deployRun, deployRun(owners));
  if (self !== undefined) startOwnClaims({ ...base, self, locks }, resources);
  await bus.flush();
  const running = resources.move();
  return { relay, inbox, profiles, [Symbol.asyncDispose]: () => running.disposeAsync() };
}

function openSettings({ db, usage, profiles, changeable }: OrchestratorOptions): LiveSettings {
  return new LiveSettings(db, {
    agent: {},
    isFixed: (name) => name.startsWith('WHOOSH_AGENT'),
    readProfiles: () => ({ profiles, problems: [], warnings: [] }),
    programProblem: () => undefined,
    ...changeable,
    limits: usage.limits,
    profiles,
  });
}

function openEntities(options: OrchestratorOptions, clock: Clock, locks: LockConnection) {
  const { db, bus, instance, log, registry, retention } = options;
  const agents = new AgentStore(db);
  const deployments = new DeploymentStore(db);
  const assignments = new AssignmentStore(db);
  const scaling = new ScalingStore(db);
  const repositoryIds = new RepositoryIds({
    db,
    bus,
    log,
    tables: ['deployments', 'assignments', 'model_calls'],
  });
  const types = {
    agent: agentEntity(agents, registry),
    deployment: repositoryIds.following(deploymentEntity(deployments, registry)),
    assignment: repositoryIds.following(assignmentEntity(assignments, registry)),
    scaling: scalingEntity(scaling, registry),
  };
  const hlc = new Hlc({ physicalMs: () => clock.now(), node: nodeSuffix(instance) });
  const outbox = new OutboxWriter({ service, clock, hlc, newId });
  const relay = new OutboxRelay({ service, db, locks, bus, log, registry, retention });
  const writer = new EntityWriter({ service, db, outbox, onCommit: () => relay.wake() });
  return { agents, deployments, assignments, scaling, types, writer, relay, repositoryIds };
}
