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
  readonly #clients = new Map<string, Map<string, RefusedHost>>();

  /** Returns whether this client is refused this target for the first time. */
  add(client: string, { target, reason }: Pick<RefusedHost, 'target' | 'reason'>, nowMs: number): boolean {
    const hosts = this.#clients.get(client) ?? new Map<string, RefusedHost>();
    const known = hosts.get(target);
    renew(hosts, target, { target, reason, count: (known?.count ?? 0) + 1, lastMs: nowMs });
    renew(this.#clients, client, hosts);
    dropOldest(hosts, HOSTS_PER_CLIENT_MAX);
    dropOldest(this.#clients, CLIENTS_MAX);
    return known === undefined;
  }

  /** What this client was refused since then, the newest last. */
  since(client: string, sinceMs: number): RefusedHost[] {
    return [...(this.#clients.get(client)?.values() ?? [])].filter(({ lastMs }) => lastMs >= sinceMs);
  }
}

/** Moves the key to the end: a `Map` keeps the order of insertion. */
function renew<Value>(map: Map<string, Value>, key: string, value: Value): void {
  map.delete(key);
  map.set(key, value);
}

function dropOldest(map: Map<string, unknown>, sizeMax: number): void {
  const [oldest] = map.keys();
  if (map.size > sizeMax && oldest !== undefined) map.delete(oldest);
}
