import { type Instant } from '@whoosh/stdx';
import { type ReceivedClaim } from '../../agents/domain/received-claim.ts';

/** The agent may have registered with another replica since the last lookup. */
export const LOOKUP_INTERVAL_MS = 5_000;

interface UnknownAgent {
  /** Null before the first lookup. */
  lookedUpAt: Instant | null;
  claim: ReceivedClaim;
}

/**
 * Agents that send claims but are unknown to this replica. The replica looks them up in the table `agents`, oldest lookup first, so
 * that each agent gets its turn however many there are.
 */
export class UnknownAgents {
  readonly #max: number;
  /** Oldest lookup first: a Map keeps the order of insertion. */
  readonly #agents = new Map<string, UnknownAgent>();

  /** @param max further agents are ignored until one is deleted */
  constructor(max: number) {
    this.#max = max;
  }

  get size(): number {
    return this.#agents.size;
  }

  receive(agentId: string, claim: ReceivedClaim): void {
    const agent = this.#agents.get(agentId);
    if (agent !== undefined) agent.claim = claim;
    else if (this.#agents.size < this.#max) this.#agents.set(agentId, { lookedUpAt: null, claim });
  }

  lastClaim(agentId: string): ReceivedClaim | undefined {
    return this.#agents.get(agentId)?.claim;
  }

  delete(agentId: string): void {
    this.#agents.delete(agentId);
  }

  /** Agents to look up now. They stay due until {@link markLookedUp}. */
  dueForLookup(now: Instant, countMax: number): string[] {
    const due: string[] = [];
    for (const [agentId, { lookedUpAt }] of this.#agents) {
      if (due.length === countMax) break;
      // The difference is negative after the clock was set back.
      if (lookedUpAt === null || Math.abs(now - lookedUpAt) >= LOOKUP_INTERVAL_MS) due.push(agentId);
    }
    return due;
  }

  /** Call it for agents that were not found. Drops those that sent no claim since the lookup before. */
  markLookedUp(agentIds: Iterable<string>, now: Instant): void {
    for (const agentId of agentIds) {
      const agent = this.#agents.get(agentId);
      if (agent === undefined) continue;
      this.#agents.delete(agentId);
      if (agent.lookedUpAt !== null && agent.claim.at < agent.lookedUpAt) continue;
      this.#agents.set(agentId, { ...agent, lookedUpAt: now });
    }
  }
}
