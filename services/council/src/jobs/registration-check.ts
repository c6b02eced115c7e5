import { type Bus } from '@whoosh/bus';

/** An agent needs these services to register and to claim a seat. */
const SERVICES = ['gateway', 'orchestrator'] as const;
const PING_TIMEOUT_MS = 3_000;
/** One result is used for this long. */
const VALID_MS = 5_000;

/** Finds out whether agents can register at the moment. */
export class RegistrationCheck {
  readonly #bus: Bus;
  #last: { readonly atMs: number; readonly problem: string | undefined } | undefined;

  constructor(bus: Bus) {
    this.#bus = bus;
  }

  /** Why agents cannot register, or undefined when they can. */
  async problem(): Promise<string | undefined> {
    if (this.#last === undefined || performance.now() - this.#last.atMs > VALID_MS) {
      const silent = (await Promise.all(SERVICES.map((name) => this.#isSilent(name)))).flatMap(
        (isSilent, at) => (isSilent ? [SERVICES[at]] : []),
      );
      const problem =
        silent.length === 0
          ? undefined
          : `agents cannot register, because the service ${silent.join(' and ')} does not respond`;
      this.#last = { atMs: performance.now(), problem };
    }
    return this.#last.problem;
  }

  async #isSilent(service: string): Promise<boolean> {
    try {
      await this.#bus.connection.request(`$SRV.PING.${service}`, '', { timeout: PING_TIMEOUT_MS });
      return false;
    } catch {
      return true;
    }
  }
}
