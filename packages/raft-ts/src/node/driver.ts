import { raftConfig } from '../config.ts';
import { leaseUntil } from '../lease.ts';
import { type Message, type NodeId, NONE, type VoteRequest } from '../message.ts';
import { type ProposeResult, RaftNode } from '../raft.ts';
import { type Ready } from '../ready.ts';
import { type Status } from '../status.ts';
import { RAFT_TIMING, type RaftOptions, type RaftTiming } from './driver-options.ts';
import { type FileStorage } from './file-storage.ts';
import { type Membership } from './membership.ts';
import { ProposalQueue } from './proposal-queue.ts';
import { CampaignSchedule } from './campaign-schedule.ts';
import { TickTimes } from './tick-times.ts';
import { Ticker } from './ticker.ts';
import { NO_TRANSPORT, type Transport, type TransportEvents } from './transport.ts';
import {
  type Committed,
  ProposalError,
  type ProposalFailure,
  PendingProposals,
} from './pending-proposals.ts';

const COMPACT_AT_BYTES = 4 * 1024 * 1024;
const PROPOSAL_TIMEOUT_MS = 5_000;
const TRANSFER_TIMEOUT_MS = 50;
const TRANSFER_TRIES_MAX = 3;

export interface LeaseBounds {
  readonly driftPpm: number;
  readonly marginMs: number;
}

/** For clocks with ordinary crystals. Pass other bounds for other clocks. */
export const LEASE_BOUNDS: LeaseBounds = { driftPpm: 1_000, marginMs: 10 };

/** One running node: core, log on disk, network and clock. `startRaft` creates it. */
export class Raft {
  readonly membership: Membership;
  readonly #options: RaftOptions;
  readonly #timing: RaftTiming;
  readonly #node: RaftNode;
  readonly #storage: FileStorage;
  readonly #id: NodeId;
  readonly #proposals = new ProposalQueue();
  readonly #pending = new PendingProposals();
  readonly #reads = new Map<string, { index: number | undefined; done: (ok: boolean) => void }>();
  readonly #watches = new Set<(ended: boolean) => void>();
  readonly #ticker: Ticker;
  readonly #tickTimes: TickTimes;
  #transport: Transport = NO_TRANSPORT;
  readonly #campaignSchedule: CampaignSchedule;
  #lostLeader: NodeId = NONE;
  #campaignTimer: NodeJS.Timeout | undefined;
  #flushMs = 0;
  #readSequence = 0;
  #applied: number;
  #appliedTerm: number;
  #ledTerm = 0;
  #stopping = false;
  #pumping: Promise<void> | undefined;
  #failure: Error | undefined;

  constructor(options: RaftOptions, membership: Membership, storage: FileStorage) {
    this.#options = options;
    this.membership = membership;
    this.#storage = storage;
    this.#timing = { ...RAFT_TIMING, ...options.timing };
    this.#id = membership.idOf(options.node);
    const { index, term, data } = storage.snapshot();
    if (index > 0) options.machine.restore(data, { index, term });
    this.#applied = index;
    this.#appliedTerm = term;
    const config = raftConfig({
      id: this.#id,
      peers: membership.ids,
      electionTicks: this.#timing.electionTicks,
      heartbeatTicks: this.#timing.heartbeatTicks,
      readMode: options.readMode ?? 'safe',
      random: options.random ?? Math.random,
    });
    this.#node = new RaftNode(config, storage);
    this.#campaignSchedule = new CampaignSchedule({
      stepMs: this.#timing.hintStepMs,
      size: membership.peers.length,
    });
    this.#tickTimes = new TickTimes(4 * this.#timing.electionTicks, performance.now());
    this.#ticker = new Ticker(this.#timing.tickMs, () => this.#tick());
  }

  /** Callbacks for the transport. */
  get transportEvents(): Required<TransportEvents> {
    return {
      onMessage: (message) => this.#receive(message),
      onPeerDisconnected: (id) => this.#peerDisconnected(id),
      onPeerSilent: (id) => this.#peerDisconnected(id),
      onPeerUnreachable: (id) => {
        this.#node.reportUnreachable(id);
        this.#node.reportSnapshot(id, false);
      },
    };
  }

  start(transport: Transport): void {
    this.#transport = transport;
    this.#ticker.start();
    // A node alone leads at once.
    if (this.membership.peers.length === 1) this.#node.campaign();
    this.#pump();
  }

  get id(): NodeId {
    return this.#id;
  }

  get transport(): Transport {
    return this.#transport;
  }

  get failure(): Error | undefined {
    return this.#failure;
  }

  /** Bytes of the log file on disk. */
  get logBytes(): number {
    return this.#storage.fileBytes;
  }

  status(): Status {
    return this.#node.status();
  }

  /** Name of the leader, which can be this node. */
  leaderName(): string | undefined {
    return this.membership.nameOf(this.#node.status().leader);
  }

  /**
   * Until this time on the monotonic clock (`performance.now()` of this thread), the quorum elects no other
   * leader. `undefined` when this node does not lead, infinite without peers. Strict only in read mode `lease`; otherwise followers
   * can elect another leader when this node's connection closes.
   */
  leaseUntilMs(bounds: LeaseBounds = LEASE_BOUNDS): number | undefined {
    if (this.#leadsAlone()) return Number.POSITIVE_INFINITY;
    const { leaseTick } = this.#node.status();
    const sentAtMs = leaseTick === undefined ? undefined : this.#tickTimes.at(leaseTick);
    if (sentAtMs === undefined) return undefined;
    const { electionTicks, tickMs } = this.#timing;
    return leaseUntil({ sentAtMs, electionTicks, tickMs, ...bounds });
  }

  /** Appends an entry and returns at once. `machine.apply` gets the entry if it is committed. */
  offer(data: Uint8Array): ProposeResult {
    const result = this.#stopping
      ? ({ ok: false, reason: 'transferring', leader: this.#node.status().leader } as const)
      : this.#node.propose(data);
    this.#pump();
    return result;
  }

  /** Resolves when the entry is applied here. Throws `ProposalError`. */
  async propose(data: Uint8Array, timeoutMs = PROPOSAL_TIMEOUT_MS): Promise<Committed> {
    if (this.#failure !== undefined) throw new ProposalError('stopped', undefined);
    if (this.#stopping) throw new ProposalError('stopped', this.leaderName());
    const { promise, resolve } = Promise.withResolvers<Committed | ProposalFailure>();
    this.#proposals.add(data, (result) => {
      if (result.ok) this.#pending.add({ index: result.index, term: result.term, settle: resolve });
      else resolve(result.reason);
    });
    const timer = setTimeout(() => {
      this.#pending.drop(resolve);
      resolve('timeout');
    }, timeoutMs);
    this.#pump();
    const outcome = await promise;
    clearTimeout(timer);
    if (typeof outcome === 'string') throw new ProposalError(outcome, this.leaderName());
    return outcome;
  }

  /**
   * Resolves to true when the state machine has everything that was committed before the call, and to false
   * when no quorum confirmed it.
   */
  async readBarrier(timeoutMs = PROPOSAL_TIMEOUT_MS): Promise<boolean> {
    this.#readSequence += 1;
    const context = `${this.#options.node}/${this.#readSequence}`;
    if (this.#failure !== undefined || !this.#node.readIndex(context)) return false;
    const { promise, resolve } = Promise.withResolvers<boolean>();
    this.#reads.set(context, { index: undefined, done: resolve });
    const timer = setTimeout(() => resolve(false), timeoutMs);
    this.#pump();
    const ok = await promise;
    clearTimeout(timer);
    this.#reads.delete(context);
    return ok;
  }

  /** Starts a campaign now. */
  campaign(): boolean {
    const stands = this.#node.campaign();
    this.#pump();
    return stands;
  }

  /** Transfers leadership to a peer. `onRole` shows whether it succeeded. Leader only. */
  transferLeadership(name: string): boolean {
    const started = this.#node.transferLeadership(this.membership.idOf(name));
    this.#pump();
    return started;
  }

  /**
   * Transfers leadership to the follower with the most complete log. Returns false if no follower took it.
   */
  async transferToFollower(): Promise<boolean> {
    const { progress, role } = this.#node.status();
    if (role !== 'leader') return true;
    const targets = [...progress]
      .filter(([id, peer]) => id !== this.#id && peer.recentlyActive)
      .toSorted(([, left], [, right]) => right.match - left.match)
      .slice(0, TRANSFER_TRIES_MAX);
    for (const [target] of targets) {
      this.#node.transferLeadership(target);
      this.#pump();
      if (await this.#followsAnother(TRANSFER_TIMEOUT_MS)) return true;
    }
    return this.#node.status().role !== 'leader';
  }

  async #followsAnother(timeoutMs: number): Promise<boolean> {
    return this.until(({ leader }) => leader !== NONE && leader !== this.#id, timeoutMs);
  }

  /**
   * Resolves to true as soon as `holds` returns true, which is checked after each round of work. Resolves to
   * false at the timeout or when the node stops.
   */
  async until(holds: (status: Status) => boolean, timeoutMs: number): Promise<boolean> {
    if (holds(this.#node.status())) return true;
    const { promise, resolve } = Promise.withResolvers<boolean>();
    const watch = (ended: boolean): void => {
      if (ended || holds(this.#node.status())) resolve(!ended);
    };
    const timer = setTimeout(() => resolve(false), timeoutMs);
    this.#watches.add(watch);
    if (this.#stopping) resolve(false);
    const held = await promise;
    this.#watches.delete(watch);
    clearTimeout(timer);
    return held;
  }

  /** @deprecated Use {@link transferToFollower}. */
  handOver(): Promise<boolean> {
    return this.transferToFollower();
  }

  /** Transfers leadership, finishes all writes and closes. Never rejects. `handOver` is a deprecated name of `transferFirst`. */
  async stop({
    handOver = true,
    transferFirst = handOver,
  }: { handOver?: boolean | undefined; transferFirst?: boolean | undefined } = {}): Promise<void> {
    if (transferFirst && this.#failure === undefined && this.membership.peers.length > 1)
      await this.transferToFollower();
    this.#halt();
    await this.#pumping;
    await this.#transport[Symbol.asyncDispose]();
  }

  #halt(): void {
    this.#stopping = true;
    this.#campaignSchedule.end();
    clearTimeout(this.#campaignTimer);
    this.#ticker.stop();
    this.#proposals.drop('stopped');
    this.#pending.stopped();
    for (const read of this.#reads.values()) read.done(false);
    for (const watch of this.#watches) watch(true);
  }

  #tick(): void {
    this.#tickTimes.push(performance.now());
    this.#node.tick();
    this.#pump();
    if (this.#leadsAlone()) this.#ticker.stop();
  }

  /** Such a node never loses its leadership and sends no heartbeats, so it needs no ticks. */
  #leadsAlone(): boolean {
    return this.membership.peers.length === 1 && !this.#stopping && this.#node.status().role === 'leader';
  }

  #receive(message: Message): void {
    if (this.#stopping) return;
    if ((message.type === 'preVote' || message.type === 'vote') && !this.#shouldAnswer(message)) return;
    try {
      this.#node.step(message);
    } catch (cause) {
      this.#fail(cause);
    }
    this.#pump();
  }

  /** The leader's connection closed. Followers now campaign one after another. */
  #peerDisconnected(id: NodeId): void {
    const { hintStepMs } = this.#timing;
    if (this.#stopping || hintStepMs === 0 || this.#node.status().leader !== id) return;
    if (!this.#node.forgetLeader()) return;
    this.#lostLeader = id;
    this.#campaignSchedule.begin(this.membership.rankAfter(id, this.#id), performance.now());
    this.#armCampaignTimer();
    this.#pump();
  }

  #armCampaignTimer(): void {
    clearTimeout(this.#campaignTimer);
    const { dueMs } = this.#campaignSchedule;
    if (dueMs === undefined) return;
    this.#campaignTimer = setTimeout(() => this.#campaignIfDue(), Math.max(0, dueMs - performance.now()));
  }

  #campaignIfDue(): void {
    const { leader, role } = this.#node.status();
    const nowMs = performance.now();
    if (leader !== NONE) this.#campaignSchedule.end();
    else if (nowMs >= (this.#campaignSchedule.dueMs ?? Number.POSITIVE_INFINITY)) {
      if (this.#campaignSchedule.shouldCampaign(role === 'candidate', nowMs, this.#flushMs)) this.campaign();
    }
    this.#armCampaignTimer();
  }

  #shouldAnswer({ type, from, lastIndex, lastTerm, transfer }: VoteRequest): boolean {
    const own = this.#node.status();
    if (transfer || own.leader !== NONE) return true;
    const rank = this.membership.rankAfter(this.#lostLeader, from);
    const log = lastTerm - own.lastTerm || lastIndex - own.lastIndex;
    return this.#campaignSchedule.shouldAnswer({ kind: type, rank, log }, performance.now());
  }

  #pump(): void {
    if (this.#pumping !== undefined || this.#stopping || !this.#hasWork()) return;
    this.#pumping = this.#work()
      .catch((cause: unknown) => this.#fail(cause))
      .finally(() => {
        this.#pumping = undefined;
        this.#pump();
      });
  }

  /** Adds queued proposals to the log first. */
  #hasWork(): boolean {
    this.#proposals.flush((data) => this.#node.proposeAll(data));
    return this.#node.hasReady();
  }

  async #work(): Promise<void> {
    while (!this.#stopping && this.#hasWork()) {
      const ready = this.#node.ready();
      const writes =
        ready.hardState !== undefined || ready.entries.length > 0 || ready.snapshot !== undefined;
      for (const message of ready.messages) if (needsNoDisk(message)) this.#transport.send(message);
      if (writes) await this.#persist(ready);
      for (const message of ready.messages) if (!needsNoDisk(message)) this.#transport.send(message);
      this.#apply(ready);
      this.#node.advance(ready);
      this.#report(ready);
      for (const watch of this.#watches) watch(false);
      await this.#compactIfLong();
    }
  }

  async #persist(ready: Ready): Promise<void> {
    const beganMs = performance.now();
    await this.#storage.persist(ready);
    if (ready.mustSync) this.#flushMs = performance.now() - beganMs;
  }

  #apply(ready: Ready): void {
    const { machine } = this.#options;
    if (ready.snapshot !== undefined) {
      const { index, term, data } = ready.snapshot;
      machine.restore(data, { index, term });
      this.#pending.skipped(index);
      [this.#applied, this.#appliedTerm] = [index, term];
    }
    for (const entry of ready.committedEntries) {
      if (entry.data.byteLength > 0) machine.apply(entry);
      [this.#applied, this.#appliedTerm] = [entry.index, entry.term];
      this.#pending.applied(entry.index, entry.term);
    }
    for (const { context, index } of ready.readStates) {
      const read = this.#reads.get(context);
      if (read !== undefined) read.index = index;
    }
    for (const read of this.#reads.values()) {
      if (read.index !== undefined && read.index <= this.#applied) read.done(true);
    }
  }

  #report(ready: Ready): void {
    const { term, role } = this.#node.status();
    if (ready.softState !== undefined) {
      const leader = this.membership.nameOf(ready.softState.leader);
      this.#options.onRole?.({ role: ready.softState.role, term, leader });
    }
    if (role === 'leader' && this.#appliedTerm === term && this.#ledTerm !== term) {
      this.#ledTerm = term;
      this.#options.onLeading?.(term);
    }
  }

  async #compactIfLong(): Promise<void> {
    const limit = this.#options.compactAtBytes ?? COMPACT_AT_BYTES;
    if (this.#storage.fileBytes <= limit || this.#applied <= this.#storage.snapshot().index) return;
    const data = this.#options.machine.snapshot();
    await this.#storage.compact({ index: this.#applied, term: this.#appliedTerm, data });
  }

  #fail(cause: unknown): void {
    if (this.#failure !== undefined) return;
    this.#failure = cause instanceof Error ? cause : new Error('raft stopped', { cause });
    this.#halt();
    this.#options.onFailure(this.#failure);
  }
}

/**
 * A leader writes its log at the same time as its followers (thesis §10.2.1). Its own copy counts when it is
 * on disk, like theirs. Its term was on disk before it was elected.
 */
function needsNoDisk({ type }: Message): boolean {
  return type === 'append' || type === 'heartbeat';
}
