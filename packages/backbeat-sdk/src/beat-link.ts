import { type Msg, type NatsConnection, type Subscription } from '@nats-io/nats-core';
import { backbeat, HEADERS } from '@whoosh/contracts';
import { LogThrottle } from '@whoosh/stdx';
import { decodeFull, Hlc, nodeSuffix } from 'hlc-ts';
import { type BeatBudget } from './beat-budget.ts';
import { ClaimSender } from './claim-sender.ts';
import { currentFrame } from './current-frame.ts';
import {
  type Bar,
  barOf,
  type Beat,
  beatAt,
  BeatClock,
  type BeatClockEvent,
  type BeatClockMode,
  type DropReason,
  type ReceivedFrame,
} from '@whoosh/beat-rules';
import { flushed } from './flushed.ts';
import { type FrameProblem, readFrame } from './frame-reader.ts';
import { type MonotonicClock, systemMonotonicClock } from './monotonic-clock.ts';
import { type SignaturePolicy } from '@whoosh/beat-signatures';

const LOG_INTERVAL_MS = 1_000;

/** The methods of a log that the link uses, for example of pino. */
export interface LinkLog {
  info(fields: object, message: string): void;
  warn(fields: object, message: string): void;
}

export interface LinkOptions {
  readonly clusterId: string;
  readonly connection: NatsConnection;
  readonly log?: LinkLog | undefined;
  readonly clock?: MonotonicClock | undefined;
  /** Bar length for a pulse whose frames do not contain it. */
  readonly barLength?: number | undefined;
  readonly signatures?: SignaturePolicy | undefined;
  /** The node part of timestamps. Default: a hash of the cluster name. */
  readonly node?: number | undefined;
}

export interface LinkCounters {
  beats: number;
  degradedBeats: number;
  lateFrames: number;
  skippedBeats: number;
  jumps: number;
  reconnects: number;
  /**
   * How often the link switched to another sequence of frames: after a long silence, or to a new epoch of the
   * cluster.
   */
  adopted: number;
  /** Exceptions in the callbacks of listeners. */
  failedListeners: number;
  dropped: Record<DropReason, number>;
  refused: Record<FrameProblem, number>;
}

/** The callbacks of a listener. */
export interface LinkListener {
  beat(beat: Beat): void;
  /**
   * Called for each accepted live frame with its arrival time. A frame that was held back until a second one
   * proved its sequence comes later.
   */
  frame?(frame: ReceivedFrame, arrivalMs: number): void;
  late?(frame: ReceivedFrame, lateMs: number): void;
}

/**
 * Receives the frames of one cluster over one NATS connection and turns them into beats. All agents and
 * listeners of the process share it. It owns the subscription, the timer and the unsent claims, but not the
 * connection.
 */
export class BeatLink {
  readonly clusterId: string;
  readonly connection: NatsConnection;
  readonly clock: MonotonicClock;
  readonly claims: ClaimSender;
  readonly hlc: Hlc;
  readonly counters: LinkCounters = {
    beats: 0,
    degradedBeats: 0,
    lateFrames: 0,
    skippedBeats: 0,
    jumps: 0,
    reconnects: 0,
    adopted: 0,
    failedListeners: 0,
    dropped: { old_epoch: 0, old_term: 0, seen: 0, implausible: 0 },
    refused: { malformed: 0, foreign_cluster: 0, unsigned: 0, bad_signature: 0 },
  };
  readonly #options: LinkOptions;
  readonly #beatClock = new BeatClock<ReceivedFrame>();
  readonly #listeners = new Set<LinkListener>();
  readonly #budgets = new Set<BeatBudget>();
  readonly #logThrottle = new LogThrottle(LOG_INTERVAL_MS);
  #subscription: Subscription | undefined;
  #cancelTimer: (() => void) | undefined;
  #bar: Bar | undefined;
  #current: Beat | undefined;
  #lastFrame: { atMs: number; offsetMs: number } | undefined;
  #isClosed = false;
  #isConnected = true;
  #isReceiving = false;
  #framesOnlyElsewhere = 0;

  private constructor(options: LinkOptions) {
    this.#options = options;
    this.clusterId = backbeat.ClusterId.parse(options.clusterId);
    this.connection = options.connection;
    this.clock = options.clock ?? systemMonotonicClock;
    this.hlc = new Hlc({ physicalMs: () => Date.now(), node: options.node ?? nodeSuffix(options.clusterId) });
    this.claims = new ClaimSender({ connection: options.connection, clock: this.clock });
  }

  /** Resolves when the subscription exists and the stored frame, if any, is applied. */
  static async open(options: LinkOptions): Promise<BeatLink> {
    const link = new BeatLink(options);
    const subject = backbeat.beats.subject.at({ cluster: link.clusterId });
    link.#subscription = options.connection.subscribe(subject, {
      callback: (error, message) => {
        if (error === null) link.#receiveOwn(message);
        else link.#warn('subscription', 'subscription to beats failed', { err: error });
      },
    });
    void link.#watchConnection();
    await flushed(options.connection);
    const stored = await currentFrame(options.connection, link.clusterId);
    if (stored !== undefined) link.#replay(stored);
    return link;
  }

  get mode(): BeatClockMode {
    return this.#beatClock.mode;
  }

  /** Whether NATS is connected. Without it, the link makes beats itself. */
  get isConnected(): boolean {
    return this.#isConnected && !this.connection.isClosed();
  }

  /** Whether the link's own connection has received a frame since it last connected. */
  get isReceiving(): boolean {
    return this.#isReceiving;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** The present beat of this listener. */
  get current(): Beat | undefined {
    return this.#current;
  }

  /** Clock rate against the pulse in ppm, and delay of the last frame. */
  get drift(): { ppm: number; offsetMs: number } {
    return { ppm: this.#beatClock.grid.ratePpm, offsetMs: this.#lastFrame?.offsetMs ?? 0 };
  }

  get lastFrameAgeMs(): number | undefined {
    return this.#lastFrame === undefined ? undefined : this.clock.nowMs() - this.#lastFrame.atMs;
  }

  /** When the beat falls on `clock`. Undefined before the first live frame. */
  timeOf(index: number): number | undefined {
    return this.#beatClock.grid.isEmpty ? undefined : this.#beatClock.grid.timeOf(index);
  }

  /** Length of a beat on `clock`. Undefined before the first live frame. */
  get beatMs(): number | undefined {
    return this.#beatClock.grid.isEmpty ? undefined : this.#beatClock.grid.beatMs;
  }

  /** The present beat by the estimated grid, whether its frame arrived or not. */
  get gridIndex(): number | undefined {
    return this.#beatClock.grid.isEmpty ? undefined : this.#beatClock.grid.indexAt(this.clock.nowMs());
  }

  /** Takes a frame from another connection. The first copy of a frame counts. */
  receiveCopy(message: Pick<Msg, 'data' | 'headers'>): void {
    this.#framesOnlyElsewhere += 1;
    this.#receive(message);
  }

  /** Frames that only other connections received since the link's own connection received one, or reconnected. */
  get framesOnlyElsewhere(): number {
    return this.#framesOnlyElsewhere;
  }

  /** @deprecated Use {@link receiveCopy}. */
  hearAlso(message: Pick<Msg, 'data' | 'headers'>): void {
    this.receiveCopy(message);
  }

  /** @deprecated Use {@link framesOnlyElsewhere}. */
  get unheardFrames(): number {
    return this.#framesOnlyElsewhere;
  }

  add(listener: LinkListener): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  addBudget(budget: BeatBudget): () => void {
    this.#budgets.add(budget);
    return () => this.#budgets.delete(budget);
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#cancelTimer?.();
    this.#subscription?.unsubscribe();
    this.claims.close();
    for (const budget of this.#budgets) budget.abort(new Error('the link was closed'));
    this.#listeners.clear();
  }

  async #watchConnection(): Promise<void> {
    for await (const status of this.connection.status()) {
      if (this.#isClosed) return;
      if (status.type === 'disconnect') {
        this.#isConnected = false;
        this.#isReceiving = false;
      } else if (status.type === 'reconnect') {
        this.#isConnected = true;
        this.#framesOnlyElsewhere = 0;
        this.counters.reconnects += 1;
      }
    }
  }

  #read(message: Pick<Msg, 'data' | 'headers'>): ReceivedFrame | undefined {
    const reading = readFrame(message.data, message.headers, {
      clusterId: this.clusterId,
      barLength: this.#options.barLength,
      signatures: this.#options.signatures,
    });
    if (!reading.ok) {
      this.counters.refused[reading.problem] += 1;
      this.#warn(reading.problem, 'frame rejected');
      return undefined;
    }
    const remote = decodeFull(message.headers?.get(HEADERS.hlc) ?? '');
    if (remote !== undefined) this.hlc.updateChecked(remote);
    return reading.frame;
  }

  #replay(message: Pick<Msg, 'data' | 'headers'>): void {
    const frame = this.#read(message);
    if (frame === undefined) return;
    for (const event of this.#beatClock.replay(frame)) this.#take(event, true);
  }

  #receiveOwn(message: Msg): void {
    this.#isReceiving = true;
    this.#framesOnlyElsewhere = 0;
    this.#receive(message);
  }

  #receive(message: Pick<Msg, 'data' | 'headers'>): void {
    if (this.#isClosed) return;
    const nowMs = this.clock.nowMs();
    const frame = this.#read(message);
    if (frame === undefined) return;
    const offsetMs = this.#beatClock.grid.isEmpty ? 0 : nowMs - this.#beatClock.grid.timeOf(frame.index);
    const events = this.#beatClock.receive(frame, nowMs);
    for (const event of events) {
      if (event.kind === 'adopted') for (const held of event.held) this.#count(held.frame, held.atMs);
    }
    if (!events.some(({ kind }) => kind === 'dropped' || kind === 'late')) {
      this.#lastFrame = { atMs: nowMs, offsetMs };
      this.#count(frame, nowMs);
    }
    for (const event of events) this.#take(event, false);
    this.#tick();
  }

  #count(frame: ReceivedFrame, arrivalMs: number): void {
    this.#bar = barOf(frame, this.#bar);
    this.#notify((listener) => listener.frame?.(frame, arrivalMs));
  }

  /** An exception in one listener must not stop the beat for the others. */
  #notify(tell: (listener: LinkListener) => void): void {
    for (const listener of this.#listeners) {
      try {
        tell(listener);
      } catch (cause) {
        this.counters.failedListeners += 1;
        this.#warn('failed_listener', 'exception in a beat listener', { err: cause });
      }
    }
  }

  #warn(kind: string, message: string, fields: object = {}): void {
    const suppressed = this.#logThrottle.pass(kind, this.clock.nowMs());
    if (suppressed === undefined) return;
    this.#options.log?.warn({ cluster: this.clusterId, kind, ...fields, suppressed }, message);
  }

  #tick(): void {
    for (const event of this.#beatClock.tick(this.clock.nowMs())) this.#take(event, false);
    this.#cancelTimer?.();
    const wakeAtMs = this.#beatClock.wakeAtMs();
    if (!this.#isClosed && wakeAtMs !== undefined) {
      this.#cancelTimer = this.clock.at(wakeAtMs, () => this.#tick());
    }
  }

  #take(event: BeatClockEvent<ReceivedFrame>, replayed: boolean): void {
    switch (event.kind) {
      case 'beat':
        if (event.frame !== undefined && this.#bar?.frame !== event.frame) {
          this.#bar = barOf(event.frame, this.#bar);
        }
        this.#emit(event.index, event.degraded, replayed);
        break;
      case 'late':
        this.counters.lateFrames += 1;
        this.#notify((listener) => listener.late?.(event.frame, event.lateMs));
        break;
      case 'dropped':
        this.counters.dropped[event.reason] += 1;
        // Copies are normal: the pulse may publish a beat twice.
        if (event.reason !== 'seen') this.#warn(event.reason, 'frame ignored', pointOf(event.frame));
        break;
      case 'adopted':
        this.counters.adopted += 1;
        this.#options.log?.warn(
          { cluster: this.clusterId, ...pointOf(event.frame) },
          'following another sequence of frames',
        );
        break;
      case 'skipped':
        this.counters.skippedBeats += event.count;
        break;
      case 'jumped':
        this.counters.jumps += 1;
        this.#options.log?.warn(
          { cluster: this.clusterId, byMs: event.byMs },
          'jumped to the grid of the pulse',
        );
        break;
      case 'mode':
        this.#options.log?.info({ cluster: this.clusterId, mode: event.mode }, 'beat mode changed');
        break;
    }
  }

  #emit(index: number, degraded: boolean, replayed: boolean): void {
    if (this.#bar === undefined) return;
    const beat = beatAt(this.#bar, index, { degraded, replayed });
    this.#current = beat;
    this.counters.beats += 1;
    if (degraded) this.counters.degradedBeats += 1;
    for (const budget of this.#budgets) budget.beat(beat);
    this.#notify((listener) => listener.beat(beat));
  }
}

function pointOf({ epoch, term, index }: ReceivedFrame): object {
  return { epoch, term, beat_index: index };
}
