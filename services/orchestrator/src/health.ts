import { existsSync } from 'node:fs';
import { type AgentProfile } from '@whoosh/agent-profiles';
import { programProblem } from '@whoosh/agent-profiles/program';
import { type Bus, type HealthReport } from '@whoosh/bus';
import { type deployments, type gateway } from '@whoosh/contracts';
import { type Database, databaseHealth } from '@whoosh/db';
import { diskProblem, findBrowser, isInstalled } from '@whoosh/lifecycle';
import { sandboxMemoryMib } from '@whoosh/lifecycle/config';
import { type ContainerSandbox } from '@whoosh/lifecycle/supervise-agent';
import { type Inbox, type OutboxRelay } from '@whoosh/outbox';
import { type Kysely } from 'kysely';
import { type ChosenRuntime } from './choose-runtime.ts';
import { type Env, stateDirectory, workDirectory } from './config.ts';
import { imagesWithUsers } from './docker/docker-env.ts';
import { ComposeRuntime } from './runtime/compose/compose-runtime.ts';

interface InnerSettings {
  readonly isOff: boolean;
  readonly abiMax: number;
  /** Whether the hosts of a swarm run their sandboxes as other users. */
  readonly hasUsers: boolean;
}

export interface HealthOptions {
  readonly bus: Pick<Bus, 'isConnected'>;
  readonly db: Kysely<Database>;
  readonly relay: Pick<OutboxRelay, 'lagSeconds'>;
  readonly inbox: Pick<Inbox, 'health'>;
  readonly runtime: ChosenRuntime;
  readonly profiles: () => readonly Pick<AgentProfile, 'id' | 'command'>[];
  readonly sandbox?: gateway.SandboxHealth;
  readonly innerSandbox?: InnerSettings;
  /** The image of agents in containers. */
  readonly image?: string;
  /** The data folder and the folder in which agents work. The report says when their disk is nearly full. */
  readonly folders?: readonly string[];
}

/** What the report has when agents run on this machine. */
export function localState(env: Env): Pick<HealthOptions, 'sandbox' | 'innerSandbox' | 'folders'> {
  const innerSandbox = {
    isOff: env.WHOOSH_DOCKER_SANDBOX === 'off',
    abiMax: env.WHOOSH_DOCKER_LANDLOCK_ABI_MAX ?? Infinity,
    hasUsers: imagesWithUsers(env).includes(env.WHOOSH_AGENT_IMAGE ?? ''),
  };
  const egress = env.WHOOSH_AGENT_EGRESS ?? 'packages';
  if (env.WHOOSH_AGENT_RUNTIME === 'compose') {
    const limits = {
      memory_mib_max: env.WHOOSH_AGENT_MEMORY_MAX_MIB,
      processes_max: env.WHOOSH_AGENT_PROCESSES_MAX,
    };
    return {
      innerSandbox,
      sandbox: {
        is_on: true,
        ...limits,
        egress,
        ...(env.WHOOSH_DOCKER_SANDBOX === 'off' && { has_landlock: false }),
      },
    };
  }
  const sandbox = {
    is_on: env.WHOOSH_SANDBOX === 'on',
    memory_mib_max: sandboxMemoryMib(env.WHOOSH_SANDBOX_MEMORY_MAX_MIB),
    processes_max: env.WHOOSH_SANDBOX_PROCESSES_MAX,
    egress,
    ...(['/.dockerenv', '/run/secrets/jwt_secret'].every((file) => existsSync(file)) && {
      shares_container: true,
    }),
    added: [...env.WHOOSH_SANDBOX_PATHS, ...env.WHOOSH_SANDBOX_PORTS.map((port) => `port ${port}`)],
  };
  return { sandbox, innerSandbox, folders: [stateDirectory(env), workDirectory(env)] };
}

/** Reports the database, the connection to NATS, the runtime, and events that could not be handled. */
export function healthReporter({
  bus,
  db,
  relay,
  inbox,
  runtime,
  profiles,
  sandbox,
  innerSandbox,
  folders = [],
  image,
}: HealthOptions): () => Promise<HealthReport> {
  return async () => {
    const runtimeState = await stateOf(runtime);
    const compose = runtime.runtime instanceof ComposeRuntime ? runtime.runtime : undefined;
    const hasLandlock = compose?.sandbox && compose.sandbox.problem === undefined;
    const containers = compose && { containers: compose.containers.agent, has_landlock: hasLandlock };
    const inner =
      innerSandbox && describeInnerSandbox(innerSandbox, runtimeState === 'swarm', compose?.sandbox);
    const runsHere = runtimeState === 'process' && compose === undefined;
    // In containers, the image of the agents has the programs.
    const programs = runsHere ? missingPrograms(profiles) : {};
    const disk = runsHere ? await diskProblem(folders) : undefined;
    const { state, statistics } = await databaseHealth(db);
    const isConnected = bus.isConnected();
    const events = state === 'ok' ? await inbox.health() : undefined;
    return {
      status: isConnected && events?.isDegraded === false && disk === undefined ? 'ok' : 'degraded',
      dependencies: {
        database: state,
        bus: isConnected ? 'ok' : 'disconnected',
        runtime: runtimeState,
        ...programs,
        ...(disk !== undefined && { disk }),
      },
      details: {
        database: statistics,
        outbox_lag_seconds: relay.lagSeconds(),
        inbox: events,
        ...(runtime.runtime && {
          browser: runtime.runtime.kind === 'process' && !compose ? { program: findBrowser() } : { image },
        }),
        ...(runtimeState === 'process' && { sandbox: sandbox && { ...containers, ...sandbox } }),
        ...(inner && { inner_sandbox: inner }),
      },
    };
  };
}

/** A swarm does not tell the kernels of its nodes. */
function describeInnerSandbox(
  { isOff, abiMax, hasUsers }: InnerSettings,
  isSwarm: boolean,
  found: ContainerSandbox | undefined,
): gateway.InnerSandboxHealth | undefined {
  if (!isSwarm && found?.abi === undefined) return undefined;
  if (isOff) return { has_users: false, landlock_abi: 0 };
  return found?.abi === undefined
    ? { has_users: hasUsers }
    : { has_users: found.has_users === true, landlock_abi: Math.min(found.abi, abiMax) };
}

/** The runtime, with the reason while agents cannot run. An operator can choose `none`. */
async function stateOf({
  runtime,
  reason,
  isChosen,
}: ChosenRuntime): Promise<deployments.Runtime | `${deployments.Runtime}: ${string}`> {
  if (runtime === undefined) return isChosen ? 'none' : `none: ${reason}`;
  const problem = await runtime.unavailable();
  return problem === undefined ? runtime.kind : `${runtime.kind}: ${problem}`;
}

/** The coding agents that this machine cannot start, each with the reason. */
function missingPrograms(profiles: HealthOptions['profiles']): Record<string, string> {
  return Object.fromEntries(
    profiles().flatMap((profile) => {
      const problem = programProblem(profile, (program) => isInstalled(program, process.env['PATH']));
      return problem === undefined ? [] : [[`agent ${profile.id}`, problem]];
    }),
  );
}
