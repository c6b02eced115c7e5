import { type AgentKey } from '../credentials/agent-keys.ts';
import { type ContainerCounts } from './domain/containers.ts';
import { type Observed } from './domain/observed.ts';

/** One agent to start. */
export interface AgentSpec {
  /** The members of councils are simulated without a profile. All others are agent hosts. */
  readonly ownerKind: 'council' | 'team' | 'pool' | 'run';
  readonly deploymentId: string;
  readonly generation: number;
  readonly agentId: string;
  readonly role: string;
  readonly image: string;
  /** Whether the repository has named the image. Such an image has `/opt/whoosh`, and any entry point and user. */
  readonly isRepositoryImage?: boolean;
  readonly environment: Readonly<Record<string, string>>;
  /** Reaches the agent as a file, not in its environment. */
  readonly joinToken: string;
  /** Signs the agent's StatusClaims. Its private half reaches the agent as a file. Undefined: the agent does not sign. */
  readonly key?: AgentKey | undefined;
  readonly labels: Readonly<Record<string, string>>;
  /** `<task>.<attempt>.<role>`: the value of `WHOOSH_RUN` in the environment of all processes that the agent starts. */
  readonly run?: string | undefined;
}

/** Where agents run. Each agent carries its deployment and generation, so the list can be compared with the deployments after any crash. */
export interface AgentRuntime {
  readonly kind: 'process' | 'swarm';
  /** How often {@link list} should be read while agents start, in ms. */
  readonly startingPollMs: number;
  /** As of the last {@link list}, when the runtime cannot add containers. */
  readonly containers?: ContainerCounts;
  /** Why no agent can start here now. Undefined: agents can start. */
  unavailable(): Promise<string | undefined>;
  /** Requests one agent. Returns when the request is stored; {@link list} reports when the agent runs. */
  deploy(spec: AgentSpec): Promise<void>;
  /** Undefined when the agent does not exist. */
  inspect(ref: string): Promise<Observed | undefined>;
  /** Stops an agent and deletes its files. Does nothing for an agent that does not exist. */
  remove(ref: string): Promise<void>;
  /** The last lines of its log, oldest first. */
  logs(ref: string, linesMax: number): Promise<string[]>;
  /** All agents of this orchestrator. Throws when the list would be incomplete. */
  list(): Promise<Observed[]>;
  /** Calls `onChange` when an agent may have started or ended, until `signal` aborts. Changes can be missed, so {@link list} decides. */
  watch(onChange: () => void, signal: AbortSignal): Promise<void>;
}

/** A runtime sets `isTemporary` on an error that it has caused itself, so that the agent loses no attempt. */
export function isTemporary(cause: unknown): cause is Error {
  return cause instanceof Error && 'isTemporary' in cause && cause.isTemporary === true;
}
