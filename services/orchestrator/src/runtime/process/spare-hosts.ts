import { mkdirSync, rmSync } from 'node:fs';
import { HostProcess, type HostOptions, isReadLater, type Variables } from './host-process.ts';

/** The next spare must not take the processor from the agents that are starting. */
const REPLACE_AFTER_MS = 3_000;
const WAITING_HOSTS_MAX = 4;
/** After this time without work, a host ends, unless it is the last one. */
const WAITING_MS_MAX = 5 * 60_000;

export interface SpareOptions extends HostOptions {
  /** Whether a host may wait again after its agent has ended. Only a sandbox keeps the code of a round away from its host. */
  readonly reusesHosts: boolean;
}

/** Keeps agent hosts that have loaded their code. A waiting host has no lease, no token and no task. */
export class SpareHosts {
  readonly #options: SpareOptions;
  /** With the timers of their ends. The last one has worked most recently. */
  readonly #waiting = new Map<HostProcess, NodeJS.Timeout>();
  #timer: NodeJS.Timeout | undefined;
  /** Counts the hosts that wait or work. */
  #hosts = 0;

  constructor(options: SpareOptions) {
    this.#options = options;
  }

  get reusesHosts(): boolean {
    return this.#options.reusesHosts;
  }

  /** Starts the first spare. Later ones follow the start of an agent, so a spare that always fails is not repeated without end. */
  begin(): void {
    this.#timer ??= setTimeout(() => this.#replace()).unref();
  }

  /** Call it for each agent host that starts. Returns undefined when the agent needs an ordinary process. */
  take(variables: Variables): HostProcess | undefined {
    if (!Object.keys(variables).every(isReadLater)) return undefined;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#replace(), REPLACE_AFTER_MS).unref();
    const host = [...this.#waiting.keys()].at(-1);
    if (host === undefined) return this.reusesHosts ? this.#start() : undefined;
    this.#forget(host);
    return host;
  }

  /** Lets a host wait for the next agent. Its lease must be gone, because the next one has the same nonce. */
  keep(host: HostProcess): void {
    if (host.hasEnded) return;
    const [oldest] = this.#waiting.keys();
    if (oldest !== undefined && this.#waiting.size >= WAITING_HOSTS_MAX) this.#dismiss(oldest);
    const expire = () => this.#waiting.size > 1 && this.#dismiss(host);
    // The last host stays, and is looked at again when others may have joined it.
    this.#waiting.set(host, setInterval(expire, WAITING_MS_MAX).unref());
  }

  #replace(): void {
    const host = this.#waiting.size === 0 ? this.#start() : undefined;
    if (host !== undefined) this.keep(host);
  }

  #start(): HostProcess | undefined {
    const { directory, log } = this.#options;
    try {
      if (this.#hosts === 0) {
        // The folder has only the logs of hosts that have ended while they waited.
        rmSync(directory, { recursive: true, force: true });
        mkdirSync(directory, { mode: 0o700 });
      }
      const host: HostProcess = new HostProcess(this.#options, (cause) => {
        this.#hosts -= 1;
        if (this.#forget(host)) log.warn({ cause, log: host.ownLog }, 'spare agent host has ended');
      });
      this.#hosts += 1;
      return host;
    } catch (cause) {
      log.warn({ err: cause }, 'spare agent host not started');
      return undefined;
    }
  }

  #dismiss(host: HostProcess): void {
    this.#forget(host);
    host.dismiss();
  }

  #forget(host: HostProcess): boolean {
    clearInterval(this.#waiting.get(host));
    return this.#waiting.delete(host);
  }
}
