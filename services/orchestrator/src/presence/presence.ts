import { agents as contract, type claimedWork } from '@whoosh/contracts';
import { type WatchedJob, type WorkWatch } from '@whoosh/db';
import { type EntityWriter } from '@whoosh/outbox/entities';
import { pause, Semaphore } from '@whoosh/lifecycle';
import { type Clock, type Instant, LogThrottle } from '@whoosh/stdx';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { type Agent, type AgentInput, type ClaimWithFiles } from '../agents/domain/agent.ts';
import { type ReceivedClaim } from '../agents/domain/received-claim.ts';
import { type AgentEntity } from '../agents/entity.ts';
import { changesAgent } from './domain/claim-age.ts';
import { CLOCK_DIFFERENCE_MS_MAX, limitMs } from '../time/domain/limits.ts';
import { FilesInWork } from './domain/files-in-work.ts';
import { TrackedAgents } from './domain/tracked-agents.ts';
import { UnknownAgents } from './domain/unknown-agents.ts';
import { isWorthVerifying } from './domain/worth-verifying.ts';
import { changeDeployment, type DeploymentEntity } from '../deployments/entity.ts';
import { type PresenceMetrics } from './metrics.ts';
import { withoutFiles } from './status-claim.ts';
import { type AgentStore, hasSilentAgents } from '../agents/store.ts';
import { type DeploymentStore } from '../deployments/store.ts';
import { type TimeGaps } from '../time/time-gaps.ts';

export interface PresenceOptions {
  readonly agents: AgentStore;
  readonly deployments: DeploymentStore;
  readonly writer: EntityWriter;
  readonly types: AgentEntity & DeploymentEntity;
  readonly clock: Clock;
  readonly timeGaps: Pick<TimeGaps, 'hasNew'>;
  readonly workWatch: WorkWatch;
  readonly metrics: PresenceMetrics;
  readonly log: Log;
  /** Length of a beat. Undefined without a beat. */
  readonly beatMs: () => number | undefined;
  /** Whether StatusClaims can arrive now. */
  readonly isConnected: () => boolean;
  /** The agent's stored claims since then, in order. */
  readonly missedClaims: (agentId: string, since: Instant) => Promise<ReceivedClaim[]>;
}

const CHECK_INTERVAL_MS = 500;
/** Only a claim makes a deployment healthy. The second check finds one whose start was still being stored during the first. */
const CHECKS_PER_CLAIM = 2;
const SAVE_INTERVAL_MS = 5_000;
/** Per check. Many small statements delay other transactions less than a large one every 5 s. */
const SAVED_PER_CHECK_MAX = 2_000;
const UNKNOWN_AGENTS_MAX = 50_000;
const LOOKUPS_MAX = 1_000;
const SILENT_AGENTS_MAX = 500;
/** Older claims are not read after an interruption. */
const MISSED_MS_MAX = 600_000;
const MISSED_AGENTS_MAX = 1_000;
const MISSED_ATTEMPTS_MAX = 5;
const FORGET_AFTER_MS = 600_000;
/** When all agents of a large fleet change at once, other work still gets a connection to the database. */
const CHANGES_AT_ONCE = 4;
const FAILURE_LOGGED_EVERY_MS = 10_000;

const ACTOR = { by: 'orchestrator' };

/**
 * Decides from StatusClaims which agents are online. A change between online, stale and offline is stored at once, with its event.
 * Last claims and activity are saved in batches, each agent's every 5 s. An agent is silent when its row says so, which all replicas read, and
 * only for the time in which this process could receive claims: while it was connected, and since the last time gap.
 */
export class Presence {
  readonly #options: PresenceOptions;
  readonly #tracked = new TrackedAgents();
  readonly #files = new FilesInWork();
  readonly #unknown = new UnknownAgents(UNKNOWN_AGENTS_MAX);
  /** Agents with a change that is being stored. */
  readonly #changing = new Set<string>();
  readonly #changes = new Semaphore(CHANGES_AT_ONCE);
  readonly #failures = new LogThrottle(FAILURE_LOGGED_EVERY_MS);
  /** Since then, StatusClaims arrive without interruption. */
  #receivingSince: Instant;
  /** Attempts left to read the missed claims; 0 when they have been read. */
  #missedAttempts = MISSED_ATTEMPTS_MAX;
  #refreshedAt: Instant;
  readonly #silence: WatchedJob;
  #healthChecksLeft = 0;

  constructor(options: PresenceOptions) {
    this.#options = options;
    this.#receivingSince = options.clock.now();
    this.#refreshedAt = this.#receivingSince;
    this.#silence = options.workWatch.add((now) =>
      hasSilentAgents(now - limitMs(contract.STALE_AFTER, options.beatMs())),
    );
  }

  /** An agent was stored: from now on its claims count. */
  track(agent: Agent): void {
    this.#unknown.delete(agent.agentId);
    this.#tracked.set(agent);
    this.#options.metrics.agentsTracked.set(this.#tracked.size);
  }

  receiveClaim(agentId: string, received: ClaimWithFiles): void {
    const claim = withoutFiles(received);
    const result = this.#tracked.receive(agentId, claim);
    if (result === 'kept' || result === 'changes') this.#files.receive(agentId, claim, received.files);
    if (result !== 'unknown') this.#healthChecksLeft = CHECKS_PER_CLAIM;
    if (result === 'unknown') this.#unknown.receive(agentId, claim);
    else if (result === 'changes') this.#storeChange(agentId, claim);
  }

  sharedFiles(agentId: string, others: readonly string[]): claimedWork.SharedFiles[] {
    const { clock, beatMs } = this.#options;
    return this.#files.shared(agentId, others, clock.now() - limitMs(contract.STALE_AFTER, beatMs()));
  }

  isWorthVerifying(agentId: string, claim: ReceivedClaim): boolean {
    return (
      this.#tracked.isWorthVerifying(agentId, claim) ??
      isWorthVerifying(this.#unknown.lastClaim(agentId), claim)
    );
  }

  /** The agent with its newest claim, which may not be in its row yet. */
  withLastClaim(agent: Agent): Agent {
    return this.#tracked.withLastClaim(agent);
  }

  async run(signal: AbortSignal): Promise<void> {
    const { clock, timeGaps, isConnected } = this.#options;
    await this.#correctFuture();
    while (!signal.aborted) {
      // Read before the check for a gap: a jump after the check concerns the next round.
      let now = clock.now();
      if (timeGaps.hasNew()) {
        this.#awaitClaims();
        await this.#correctFuture();
        now = clock.now();
      }
      if (!isConnected()) this.#awaitClaims();
      else if (this.#missedAttempts > 0) await this.#readMissedClaims(now);
      await this.#lookUpUnknown(now);
      if (this.#healthChecksLeft > 0) await this.#markHealthy();
      await this.saveLastSeen(SAVE_INTERVAL_MS, SAVED_PER_CHECK_MAX);
      if (now - this.#refreshedAt >= SAVE_INTERVAL_MS) await this.#refresh();
      await this.#markSilent(now, 'offline');
      await this.#markSilent(now, 'stale');
      await pause(CHECK_INTERVAL_MS, signal);
    }
  }

  /** From now on, agents get the full time to send a StatusClaim. */
  #awaitClaims(): void {
    this.#receivingSince = this.#options.clock.now();
    this.#missedAttempts = MISSED_ATTEMPTS_MAX;
  }

  /** After the clock was set back, also while no orchestrator ran, known times lie far in the future. They become the present time. */
  async #correctFuture(): Promise<void> {
    const { agents, deployments, clock } = this.#options;
    const now = clock.now();
    this.#refreshedAt = Math.min(this.#refreshedAt, now);
    this.#tracked.forgetAfter(now + CLOCK_DIFFERENCE_MS_MAX);
    await agents.correctFuture(now);
    await deployments.correctFuture(now);
  }

  /** Writes last claims and activity into the rows: of all agents, or only of those whose rows are too old. */
  async saveLastSeen(ageMs?: number, countMax?: number): Promise<void> {
    const due = this.#tracked.unsaved(ageMs, countMax);
    for (const saved of await this.#options.agents.saveLastSeen(due)) this.#tracked.markSaved(saved);
  }

  /** Reads the agents that other replicas changed, and forgets silent ones. */
  async #refresh(): Promise<void> {
    const { agents, clock } = this.#options;
    const since = this.#refreshedAt;
    this.#refreshedAt = clock.now();
    if (this.#tracked.size === 0) return;
    // Twice the interval: a transaction of another replica may commit after the time it stores.
    for (const agent of await agents.changedSince(since - SAVE_INTERVAL_MS)) {
      if (this.#tracked.get(agent.agentId) !== undefined) this.#tracked.set(agent);
    }
    this.#tracked.forgetSilentSince(this.#refreshedAt - FORGET_AFTER_MS);
  }

  /**
   * After a start, and after a time without NATS, reads what the agents of deployments claimed meanwhile: one that began its task then
   * would otherwise never count as working for its team. Other agents are seen with their next claim.
   */
  async #readMissedClaims(now: Instant): Promise<void> {
    const { agents, missedClaims, log } = this.#options;
    this.#missedAttempts -= 1;
    try {
      for (const agent of await agents.deployedSince(now - MISSED_MS_MAX, MISSED_AGENTS_MAX)) {
        this.track(agent);
        const { agentId, lastSeen, updatedAt } = agent;
        const since = Math.max(lastSeen ?? 0, updatedAt, now - MISSED_MS_MAX);
        for (const claim of await missedClaims(agentId, since)) {
          this.#tracked.receive(agentId, claim);
          this.#healthChecksLeft = CHECKS_PER_CLAIM;
          await this.#applyClaim(agentId, claim);
        }
      }
      this.#missedAttempts = 0;
    } catch (cause) {
      log.warn({ err: cause, attempts_left: this.#missedAttempts }, 'missed StatusClaims not read');
    }
  }

  async #lookUpUnknown(now: Instant): Promise<void> {
    const due = this.#unknown.dueForLookup(now, LOOKUPS_MAX);
    if (due.length === 0) return;
    for (const agent of await this.#options.agents.findMany(due)) {
      if (agent.removedAt !== null || agent.source === 'profile') continue;
      const claim = this.#unknown.lastClaim(agent.agentId);
      this.track(agent);
      if (claim !== undefined) this.receiveClaim(agent.agentId, claim);
    }
    this.#unknown.markLookedUp(due, now);
  }

  /** A running deployment is healthy with the first claim of its agent. Read from the rows, so that a restart misses none. */
  async #markHealthy(): Promise<void> {
    const { deployments, writer, types } = this.#options;
    const awaiting = await deployments.awaitingClaim();
    // While one awaits its claim, the checks go on, so that a failed one is repeated.
    if (awaiting.length === 0) this.#healthChecksLeft -= 1;
    for (const { id, agentId, updatedAt } of awaiting) {
      const at = this.#tracked.lastClaimAt(agentId);
      if (at === undefined || at < updatedAt) continue;
      const input = { type: 'claim_heard', at } as const;
      await writer.transaction((unit) => changeDeployment(unit, types, { id, input, actor: ACTOR }));
    }
  }

  async #markSilent(now: Instant, level: 'stale' | 'offline'): Promise<void> {
    const { agents, beatMs } = this.#options;
    const afterMs = limitMs(level === 'stale' ? contract.STALE_AFTER : contract.OFFLINE_AFTER, beatMs());
    if (!this.#silence.hasWork || now - this.#receivingSince < afterMs) return;
    const since = now - afterMs;
    const statuses: Agent['status'][] = level === 'stale' ? ['online'] : ['online', 'stale'];
    for (const agentId of await agents.silentSince(statuses, since, SILENT_AGENTS_MAX)) {
      if ((this.#tracked.lastClaimAt(agentId) ?? 0) > since) continue;
      const silent = (agent: Agent): AgentInput | undefined =>
        (agent.lastSeen ?? agent.createdAt) <= since ? { type: 'silent', at: now, level } : undefined;
      await this.#change(agentId, silent);
    }
  }

  /** Claims that arrive while a change is stored need no transaction of their own: the next one repeats what they say. */
  #storeChange(agentId: string, claim: ReceivedClaim): void {
    if (this.#changing.has(agentId)) return;
    this.#changing.add(agentId);
    this.#changes
      .run(() => this.#applyClaim(agentId, claim))
      .catch((cause: unknown) => {
        const suppressed = this.#failures.pass('change', performance.now());
        if (suppressed === undefined) return;
        this.#options.log.warn(
          { err: cause, agent: agentId, suppressed },
          'agent not changed, trying again with its next claim',
        );
      })
      .finally(() => this.#changing.delete(agentId));
  }

  async #applyClaim(agentId: string, claim: ReceivedClaim): Promise<void> {
    const known = this.#tracked.get(agentId);
    if (known !== undefined && !changesAgent(known, claim)) return;
    await this.#change(agentId, (agent) =>
      changesAgent(agent, claim) ? { type: 'claimed', claim } : undefined,
    );
  }

  async #change(agentId: string, decide: (agent: Agent) => AgentInput | undefined): Promise<void> {
    const { writer, types } = this.#options;
    const agent = await writer.transaction((unit) => unit.change(types.agent, agentId, decide, ACTOR));
    if (agent !== undefined) this.track(agent);
  }
}
