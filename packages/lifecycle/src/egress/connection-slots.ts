import {
  CONNECTIONS_MAX,
  CONNECTIONS_PER_AGENT_MAX,
  WAIT_MS_MAX,
  WAITING_PER_AGENT_MAX,
} from './domain/connection-limits.ts';

interface Client {
  used: number;
  readonly waiting: Set<(slot: Disposable | undefined) => void>;
}

/** Limits the outgoing connections of each client, and of all. Further ones wait in their order. */
export class ConnectionSlots implements Disposable {
  readonly #clients = new Map<string, Client>();
  #used = 0;

  /** Returns undefined when too many wait already, or the wait takes too long. */
  async take(name: string): Promise<Disposable | undefined> {
    const { waiting } = this.#clients.getOrInsert(name, { used: 0, waiting: new Set() });
    if (waiting.size >= WAITING_PER_AGENT_MAX) return undefined;
    const { promise, resolve } = Promise.withResolvers<Disposable | undefined>();
    const timer = setTimeout(() => waiting.delete(resolve) && resolve(undefined), WAIT_MS_MAX);
    waiting.add(resolve);
    this.#serve();
    return await promise.finally(() => clearTimeout(timer));
  }

  [Symbol.dispose](): void {
    for (const { waiting } of this.#clients.values()) waiting.forEach((answer) => answer(undefined));
    this.#clients.clear();
  }

  #serve(): void {
    for (const [name, client] of this.#clients) {
      for (const answer of client.waiting) {
        if (this.#used >= CONNECTIONS_MAX || client.used >= CONNECTIONS_PER_AGENT_MAX) break;
        client.waiting.delete(answer);
        answer(this.#occupy(client));
      }
      if (client.used + client.waiting.size === 0) this.#clients.delete(name);
    }
  }

  #occupy(client: Client): Disposable {
    client.used += 1;
    this.#used += 1;
    return {
      [Symbol.dispose]: () => {
        client.used -= 1;
        this.#used -= 1;
        this.#serve();
      },
    };
  }
}
