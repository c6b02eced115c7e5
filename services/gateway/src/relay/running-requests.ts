import { type Response } from 'express';
import { Semaphore } from '@whoosh/lifecycle';
import { HttpError } from '../domain/failure.ts';

/** What one agent may have open at once, in each relay. */
const RUNNING_MAX = 8;

/** Limits how many relayed requests of each agent run at once. A relayed request can cost Gitea or a provider much more than the gateway. */
export class RunningRequests {
  readonly #agents = new Map<string, { open: number; readonly slots: Semaphore }>();
  readonly #what: string;
  readonly #waitingMax: number;

  /**
   * @param what the requests, for the error message
   * @param waitingMax how many further requests of an agent wait in their order
   */
  constructor(what: string, waitingMax = 0) {
    this.#what = what;
    this.#waitingMax = waitingMax;
  }

  async run(agentId: string, response: Response, handle: () => Promise<void>): Promise<void> {
    const agent = this.#agents.get(agentId) ?? { open: 0, slots: new Semaphore(RUNNING_MAX) };
    if (agent.open >= RUNNING_MAX + this.#waitingMax) {
      response.setHeader('Retry-After', '1');
      throw new HttpError(
        'rate_limited',
        `WHOOSH lets an agent make at most ${RUNNING_MAX} ${this.#what} at once.`,
      );
    }
    this.#agents.set(agentId, agent);
    agent.open += 1;
    try {
      await agent.slots.run(async () => (response.destroyed ? undefined : handle()));
    } finally {
      agent.open -= 1;
      if (agent.open === 0) this.#agents.delete(agentId);
    }
  }
}
