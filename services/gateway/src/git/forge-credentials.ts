import { type Bus } from '@whoosh/bus';
import { Secret } from '@whoosh/lifecycle/config';
import { gitea } from '@whoosh/contracts';
import { type Connection } from '@whoosh/forge';
import { GATEWAY } from '../domain/identity.ts';

/**
 * Address and token of the forge for the git relay: those of the gateway's environment, or else those of the monitor. Nothing is cached, so a
 * changed connection applies to the next request.
 */
export class ForgeCredentials {
  readonly #bus: Bus;
  readonly #own: Connection | undefined;
  #last: Connection | undefined;

  constructor(bus: Bus, own: { readonly baseUrl: string; readonly token: string } | undefined) {
    this.#bus = bus;
    this.#own = own && { baseUrl: own.baseUrl, token: new Secret(own.token) };
    this.#last = this.#own;
  }

  /** The token that agents had the last relayed request with. It must not appear in a transcript. */
  get lastToken(): string | undefined {
    return this.#last?.token.reveal();
  }

  async read(): Promise<Connection> {
    if (this.#own !== undefined) return this.#own;
    const { base_url: baseUrl, token } = await this.#bus.call(
      gitea.readCredentials,
      {},
      { principal: GATEWAY },
    );
    this.#last = { baseUrl, token: new Secret(token) };
    return this.#last;
  }
}
