import { type Bus } from '@whoosh/bus';
import { pause } from '@whoosh/lifecycle';
import { type Clock } from '@whoosh/stdx';
import { type Outage } from './domain/outage.ts';
import { TimeGaps } from '../time/time-gaps.ts';

export interface OutageWatchOptions {
  readonly bus: Pick<Bus, 'connection' | 'isConnected'>;
  readonly clock: Clock;
  /** Without agents, a gateway that has answered is not asked again. */
  readonly hasAgents: () => boolean;
  /** The wall clock minus the monotonic clock. */
  readonly clockOffsetMs: () => number;
}

const PING_INTERVAL_MS = 2_000;
/** A busy gateway may need this long. */
const PING_TIMEOUT_MS = 3_000;

/** Observes whether agents can work: whether NATS and the gateway respond. A time gap counts as an outage that has just ended. */
export class OutageWatch {
  readonly #options: OutageWatchOptions;
  readonly #timeGaps: TimeGaps;
  #hasGateway = true;
  #last: Outage | undefined;

  constructor(options: OutageWatchOptions) {
    this.#options = options;
    this.#timeGaps = new TimeGaps(options.clockOffsetMs);
  }

  /** The present outage, or the last one. */
  observe(): Outage | undefined {
    const reason = this.#problem();
    if (this.#timeGaps.hasNew() || reason !== undefined) {
      this.#last = { reason, lastAt: this.#options.clock.now() };
    } else if (this.#last !== undefined) {
      this.#last = { reason: undefined, lastAt: this.#last.lastAt };
    }
    return this.#last;
  }

  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      if (!this.#hasGateway || this.#options.hasAgents()) this.#hasGateway = await this.#pingGateway();
      this.observe();
      await pause(PING_INTERVAL_MS, signal);
    }
  }

  #problem(): string | undefined {
    if (!this.#options.bus.isConnected()) return 'agents cannot work, because NATS does not respond';
    return this.#hasGateway ? undefined : 'agents cannot work, because the gateway does not respond';
  }

  async #pingGateway(): Promise<boolean> {
    const { bus } = this.#options;
    if (!bus.isConnected()) return false;
    try {
      await bus.connection.request('$SRV.PING.gateway', '', { timeout: PING_TIMEOUT_MS });
      return true;
    } catch {
      return false;
    }
  }
}
