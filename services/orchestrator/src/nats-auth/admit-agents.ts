import { type Bus } from '@whoosh/bus';
import { type Secret } from '@whoosh/lifecycle/config';
import { type Database } from '@whoosh/db';
import { supervise, systemClock } from '@whoosh/lifecycle';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { type Kysely } from 'kysely';
import { AccountKey } from './account-key.ts';
import { closeEndedAgents } from './agent-connections.ts';
import { AgentLogins } from './agent-logins.ts';
import { WantedAgents } from './wanted-agents.ts';

export interface AdmitAgentsOptions {
  readonly bus: Bus;
  readonly db: Kysely<Database>;
  /** Two while the secret changes. */
  readonly jwtSecrets: readonly Secret[];
  /** The seeds of the account keys that nats-server can trust. Empty for a server without users, which accepts every client. */
  readonly seeds: readonly Secret[];
  readonly log: Log;
}

/** Decides for nats-server which agents may connect, until it is disposed. */
export function admitAgents({ bus, db, jwtSecrets, seeds, log }: AdmitAgentsOptions): AsyncDisposable {
  const resources = new AsyncDisposableStack();
  const [key, ...otherKeys] = seeds.map((seed) => new AccountKey(seed));
  if (key !== undefined) {
    const agents = new WantedAgents(db, jwtSecrets);
    resources.use(new AgentLogins({ bus, agents, keys: [key, ...otherKeys], clock: systemClock, log }));
    const close = (signal: AbortSignal) => closeEndedAgents({ bus, agents, log }, signal);
    resources.use(supervise('connections of agents', close, { log }));
  }
  return resources;
}
