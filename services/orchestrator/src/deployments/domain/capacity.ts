import { type ContainerCounts, containerService } from '../../runtime/domain/containers.ts';
import { type Deployment, isUnderWay, wantsSlot } from './deployment.ts';
import { isBackground } from '../../runtime/domain/background.ts';

/** Agents of one council that start at the same time: as many as a wave has. */
const COUNCIL_STARTING_MAX = 5;

/** Runs of one kind at the same time. They have places of their own, because a task keeps its place while it waits for an install. */
const RUNS_MAX = 4;
const BACKGROUND_RUNS_MAX = 2;

export const BEHIND_OTHER_WORK = 'other work comes first';

export interface CapacityLimits {
  /** By id of the profile. */
  readonly agentsMax: ReadonlyMap<string, number>;
  /** Ids of deployments whose agent may be starting or stopping now. */
  readonly busy: ReadonlySet<string>;
  readonly containers?: ContainerCounts | undefined;
}

/**
 * Decides which deployments may start their agent now. Deployments that are asked first have priority. A council needs all its agents, so
 * they start without a slot of their profile, some at a time. Each takes a slot for its turn.
 */
export class Capacity {
  readonly #agentsMax: ReadonlyMap<string, number>;
  /** Agents that run or stop, by profile. */
  readonly #running = new Map<string, number>();
  /** Agents that start and are not healthy yet, by council. */
  readonly #starting = new Map<string, number>();
  /** Runs without a coding agent, by kind. */
  readonly #runs = new Map<string, number>();
  /** Teams with an agent that stops. */
  readonly #stopping = new Set<string>();
  /** The members of councils that run or stop. */
  readonly #members: Deployment[] = [];
  readonly #containers: ContainerCounts | undefined;
  /** By service. */
  readonly #usedContainers = new Map<string, number>();
  #hasWaiting = false;
  #lacksContainer = false;

  constructor(deployments: readonly Deployment[], { agentsMax, busy, containers }: CapacityLimits) {
    this.#agentsMax = agentsMax;
    this.#containers = containers;
    for (const deployment of deployments) {
      const { id, ownerKind, ownerId, role, profileAgentId, status, turn } = deployment;
      if (ownerKind === 'team' && status === 'draining') this.#stopping.add(ownerId);
      const isRunning = status === 'draining' || isUnderWay({ status }) || busy.has(id);
      // A busy task that waits mostly gets only a new position. Counting it would change the reasons of the others.
      if (isRunning && (ownerKind !== 'team' || status !== 'wanted'))
        add(this.#usedContainers, containerService(deployment));
      // A slot may be on its way to a busy member, and a failed one may have left its coding agent behind.
      const hasTurn = turn === 'working' || (busy.has(id) && (wantsSlot(deployment) || status === 'failed'));
      // The agents of a pool come in addition: without work, they use no model.
      const profileId = {
        council: hasTurn ? profileAgentId : undefined,
        team: profileAgentId,
        pool: undefined,
        run: undefined,
      }[ownerKind];
      if (ownerKind === 'council' && isRunning) this.#members.push(deployment);
      if (ownerKind === 'run' && isRunning) add(this.#runs, role);
      if (profileId != null && isRunning) add(this.#running, profileId);
      const isStarting = isRunning && status !== 'healthy' && status !== 'draining';
      if (ownerKind === 'council' && isStarting) add(this.#starting, ownerId);
    }
  }

  /** The next agent of a team starts when the one before has stopped: both use the same checkout. */
  isTeamStopping({ ownerId }: Deployment): boolean {
    return this.#stopping.has(ownerId);
  }

  /** Reserves a slot for the turn of a council's member. Returns the reason when it has to wait. */
  takeTurn(deployment: Deployment): string | undefined {
    // A simulated member has no limit. Neither has one whose profile was removed since its start.
    return this.#agentsMax.has(deployment.profileAgentId ?? '') ? this.#takeOfProfile(deployment) : undefined;
  }

  /** Whether other work has asked in vain for a container that a background run can hold. */
  get lacksContainer(): boolean {
    return this.#lacksContainer;
  }

  /** Reserves a place for the agent. Returns the reason when it has to wait. */
  take(deployment: Deployment): string | undefined {
    // An interrupted start has its place already.
    if (deployment.status === 'creating') return undefined;
    const service = containerService(deployment);
    if ((this.#usedContainers.get(service) ?? 0) >= (this.#containers?.[service] ?? Infinity)) {
      this.#lacksContainer ||= service === 'agent' && !isBackground(deployment);
      return `no container of the service ${service} is free`;
    }
    // It could lose the container again in the next pass.
    if (isBackground(deployment) && this.#containers && this.#hasWaiting) return BEHIND_OTHER_WORK;
    const reason = this.#takeOfOwner(deployment);
    this.#hasWaiting ||= reason !== undefined;
    // A waiting member keeps its container. Otherwise two councils could each get a part of what they need.
    if (reason === undefined || deployment.ownerKind === 'council') add(this.#usedContainers, service);
    return reason;
  }

  #takeOfOwner(deployment: Deployment): string | undefined {
    const { ownerKind, ownerId } = deployment;
    if (ownerKind === 'pool') return this.#missingProfile(deployment);
    if (ownerKind === 'run') return this.#takeOfRuns(deployment);
    if (ownerKind === 'team') return this.#takeOfProfile(deployment);
    if (this.#hasPredecessor(deployment)) return 'the member of the council before has not stopped yet';
    if ((this.#starting.get(ownerId) ?? 0) >= COUNCIL_STARTING_MAX) {
      return `${COUNCIL_STARTING_MAX} agents of its council start now. It starts when one of them is healthy`;
    }
    add(this.#starting, ownerId);
    return undefined;
  }

  /** The councils of a task use one checkout per role. Ids begin with their time. */
  #hasPredecessor({ ownerId, taskId, role }: Deployment): boolean {
    return this.#members.some(
      (other) => other.taskId === taskId && other.role === role && other.ownerId < ownerId,
    );
  }

  #takeOfRuns(deployment: Deployment): string | undefined {
    const { role } = deployment;
    const max = isBackground(deployment) ? BACKGROUND_RUNS_MAX : RUNS_MAX;
    if ((this.#runs.get(role) ?? 0) >= max)
      return `${max} runs of the kind ${role} are under way, which is the maximum`;
    add(this.#runs, role);
    return undefined;
  }

  #missingProfile({ profileAgentId }: Deployment): string | undefined {
    if (this.#agentsMax.has(profileAgentId ?? '')) return undefined;
    return `${profileAgentId ?? 'its profile'} is not configured any more. Add it to WHOOSH_AGENT or WHOOSH_AGENTS_FILE`;
  }

  #takeOfProfile(deployment: Deployment): string | undefined {
    const { profileAgentId } = deployment;
    const max = this.#agentsMax.get(profileAgentId ?? '');
    if (profileAgentId === null || max === undefined) return this.#missingProfile(deployment);
    if ((this.#running.get(profileAgentId) ?? 0) >= max) {
      return `${max} ${max === 1 ? 'agent' : 'agents'} with ${profileAgentId} already ${max === 1 ? 'runs' : 'run'}, which is its maximum`;
    }
    add(this.#running, profileAgentId);
    return undefined;
  }
}

function add(counts: Map<string, number>, key: string): void {
  counts.set(key, (counts.get(key) ?? 0) + 1);
}
