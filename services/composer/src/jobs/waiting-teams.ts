import { type agents, CallError, tasks } from '@whoosh/contracts';
import { isDependencyUnavailable } from '@whoosh/contracts/failures';
import { pause, WakeSignal } from '@whoosh/lifecycle';
import { announceSeats } from '../announce-seats.ts';
import { type Parts } from '../parts.ts';
import * as teamStore from '../store/teams.ts';

/** Teams per query. */
const PAGE_TEAMS = 200;
/** Several agents often register together. The job waits this long, so that it runs once for all of them. */
const COLLECT_MS = 200;

interface WaitingDependencies extends Parts {
  readonly retryMs: number;
}

/**
 * Decides again about the teams that wait for an agent, and announces their open seats: at an interval, and soon after an agent became available. It keeps nothing in
 * memory, so a crash loses no team.
 */
export class WaitingTeams {
  readonly #deps: WaitingDependencies;
  readonly #wakeSignal = new WakeSignal();

  constructor(deps: WaitingDependencies) {
    this.#deps = deps;
  }

  /** Starts the next run soon. */
  wake(): void {
    this.#wakeSignal.wake();
  }

  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      try {
        await this.#recomposeAll(signal);
      } catch (cause) {
        if (!isDependencyUnavailable(cause)) throw cause;
        this.#deps.log.warn({ err: cause }, 'dependency unavailable, waiting teams are checked later');
      }
      const wasWoken = await this.#wakeSignal.sleep(this.#deps.retryMs, signal);
      if (wasWoken) await pause(COLLECT_MS, signal);
    }
  }

  async #recomposeAll(signal: AbortSignal): Promise<void> {
    const { db, composer, metrics } = this.#deps;
    let waiting = 0;
    let available: agents.AgentView[] | undefined;
    for (let after: string | undefined; ;) {
      const page = await teamStore.waiting(db, PAGE_TEAMS, after);
      waiting += page.length;
      if (page.length > 0) available ??= await composer.available();
      for (const team of page) {
        if (signal.aborted) return;
        await this.#decide(team, available ?? []);
      }
      after = page.at(-1)?.id;
      if (page.length < PAGE_TEAMS) break;
    }
    metrics.waitingTeams.set(waiting);
  }

  async #decide(
    team: { id: string; task_id: string },
    available: readonly agents.AgentView[],
  ): Promise<void> {
    try {
      const task = await this.#task(team.task_id);
      if (task === undefined) return;
      const { composer, bus } = this.#deps;
      const decided = await composer.recompose(team.id, task, await composer.optionsFor(task, available));
      if (decided !== undefined) announceSeats(bus, decided);
    } catch (cause) {
      // One team that fails does not stop the others.
      if (isDependencyUnavailable(cause) && !(cause instanceof CallError)) throw cause;
      this.#deps.log.warn(
        { err: cause, team: team.id },
        'waiting team not composed, trying again in the next run',
      );
    }
  }

  async #task(id: string): Promise<tasks.TaskWithBody | undefined> {
    try {
      return await this.#deps.bus.call(tasks.getTask, { id });
    } catch (cause) {
      if (cause instanceof CallError && cause.code === 'not_found') return undefined;
      throw cause;
    }
  }
}
