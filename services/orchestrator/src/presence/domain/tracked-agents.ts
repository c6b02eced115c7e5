import { type Instant } from '@whoosh/stdx';
import { activityOf, type Agent, type LastSeen } from '../../agents/domain/agent.ts';
import { type ReceivedClaim } from '../../agents/domain/received-claim.ts';
import { changesAgent, isOlderClaim } from './claim-age.ts';
import { withPromise } from '../../agents/domain/promised-beat.ts';
import { isWorthVerifying } from './worth-verifying.ts';

interface TrackedAgent {
  /** As its row was when this process last read or wrote it. */
  agent: Agent;
  activity: Agent['activity'];
  /** Newer than the row. */
  unsaved: ReceivedClaim | undefined;
}

/**
 * The registered agents that this process receives StatusClaims from. Last claims and activity are kept here and reach the table in
 * batches: written one by one, 10,000 agents would cost thousands of transactions a second.
 */
export class TrackedAgents {
  readonly #tracked = new Map<string, TrackedAgent>();

  get size(): number {
    return this.#tracked.size;
  }

  get(agentId: string): Agent | undefined {
    return this.#tracked.get(agentId)?.agent;
  }

  /** Takes over the stored state of an agent. An older revision than the known one is ignored. */
  set(agent: Agent): void {
    const { agentId } = agent;
    const tracked = this.#tracked.get(agentId);
    if (agent.removedAt !== null) this.#tracked.delete(agentId);
    else if (tracked === undefined) {
      this.#tracked.set(agentId, { agent, activity: agent.activity, unsaved: undefined });
    } else if (tracked.agent.revision <= agent.revision) {
      tracked.agent = agent;
      if (tracked.unsaved === undefined || tracked.unsaved.at < (agent.lastSeen ?? 0)) {
        tracked.activity = agent.activity;
      }
    }
  }

  /** Keeps a claim. Returns whether it changes the agent in a way that must be stored at once. */
  receive(agentId: string, claim: ReceivedClaim): 'changes' | 'kept' | 'older' | 'unknown' {
    const tracked = this.#tracked.get(agentId);
    if (tracked === undefined) return 'unknown';
    const last = tracked.unsaved ?? tracked.agent.lastClaim;
    if (isOlderClaim(claim, last)) return 'older';
    tracked.unsaved = withPromise(claim, last);
    tracked.activity = activityOf(claim, tracked.activity);
    return changesAgent(tracked.agent, claim) ? 'changes' : 'kept';
  }

  /** Whether {@link receive} would learn something from this claim. Undefined for an unknown agent. */
  isWorthVerifying(agentId: string, claim: ReceivedClaim): boolean | undefined {
    const tracked = this.#tracked.get(agentId);
    if (tracked === undefined) return undefined;
    const last = tracked.unsaved ?? tracked.agent.lastClaim;
    if (isOlderClaim(claim, last)) return false;
    return changesAgent(tracked.agent, claim) || isWorthVerifying(last, claim);
  }

  lastClaimAt(agentId: string): Instant | undefined {
    const tracked = this.#tracked.get(agentId);
    return tracked?.unsaved?.at ?? tracked?.agent.lastClaim?.at;
  }

  /** The agent with its newest claim and activity, which may not be in its row yet. */
  withLastClaim(agent: Agent): Agent {
    const tracked = this.#tracked.get(agent.agentId);
    const claim = tracked?.unsaved;
    if (tracked === undefined || claim === undefined || (agent.lastSeen ?? 0) > claim.at) return agent;
    const activity = agent.status === 'online' ? tracked.activity : agent.activity;
    return { ...agent, lastSeen: claim.at, lastClaim: claim, activity };
  }

  /** What the rows do not have yet, sorted by agent: of at most `countMax` agents whose rows are at least `ageMs` older. */
  unsaved(ageMs = 0, countMax = Number.POSITIVE_INFINITY): LastSeen[] {
    return [...this.#tracked]
      .flatMap(([agentId, { agent, unsaved: claim, activity }]) =>
        claim && claim.at - (agent.lastSeen ?? 0) >= ageMs ? [{ agentId, claim, activity }] : [],
      )
      .slice(0, countMax)
      .toSorted((a, b) => (a.agentId < b.agentId ? -1 : 1));
  }

  markSaved({ agentId, claim, activity }: LastSeen): void {
    const tracked = this.#tracked.get(agentId);
    if (tracked === undefined) return;
    tracked.agent = { ...tracked.agent, lastSeen: claim.at, lastClaim: claim, activity };
    // A newer claim may have arrived while this one was written.
    if (tracked.unsaved === claim) tracked.unsaved = undefined;
  }

  /** Forgets the agents with a time after this one: the clock was set back. A later claim looks them up again. */
  forgetAfter(latest: Instant): void {
    for (const [agentId, { agent, unsaved }] of this.#tracked) {
      if (Math.max(unsaved?.at ?? 0, agent.lastSeen ?? 0, agent.updatedAt) > latest)
        this.#tracked.delete(agentId);
    }
  }

  /** Forgets the agents that were last seen before this time. A later claim looks them up again. */
  forgetSilentSince(before: Instant): void {
    for (const [agentId, { agent, unsaved }] of this.#tracked) {
      if ((unsaved?.at ?? agent.lastSeen ?? agent.createdAt) < before) this.#tracked.delete(agentId);
    }
  }
}
