import { Gauge, type Registry } from '@whoosh/lifecycle/telemetry';
import { type DockerProblem } from './domain/docker-problem.ts';

/** What keeps agents from starting in the swarm. */
export class DockerMetrics {
  readonly #problems: Gauge<'problem'>;

  constructor(registry: Registry) {
    this.#problems = new Gauge({
      name: 'whoosh_swarm_problems',
      help: 'Agents that Docker Swarm cannot run now, by problem. 1 for a problem of the Docker Engine itself: unreachable, not_a_manager, no_leader, unavailable, forbidden.',
      labelNames: ['problem'],
      registers: [registry],
    });
  }

  /** Replaces all earlier values. */
  set(counts: ReadonlyMap<DockerProblem, number>): void {
    this.#problems.reset();
    for (const [problem, count] of counts) this.#problems.set({ problem }, count);
  }
}
