import { type Bus } from '@whoosh/bus';
import { agents, CallError, councils, deployments, environments, tasks, teams } from '@whoosh/contracts';
import { BoundedMap } from '@whoosh/stdx';
import { type Owner } from './domain/event-owner.ts';

const CACHED_OWNERS_MAX = 50_000;

/** Finds the repository that an entity belongs to. An entity never moves to another one, so the results are cached. */
export class RepositoryFinder {
  readonly #bus: Pick<Bus, 'call'>;
  readonly #cache = new BoundedMap<string, Promise<string | null>>(CACHED_OWNERS_MAX);

  constructor(bus: Pick<Bus, 'call'>) {
    this.#bus = bus;
  }

  /** Returns null when the entity does not exist or belongs to no repository. Throws when its service does not answer. */
  async find(owner: Owner): Promise<string | null> {
    // PostgreSQL reads a UUID in capitals as the same id.
    if (owner.kind === 'repository') return owner.id.toLowerCase();
    const key = `${owner.kind} ${owner.id}`;
    const found = this.#cache.getOrInsertComputed(key, () => this.#ask(owner));
    try {
      const repositoryId = await found;
      if (repositoryId === null) this.#cache.delete(key);
      return repositoryId;
    } catch (error) {
      this.#cache.delete(key);
      if (error instanceof CallError && error.code === 'not_found') return null;
      throw error;
    }
  }

  async #ask({ kind, id }: Owner): Promise<string | null> {
    const bus = this.#bus;
    switch (kind) {
      case 'repository':
        return id;
      case 'task':
        return (await bus.call(tasks.getTask, { id })).repository_id;
      case 'run':
        return (await bus.call(environments.getRun, { id })).repository_id;
      case 'council':
        return this.find({ kind: 'task', id: (await bus.call(councils.getCouncil, { id })).task_id });
      case 'team':
        return this.find({ kind: 'task', id: (await bus.call(teams.getTeam, { id })).task_id });
      case 'deployment':
        return this.#findOfSeat(await bus.call(deployments.getDeployment, { id }));
      case 'seat':
        return this.#findOfSeat(await bus.call(agents.getSeat, { id }));
      case 'agent': {
        const { deployment_id: deploymentId } = await bus.call(agents.getAgent, { agent_id: id });
        return deploymentId === null ? null : this.find({ kind: 'deployment', id: deploymentId });
      }
    }
  }

  async #findOfSeat(seat: Pick<agents.AgentSeat, 'task_id' | 'owner_kind' | 'owner_id'>) {
    if (seat.task_id !== null) return this.find({ kind: 'task', id: seat.task_id });
    return seat.owner_kind === 'run' ? this.find({ kind: 'run', id: seat.owner_id }) : null;
  }
}
