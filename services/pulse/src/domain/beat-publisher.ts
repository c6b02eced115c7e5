/**
 * Decides what a node does for the next beat. It reads no clock and sends nothing. The driver passes the
 * present facts and executes the returned effects.
 *
 * Invariants
 *   P1  A beat is published only if its reservation is applied, this process made it in the term that it
 *       leads now, and the lease is valid.
 *   P2  Indices rise. No index is reserved twice.
 *   P3  There are no bursts. A beat that could not be sent within half a beat is skipped and counted.
 */
import { type Entry } from './entry.ts';
import {
  type Anchor,
  beatMs,
  firstBeatAfter,
  gridTimeOf,
  nextFreeIndex,
  type BeatSchedule,
  segmentAt,
} from './beat-schedule.ts';

/** After this part of a beat, a late beat is skipped. */
const LATE_BEATS_MAX = 0.5;
/** The reservation is proposed at most this part of a beat in advance. */
const LEAD_BEATS_MAX = 0.5;
/** When to try again without a lease, without a NATS connection, or after a rejected proposal. */
const RETRY_MS = 5;
/**
 * The grid's time may differ from the wall clock by this much. A larger difference means that the monotonic
 * clock stopped while the computer slept, or that somebody set the wall clock.
 */
export const CLOCK_DIFFERENCE_MS_MAX = 1_000;
/** If the next beat is further away, the wall clock went back while no node was running. */
const AHEAD_BEATS_MAX = 2;
const AHEAD_SLACK_MS = 1_000;

export type Stage = 'planned' | 'proposed' | 'reserved';

export interface Leadership {
  readonly term: number;
  /** Monotonic time of this node minus grid time. */
  readonly offsetMs: number;
  /** A proposed correction of the grid's time. It takes effect when its entry is applied. */
  readonly correction?: ClockCorrection | undefined;
}

/** The beat `anchor.index` keeps its moment, but gets the time of the wall clock. */
interface ClockCorrection {
  readonly anchor: Anchor;
  readonly offsetMs: number;
  readonly retryAtMs: number;
}

export interface BeatPublisher {
  readonly node: string;
  readonly boot: string;
  readonly leads: Leadership | undefined;
  readonly target: { readonly index: number; readonly stage: Stage; readonly retryAtMs: number } | undefined;
  /** The index of the next frame if no beat was missed. */
  readonly expected: number;
}

export interface PublisherFacts {
  /** Monotonic time. */
  readonly nowMs: number;
  /** The wall clock at the same moment, Unix milliseconds. */
  readonly wallMs: number;
  readonly schedule: BeatSchedule | undefined;
  /** The term that this node leads now, as far as it knows. */
  readonly ledTerm: number | undefined;
  readonly leaseUntilMs: number | undefined;
  /** At least one NATS connection is open. */
  readonly isBrokerConnected: boolean;
  readonly leadMs: number;
  /** The process ends: send the reserved beat, but reserve no more. */
  readonly isClosing: boolean;
}

export type Obstacle = 'commit' | 'lease' | 'broker' | 'late';

export type Effect =
  | { readonly type: 'propose'; readonly entry: Entry }
  /** Serialise the frame of this beat. It does not change any more. */
  | { readonly type: 'prepare'; readonly index: number; readonly missed: number; readonly atMs: number }
  | { readonly type: 'publish'; readonly index: number; readonly missed: number; readonly atMs: number }
  | { readonly type: 'missed'; readonly index: number; readonly obstacle: Obstacle }
  /** Call again at this time. Replaces the previous wake-up. `exact`: wait without sleeping. */
  | { readonly type: 'wake'; readonly atMs: number; readonly exact: boolean };

export interface PublisherStep {
  readonly publisher: BeatPublisher;
  readonly effects: readonly Effect[];
}

export function newPublisher(node: string, boot: string): BeatPublisher {
  return { node, boot, leads: undefined, target: undefined, expected: 0 };
}

/**
 * Returns the index after the last sent beat, for a new leader. `hasListened(since)` tells whether this node
 * was connected without a break since that beat was due. If it was connected since the beat after the last
 * received one, nothing more was sent. Otherwise the newest reservation names the beats that were skipped
 * before it. The reserved beat itself counts as sent, unless this node was connected when it was due, or its
 * owner had no NATS connection. So a node without a connection miscounts by at most one.
 */
export function expectedBy(
  schedule: BeatSchedule,
  received: number | undefined,
  hasListened: (since: number) => boolean,
): number {
  const { reserved } = schedule;
  const next = received === undefined ? 0 : received + 1;
  if (reserved === null || next > reserved.index) return Math.max(next, nextFreeIndex(schedule));
  if (hasListened(next)) return next;
  if (!hasListened(reserved.index) && reserved.wired) return reserved.index + 1;
  return Math.max(next, reserved.expected);
}

/** What a follower received: the last beat, and the start of its present connection. */
export interface ReceivedBeats {
  readonly last: { readonly epoch: number; readonly index: number } | undefined;
  readonly listeningSinceMs: number;
}

/** `expectedBy` for a node with this difference between monotonic time and grid time. */
export function expectedAt(
  schedule: BeatSchedule | undefined,
  received: ReceivedBeats,
  offsetMs: number,
): number {
  if (schedule === undefined) return 0;
  const { last, listeningSinceMs } = received;
  const hasListened = (since: number): boolean => gridTimeOf(schedule, since) + offsetMs >= listeningSinceMs;
  return expectedBy(schedule, last?.epoch === schedule.epoch ? last.index : undefined, hasListened);
}

/** Two estimates of monotonic time minus grid time. */
export interface Offsets {
  /** From the received beats; undefined before the first. */
  readonly receivedMs: number | undefined;
  readonly wallMs: number;
}

/**
 * Chooses the estimate for a new leader. The received beats are better, with one exception: a beat is
 * reserved at most half a beat in advance. If the newest reservation seems more than a beat away, the
 * estimate comes from a delayed frame, for example after a pause of this process. Then the leader would
 * repeat beats, so the wall clock is better.
 */
export function leadingOffsetMs(
  schedule: BeatSchedule | undefined,
  nowMs: number,
  { receivedMs, wallMs }: Offsets,
): number {
  if (receivedMs === undefined) return wallMs;
  const reserved = schedule?.reserved ?? null;
  if (schedule === undefined || reserved === null) return receivedMs;
  const aheadMs = gridTimeOf(schedule, reserved.index) + receivedMs - nowMs;
  return aheadMs < beatMs(segmentAt(schedule, reserved.index).tempoBpm) ? receivedMs : wallMs;
}

/** This node leads from now on. `expected` is the index after the last sent beat. */
export function startLeading(publisher: BeatPublisher, leads: Leadership, expected: number): BeatPublisher {
  return { ...publisher, leads, target: undefined, expected };
}

/** A received beat was sent, no matter what this node knew before. */
export function recordReceivedBeat(publisher: BeatPublisher, index: number): BeatPublisher {
  return publisher.expected > index ? publisher : { ...publisher, expected: index + 1 };
}

/** The connection to NATS broke. Treat all beats from `index` on as not delivered. */
export function unsentFrom(publisher: BeatPublisher, index: number): BeatPublisher {
  return publisher.expected <= index ? publisher : { ...publisher, expected: index };
}

export function stopLeading(publisher: BeatPublisher): BeatPublisher {
  return { ...publisher, leads: undefined, target: undefined };
}

/** A proposal was rejected. Try again a little later. */
export function proposalRefused(publisher: BeatPublisher, nowMs: number): BeatPublisher {
  const { target } = publisher;
  if (target?.stage !== 'proposed') return publisher;
  return { ...publisher, target: { ...target, stage: 'planned', retryAtMs: nowMs + RETRY_MS } };
}

export function stepPublisher(publisher: BeatPublisher, facts: PublisherFacts): PublisherStep {
  const { leads } = publisher;
  const { schedule } = facts;
  if (leads === undefined || schedule === undefined || facts.ledTerm !== leads.term) {
    return { publisher: { ...publisher, target: undefined }, effects: [] };
  }
  return new PublisherRun(publisher, leads, schedule, facts).run();
}

/** Builds one result. */
class PublisherRun {
  #publisher: BeatPublisher;
  #leads: Leadership;
  readonly #schedule: BeatSchedule;
  readonly #facts: PublisherFacts;
  readonly #effects: Effect[] = [];

  constructor(publisher: BeatPublisher, leads: Leadership, schedule: BeatSchedule, facts: PublisherFacts) {
    this.#publisher = publisher;
    this.#leads = leads;
    this.#schedule = schedule;
    this.#facts = facts;
  }

  run(): PublisherStep {
    this.#applyCorrection();
    this.#giveUpLapsed();
    const target = this.#publisher.target ?? { index: this.#aim(), stage: 'planned', retryAtMs: 0 };
    this.#publisher = { ...this.#publisher, target };
    if (this.#playStage()) {
      // The beat was sent. The next one is at least half a beat away.
      this.#publisher = { ...this.#publisher, target: undefined };
      return this.run();
    }
    return { publisher: this.#publisher, effects: this.#effects };
  }

  #timeOf(index: number): number {
    return gridTimeOf(this.#schedule, index) + this.#leads.offsetMs;
  }

  #beatMs(index: number): number {
    return beatMs(segmentAt(this.#schedule, index).tempoBpm);
  }

  #lapseOf(index: number): number {
    return this.#timeOf(index) + this.#beatMs(index) * LATE_BEATS_MAX;
  }

  /** The first free beat that can still be sent in time. */
  #aim(): number {
    const free = nextFreeIndex(this.#schedule);
    if (this.#lapseOf(free) > this.#facts.nowMs) return free;
    const lateMs = this.#beatMs(free) * LATE_BEATS_MAX;
    const gridTime = this.#facts.nowMs - this.#leads.offsetMs - lateMs;
    const index = firstBeatAfter(this.#schedule, free, gridTime);
    // Because of rounding, a beat at the very end of its time can count as the next one.
    return this.#lapseOf(index) > this.#facts.nowMs ? index : index + 1;
  }

  /** Drops a target that is too late or that another node has reserved. */
  #giveUpLapsed(): void {
    const { target } = this.#publisher;
    if (target === undefined) return;
    const used = target.index < nextFreeIndex(this.#schedule);
    const isLapsed = this.#facts.nowMs >= this.#lapseOf(target.index);
    if (!isLapsed && (!used || this.#isOwn(target.index))) return;
    if (isLapsed)
      this.#effects.push({ type: 'missed', index: target.index, obstacle: this.#obstacle(target) });
    this.#publisher = { ...this.#publisher, target: undefined };
  }

  #obstacle({ stage, retryAtMs }: { stage: Stage; retryAtMs: number }): Obstacle {
    if (stage !== 'reserved') return 'commit';
    if (retryAtMs === 0) return 'late';
    return this.#facts.isBrokerConnected ? 'lease' : 'broker';
  }

  #isOwn(index: number): boolean {
    const { reserved } = this.#schedule;
    return (
      reserved !== null &&
      reserved.index === index &&
      reserved.term === this.#leads.term &&
      reserved.node === this.#publisher.node &&
      reserved.boot === this.#publisher.boot
    );
  }

  /** Returns true if the beat was sent. */
  #playStage(): boolean {
    const { target } = this.#publisher;
    if (target === undefined) return false;
    if (target.stage === 'reserved') return this.#send(target.index);
    if (this.#isOwn(target.index)) {
      this.#stage('reserved');
      const atMs = this.#timeOf(target.index);
      this.#effects.push({ type: 'prepare', index: target.index, missed: this.#missed(target.index), atMs });
      return this.#send(target.index);
    }
    if (target.stage === 'proposed') this.#wake(this.#lapseOf(target.index), false);
    else this.#plan(target.index, target.retryAtMs);
    return false;
  }

  #plan(index: number, retryAtMs: number): void {
    if (this.#facts.isClosing) return;
    const atMs = this.#timeOf(index);
    const beat = this.#beatMs(index);
    if (atMs - this.#facts.nowMs > beat * AHEAD_BEATS_MAX + AHEAD_SLACK_MS) {
      this.#moveGrid({ index, beat, retryAtMs });
      return;
    }
    this.#correctClock(index, atMs);
    const dueMs = Math.max(atMs - Math.min(this.#facts.leadMs, beat * LEAD_BEATS_MAX), retryAtMs);
    if (this.#facts.nowMs < dueMs) {
      this.#wake(dueMs, false);
      return;
    }
    const { node, boot } = this.#publisher;
    const expected = Math.min(this.#publisher.expected, index);
    const wired = this.#facts.isBrokerConnected;
    this.#stage('proposed');
    this.#effects.push({ type: 'propose', entry: { type: 'reserve', index, node, boot, expected, wired } });
    this.#wake(this.#lapseOf(index), false);
  }

  /** The entry changed the grid's time. Change this node's distance to it at the same moment. */
  #applyCorrection(): void {
    const { correction, term, offsetMs } = this.#leads;
    if (correction === undefined) return;
    const { index, at } = correction.anchor;
    // A tempo change that is applied together with it can move the beat a little, so the nearer time decides.
    const isApplied =
      Math.abs(gridTimeOf(this.#schedule, index) - at) < Math.abs(correction.offsetMs - offsetMs) / 2;
    if (isApplied) this.#lead({ term, offsetMs: correction.offsetMs });
    // It can no longer be applied, and later tempo changes must not pass for it.
    else if (index < nextFreeIndex(this.#schedule) && this.#facts.nowMs >= correction.retryAtMs)
      this.#lead({ term, offsetMs });
  }

  /**
   * Proposes the wall clock's time for the next beat if the grid's time is wrong. The beat itself does not
   * move.
   */
  #correctClock(index: number, atMs: number): void {
    const { nowMs, wallMs } = this.#facts;
    const { nextSegment } = this.#schedule;
    // The correction would cancel a tempo change that begins with this beat. Wait for the next beat.
    if (nextSegment !== null && nextSegment.anchor.index <= index) return;
    const offsetMs = nowMs - wallMs;
    const differenceMs = Math.abs(offsetMs - this.#leads.offsetMs);
    if (differenceMs <= CLOCK_DIFFERENCE_MS_MAX || nowMs < (this.#leads.correction?.retryAtMs ?? 0)) return;
    const anchor = { index, at: atMs - offsetMs };
    const { tempoBpm } = segmentAt(this.#schedule, index);
    const retryAtMs = nowMs + this.#beatMs(index);
    this.#lead({ ...this.#leads, correction: { anchor, offsetMs, retryAtMs } });
    this.#effects.push({
      type: 'propose',
      entry: { type: 'tempo', at_beat: index, tempo: tempoBpm, anchor },
    });
  }

  #lead(leads: Leadership): void {
    this.#leads = leads;
    this.#publisher = { ...this.#publisher, leads };
  }

  /** The wall clock went back. Continue now instead of waiting until the old time is reached again. */
  #moveGrid({ index, beat, retryAtMs }: { index: number; beat: number; retryAtMs: number }): void {
    const { nowMs } = this.#facts;
    if (nowMs < retryAtMs) {
      this.#wake(retryAtMs, false);
      return;
    }
    const anchor = { index, at: nowMs + beat - this.#leads.offsetMs };
    const { tempoBpm } = segmentAt(this.#schedule, index);
    this.#effects.push({
      type: 'propose',
      entry: { type: 'tempo', at_beat: index, tempo: tempoBpm, anchor },
    });
    this.#publisher = {
      ...this.#publisher,
      target: { index, stage: 'planned', retryAtMs: nowMs + beat / 2 },
    };
    this.#wake(nowMs + beat / 2, false);
  }

  #send(index: number): boolean {
    const { nowMs, leaseUntilMs, isBrokerConnected } = this.#facts;
    const atMs = this.#timeOf(index);
    if (nowMs < atMs) {
      this.#wake(atMs, true);
      return false;
    }
    if (leaseUntilMs === undefined || nowMs >= leaseUntilMs || !isBrokerConnected) {
      const retryAtMs = nowMs + RETRY_MS;
      this.#publisher = { ...this.#publisher, target: { index, stage: 'reserved', retryAtMs } };
      this.#wake(retryAtMs, false);
      return false;
    }
    this.#effects.push({ type: 'publish', index, missed: this.#missed(index), atMs });
    this.#publisher = { ...this.#publisher, expected: index + 1 };
    return true;
  }

  #missed(index: number): number {
    return Math.max(0, index - this.#publisher.expected);
  }

  #stage(stage: Stage): void {
    const { target } = this.#publisher;
    if (target !== undefined)
      this.#publisher = { ...this.#publisher, target: { ...target, stage, retryAtMs: 0 } };
  }

  #wake(atMs: number, exact: boolean): void {
    this.#effects.push({ type: 'wake', atMs, exact });
  }
}
