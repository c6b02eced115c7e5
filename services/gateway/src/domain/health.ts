import { type gateway } from '@whoosh/contracts';
import { healthProblems, isWorking, proxyProblem } from './health-problems.ts';

export interface BeatHealth {
  readonly enabled: boolean;
  readonly connected: boolean;
  readonly currentBeat: number | null;
  readonly currentTempo: number | null;
}

/** The services that the API and the main workflow need. One replica of each is enough. */
export const EXPECTED_SERVICES = [
  'monitor',
  'council',
  'composer',
  'orchestrator',
  'pulse',
  'reverb',
] as const;

/** The services that answer the API from their own tables. */
const SERVICES_WITH_TABLES = ['monitor', 'council', 'composer', 'orchestrator'] as const;

/** The state of a dependency that a process was configured not to use. */
const DISABLED = 'off';

/** The body of `GET /health`: the gateway runs, and whether it receives beats. */
export function healthBody(version: string, beat: BeatHealth) {
  return {
    status: 'ok',
    service: 'whoosh',
    version,
    backbeat: { enabled: beat.enabled, connected: beat.connected, current_beat: beat.currentBeat },
  };
}

/**
 * The body of `GET /health/ready`. WHOOSH is ready when NATS is connected and each service with tables has a replica that
 * reaches the database. `failing` names the services that do not.
 */
export function readinessBody(isBusConnected: boolean, replicas: readonly gateway.ReplicaHealth[]) {
  const failing: Record<string, string> = {};
  for (const service of SERVICES_WITH_TABLES) {
    const states = dependencyStates(
      replicas.filter((replica) => replica.service === service),
      'database',
    );
    const isRunning = replicas.some((replica) => replica.service === service);
    if (!states.some(isWorking)) {
      failing[service] = states[0] ?? (isRunning ? 'does not report its database' : 'does not answer');
    }
  }
  const states = dependencyStates(replicas, 'database');
  const isReady = isBusConnected && Object.keys(failing).length === 0;
  const database = states.length === 0 ? 'unknown' : states.some(isWorking) ? 'connected' : 'disconnected';
  return {
    ready: isReady,
    body: {
      status: isReady ? 'ready' : 'not_ready',
      database,
      ...(!isBusConnected && { bus: 'disconnected' }),
      ...(isBusConnected && !isReady && { failing }),
    },
  };
}

/**
 * The body of `GET /admin/health/details`: each component, each process, and `problems`, which names every failing dependency,
 * consumer, entity and repository.
 */
export function detailsBody(given: {
  version: string;
  nowMs: number;
  isBusConnected: boolean;
  beat: BeatHealth;
  replicas: readonly gateway.ReplicaHealth[];
  /** The name of the proxy of agents, when it does not answer. */
  silentProxy?: string | undefined;
  startedBy?: gateway.StartedBy | undefined;
}): gateway.HealthDetails {
  const { version, nowMs, isBusConnected, beat, replicas, silentProxy, startedBy } = given;
  const proxies = silentProxy === undefined ? [] : [silentProxy];
  const missing = EXPECTED_SERVICES.filter((name) => !replicas.some(({ service }) => service === name));
  const components: gateway.HealthDetails['components'] = {
    database: {
      ...componentStatus(replicas, 'database'),
      type: 'postgresql',
      statistics: poolStatistics(replicas),
    },
    gitea: { ...componentStatus(replicas, 'gitea'), endpoint: giteaEndpoint(replicas) },
    backbeat: {
      status: beatStatus(beat),
      connected: beat.connected,
      current_tempo: beat.currentTempo,
    },
    docker_swarm: swarmStatus(replicas),
    nats: { status: isBusConnected ? 'healthy' : 'unhealthy' },
  };
  const sandboxes = replicas.flatMap(({ details }) => (details['sandbox'] ?? []) as gateway.SandboxHealth[]);
  const sandbox = sandboxes.find(({ is_on: isOn }) => !isOn) ?? sandboxes[0];
  const [inner] = replicas.flatMap(
    ({ details }) => (details['inner_sandbox'] ?? []) as gateway.InnerSandboxHealth[],
  );
  const problems = [...healthProblems(replicas, missing), ...proxies.map(proxyProblem)];
  const isHealthy =
    problems.length === 0 &&
    replicas.every(({ status }) => status === 'ok') &&
    Object.values(components).every(({ status }) => status === 'healthy' || status === 'disabled');
  return {
    service: 'whoosh',
    version,
    timestamp: Math.floor(nowMs / 1_000),
    status: isHealthy ? 'healthy' : 'degraded',
    components,
    problems,
    services: replicas,
    missing_services: [...missing, ...proxies],
    ...(startedBy && { started_by: startedBy }),
    ...(sandbox && { sandbox }),
    ...(inner && { inner_sandbox: inner }),
  };
}

/** The states of a dependency, of all processes that use it. */
function dependencyStates(replicas: readonly gateway.ReplicaHealth[], name: string): string[] {
  return replicas.flatMap(({ dependencies }) => {
    const state = Object.hasOwn(dependencies, name) ? dependencies[name] : undefined;
    return state === undefined || state === DISABLED ? [] : [state];
  });
}

function componentStatus(replicas: readonly gateway.ReplicaHealth[], name: string): gateway.ComponentHealth {
  const states = dependencyStates(replicas, name);
  const errors = states.filter((state) => !isWorking(state));
  if (states.length === 0) return { status: 'unknown', note: `no service that uses ${name} answers` };
  if (errors.length === 0) return { status: 'healthy' };
  return { status: errors.length === states.length ? 'unhealthy' : 'degraded', note: errors[0] ?? '' };
}

function beatStatus({ enabled, connected }: BeatHealth): gateway.ComponentHealth['status'] {
  if (!enabled) return 'disabled';
  return connected ? 'healthy' : 'unhealthy';
}

/**
 * Where agents run, as the orchestrators report it in `runtime`: `swarm`, `swarm: <problem>`, `process`, `none`, or `none: <reason>` when
 * a setting is missing. An installation that was configured without Swarm is healthy.
 */
function swarmStatus(replicas: readonly gateway.ReplicaHealth[]): gateway.ComponentHealth {
  const runtimes = dependencyStates(replicas, 'runtime');
  const [first] = runtimes;
  if (first === undefined) return { status: 'unknown', note: 'no orchestrator answers' };
  if (runtimes.every((runtime) => runtime === 'swarm')) return { status: 'healthy' };
  const problem = runtimes.find((runtime) => runtime.startsWith('swarm: '))?.slice('swarm: '.length);
  if (runtimes.includes('swarm')) {
    return { status: 'degraded', note: problem ?? 'an orchestrator does not use the swarm' };
  }
  if (problem !== undefined) return { status: 'unhealthy', note: problem };
  if (!isWorking(first)) return { status: 'unhealthy', note: first };
  if (replicas.some(({ details }) => (details['sandbox'] as gateway.SandboxHealth | undefined)?.containers))
    return { status: 'disabled', note: 'agents run in Docker Compose' };
  return {
    status: 'disabled',
    note: first === 'process' ? 'agents run as processes' : 'WHOOSH starts no agents',
  };
}

function giteaEndpoint(replicas: readonly gateway.ReplicaHealth[]): string | null {
  for (const { dependencies, details } of replicas) {
    const endpoint = Object.hasOwn(dependencies, 'gitea') ? details['endpoint'] : undefined;
    if (typeof endpoint === 'string') return endpoint;
  }
  return null;
}

const POOL_FIELDS = ['max_conns', 'acquired_conns', 'idle_conns'] as const;

/** The sum over the connection pools of all processes, and what the database server allows. */
function poolStatistics(replicas: readonly gateway.ReplicaHealth[]) {
  const sum = { max_conns: 0, acquired_conns: 0, idle_conns: 0 };
  let allowed: number | null = null;
  const free: number[] = [];
  for (const { details } of replicas) {
    const pool = details['database'] as Readonly<Record<string, unknown>> | undefined;
    for (const field of POOL_FIELDS) {
      const value = pool?.[field];
      if (typeof value === 'number') sum[field] += value;
    }
    const { server_max_conns: ofServer, server_free_conns: left } = pool ?? {};
    if (typeof ofServer === 'number') allowed = ofServer;
    if (typeof left === 'number') free.push(left);
  }
  return {
    ...sum,
    server_max_conns: allowed,
    ...(free.length > 0 && { server_free_conns: Math.min(...free) }),
  };
}
