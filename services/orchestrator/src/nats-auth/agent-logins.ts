import { type Bus } from '@whoosh/bus';
import { AGENT_CONNECTIONS } from '@whoosh/contracts';
import { type Clock, LogThrottle } from '@whoosh/stdx';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { type AccountKey } from './account-key.ts';
import { admission, type Login, readLogin, rejection } from './login.ts';
import { type WantedAgents } from './wanted-agents.ts';

/** All replicas answer as one, so that each question reaches one of them. */
const QUEUE = 'agent-logins';
/** More logins at once wait for the timeout of nats-server, and the agents try again. */
const CHECKS_MAX = 256;
const LOG_INTERVAL_MS = 60_000;

export interface AgentLoginOptions {
  readonly bus: Bus;
  /** The present one first. Two while the key changes. */
  readonly keys: readonly [AccountKey, ...AccountKey[]];
  readonly agents: WantedAgents;
  readonly clock: Clock;
  readonly log: Log;
}

/** Tells nats-server which agents may connect, and what each may do. It keeps no state, so every replica can answer. */
export class AgentLogins implements Disposable {
  readonly #options: AgentLoginOptions;
  readonly #subscription: { unsubscribe(): void };
  readonly #throttle = new LogThrottle<'rejected' | 'failed'>(LOG_INTERVAL_MS);
  #checks = 0;

  constructor(options: AgentLoginOptions) {
    this.#options = options;
    this.#subscription = options.bus.connection.subscribe(AGENT_CONNECTIONS.authRequests, {
      queue: QUEUE,
      callback: (failure, message) => {
        if (failure === null) void this.#answer(message);
      },
    });
  }

  [Symbol.dispose](): void {
    this.#subscription.unsubscribe();
  }

  async #answer(message: { string(): string; respond(text: string): boolean }): Promise<void> {
    if (this.#checks >= CHECKS_MAX) return;
    this.#checks += 1;
    try {
      message.respond(await this.#check(readLogin(message.string())));
    } catch (cause) {
      this.#log('failed', { err: cause });
    } finally {
      this.#checks -= 1;
    }
  }

  async #check(login: Login): Promise<string> {
    const { agents, clock } = this.#options;
    const { agentId, password } = login;
    const key = this.#trustedKey(login);
    const isAllowed = agentId !== undefined && (await agents.mayConnect(agentId, password));
    const sign = (claims: object) => key.sign(claims);
    const parts = { issuer: key.publicKey, sign, now: clock.now(), random: Math.random() };
    if (isAllowed) return admission({ ...login, agentId }, parts);
    this.#log('rejected', { agent: agentId });
    return rejection(login, 'no wanted agent has this id and token', parts);
  }

  /** A server has the public key that it trusts among its tags. */
  #trustedKey({ serverTags }: Login): AccountKey {
    const { keys } = this.#options;
    return keys.find(({ publicKey }) => serverTags.includes(publicKey.toLowerCase())) ?? keys[0];
  }

  #log(event: 'rejected' | 'failed', fields: object): void {
    const suppressed = this.#throttle.pass(event, performance.now());
    if (suppressed === undefined) return;
    if (event === 'rejected') this.#options.log.info({ ...fields, suppressed }, 'login to NATS rejected');
    else this.#options.log.error({ ...fields, suppressed }, 'login to NATS not checked');
  }
}
