import { BoundedMap } from '@whoosh/stdx';

export interface RefusedHost {
  /** `host:port`. */
  readonly target: string;
  readonly reason: string;
  readonly count: number;
  readonly lastMs: number;
}

const HOSTS_PER_CLIENT_MAX = 50;
const CLIENTS_MAX = 2_000;

/** Remembers which connections each client was refused, so that its host can explain why a download failed. */
export class RefusedHosts {
  readonly #clients = new BoundedMap<string, BoundedMap<string, RefusedHost>>(CLIENTS_MAX);

  /** Returns whether this client is refused this target for the first time. */
  add(client: string, { target, reason }: Pick<RefusedHost, 'target' | 'reason'>, nowMs: number): boolean {
    const hosts = this.#clients.get(client) ?? new BoundedMap<string, RefusedHost>(HOSTS_PER_CLIENT_MAX);
    const known = hosts.get(target);
    hosts.renew(target, { target, reason, count: (known?.count ?? 0) + 1, lastMs: nowMs });
    this.#clients.renew(client, hosts);
    return known === undefined;
  }

  /** What this client was refused since then, the newest last. */
  since(client: string, sinceMs: number): RefusedHost[] {
    return [...(this.#clients.get(client)?.values() ?? [])].filter(({ lastMs }) => lastMs >= sinceMs);
  }
}
