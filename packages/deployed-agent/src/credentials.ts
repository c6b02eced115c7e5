import { setTimeout as wait } from 'node:timers/promises';
import { type agents, type RequestOf } from '@whoosh/contracts';
import { ElapsedTime } from '@whoosh/lifecycle';
import { type Backoff, backoffMs } from '@whoosh/stdx';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { tokenValidityMs } from './domain/token-validity.ts';
import { type Rest, RestError } from './rest.ts';

const RETRY: Backoff = { baseMs: 250, maxMs: 5_000 };
const RENEW_EARLIEST_MS = 1_000;

/** Registers the agent with its join token, and renews the agent token from half of its validity on. */
export class Credentials {
  readonly #profile: RequestOf<typeof agents.registerAgent>;
  readonly #joinToken: string;
  readonly #log: Log;
  #token: string;
  #modelToken: string | undefined;
  #tokenAge = new ElapsedTime();

  constructor(options: { profile: RequestOf<typeof agents.registerAgent>; joinToken: string; log: Log }) {
    this.#profile = options.profile;
    this.#joinToken = options.joinToken;
    this.#log = options.log;
    this.#token = options.joinToken;
  }

  get token(): string {
    return this.#token;
  }

  get modelToken(): string | undefined {
    return this.#modelToken;
  }

  /**
   * Registers the agent. Retries while the gateway or a service behind it is unavailable, and rejects when the registration is
   * rejected.
   */
  async register(rest: Rest, signal: AbortSignal): Promise<void> {
    for (let attempt = 1; ; attempt += 1) {
      try {
        await this.#exchange(rest, this.#joinToken);
        return;
      } catch (cause) {
        if (!(cause instanceof RestError) || !cause.isRetryable) throw cause;
        const waitMs = cause.retryAfterMs ?? backoffMs(RETRY, attempt, Math.random());
        this.#log.info({ err: cause, attempt, wait_ms: waitMs }, 'registration failed, trying again');
        await wait(waitMs, undefined, { signal });
      }
    }
  }

  /** Renews the token until the signal. Rejects when the agent has been replaced or its deployment has ended. */
  async keepFresh(rest: Rest, signal: AbortSignal): Promise<void> {
    let failures = 0;
    while (!signal.aborted) {
      const backoff = failures === 0 ? 0 : backoffMs(RETRY, failures, Math.random());
      const earliestMs = this.#tokenAge.ms + Math.max(RENEW_EARLIEST_MS, backoff);
      await this.#tokenAge.reach(Math.max(earliestMs, tokenValidityMs(this.#token) / 2), signal);
      try {
        await this.renew(rest);
        failures = 0;
      } catch (cause) {
        if (!(cause instanceof RestError) || !cause.isRetryable) throw cause;
        failures += 1;
      }
    }
  }

  /** Uses the join token when the agent token has expired, for example after a long outage of the gateway. */
  async renew(rest: Rest): Promise<void> {
    try {
      await this.#exchange(rest, this.#token);
    } catch (cause) {
      if (!(cause instanceof RestError) || cause.status !== 401) throw cause;
      await this.#exchange(rest, this.#joinToken);
    }
  }

  async #exchange(rest: Rest, token: string): Promise<void> {
    const age = new ElapsedTime();
    const reply = await rest.register(this.#profile, token);
    this.#token = reply.token;
    this.#modelToken = reply.model_token ?? this.#modelToken;
    this.#tokenAge = age;
  }
}
