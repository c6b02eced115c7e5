import { isTimestamp, NODE_MAX, type Timestamp, WALL_MS_MAX } from './timestamp.ts';

/**
 * Readings per millisecond. Further readings use the next millisecond. 256 instead of 65,536, so that each
 * reading fits the wire form exactly and all wire texts of one clock differ.
 */
export const LOGICAL_PER_MS = 256;

export interface HlcOptions {
  /** The physical clock in milliseconds since 1970. It can jump, stop and go back. */
  readonly physicalMs: () => number;
  /** The 16-bit node part, which orders equal readings, for example {@link nodeSuffix} of a name. */
  readonly node: number;
  /** How far a remote reading can be ahead of the physical clock for `updateChecked`. */
  readonly maxOffsetMs?: number;
  /** The bound that the previous run stored. All readings of this run are above it. */
  readonly initialUpperBoundMs?: number;
  /**
   * Called before a reading at or above the bound is returned. Must store the bound before it returns. If it
   * throws, there is no reading.
   */
  readonly persistUpperBound?: (upperBoundMs: number) => void;
  /**
   * How far each new bound is ahead of the reading. Must be below `maxOffsetMs`, otherwise other clocks
   * reject a restarted one.
   */
  readonly upperBoundStepMs?: number;
}

export interface HlcCounters {
  /** Remote readings that `updateChecked` rejected. */
  readonly refused: number;
  /** Physical readings that were more than a tenth of `maxOffsetMs` behind an earlier one. */
  readonly backwardJumps: number;
  /** Milliseconds used in advance, because one had more than 256 readings. */
  readonly borrowedMs: number;
  /** Physical readings that were no valid time: NaN, negative, or above 48 bits. */
  readonly badReadings: number;
}

export type CheckedUpdate =
  | { readonly ok: true; readonly timestamp: Timestamp }
  | { readonly ok: false; readonly aheadMs: number };

/**
 * A hybrid logical clock: Kulkarni, Demirbas, Madeppa, Avva, Leone, "Logical Physical Clocks and
 * Consistent Snapshots in Globally Distributed Databases" (2014), figure 5. If one event can have
 * caused another, its reading is smaller; the wall part stays within the clocks' offset of real time.
 */
export class Hlc {
  readonly node: number;
  readonly maxOffsetMs: number;
  readonly #physicalMs: () => number;
  readonly #persistUpperBound: ((upperBoundMs: number) => void) | undefined;
  readonly #upperBoundStepMs: number;
  #upperBoundMs: number;
  #wallMs: number;
  #logical = 0;
  #physicalMaxMs = 0;
  #refused = 0;
  #backwardJumps = 0;
  #borrowedMs = 0;
  #badReadings = 0;

  constructor(options: HlcOptions) {
    if (!Number.isInteger(options.node) || options.node < 0 || options.node > NODE_MAX) {
      throw new RangeError(`node must be a whole number of 16 bits: ${options.node}`);
    }
    this.node = options.node;
    this.maxOffsetMs = options.maxOffsetMs ?? 500;
    this.#physicalMs = options.physicalMs;
    this.#persistUpperBound = options.persistUpperBound;
    this.#upperBoundStepMs = Math.max(1, Math.floor(options.upperBoundStepMs ?? this.maxOffsetMs / 2));
    const initialUpperBoundMs = options.initialUpperBoundMs ?? 0;
    if (
      !Number.isInteger(initialUpperBoundMs) ||
      initialUpperBoundMs < 0 ||
      initialUpperBoundMs > WALL_MS_MAX
    ) {
      throw new RangeError(`initialUpperBoundMs must be whole milliseconds: ${initialUpperBoundMs}`);
    }
    this.#upperBoundMs = initialUpperBoundMs;
    this.#wallMs = initialUpperBoundMs;
  }

  get counters(): HlcCounters {
    return {
      refused: this.#refused,
      backwardJumps: this.#backwardJumps,
      borrowedMs: this.#borrowedMs,
      badReadings: this.#badReadings,
    };
  }

  /**
   * Returns a reading for a local event or a message to send. It is greater than all earlier readings of this
   * clock.
   */
  now(): Timestamp {
    const physicalMs = this.#readPhysical();
    return physicalMs > this.#wallMs
      ? this.#advance(physicalMs, 0)
      : this.#advance(this.#wallMs, this.#logical + 1);
  }

  /**
   * Returns a reading for a received message, greater than both clocks. Trusts the sender; see {@link
   * updateChecked}.
   */
  update(remote: Timestamp): Timestamp {
    if (!isTimestamp(remote)) throw new RangeError('remote is not a timestamp of 48, 16 and 16 bits');
    return this.#merge(remote, this.#readPhysical());
  }

  /**
   * Like {@link update}, but rejects a reading that is more than `maxOffsetMs` ahead of the physical clock.
   * So one wrong clock cannot move all others. A rejected reading changes nothing.
   */
  updateChecked(remote: Timestamp): CheckedUpdate {
    if (!isTimestamp(remote)) throw new RangeError('remote is not a timestamp of 48, 16 and 16 bits');
    const physicalMs = this.#readPhysical();
    const aheadMs = remote.wallMs - physicalMs;
    if (aheadMs > this.maxOffsetMs) {
      this.#refused += 1;
      return { ok: false, aheadMs };
    }
    return { ok: true, timestamp: this.#merge(remote, physicalMs) };
  }

  #merge(remote: Timestamp, physicalMs: number): Timestamp {
    const wallMs = Math.max(this.#wallMs, remote.wallMs, physicalMs);
    let logical = 0;
    if (wallMs === this.#wallMs && wallMs === remote.wallMs) {
      logical = Math.max(this.#logical, remote.logical) + 1;
    } else if (wallMs === this.#wallMs) {
      logical = this.#logical + 1;
    } else if (wallMs === remote.wallMs) {
      logical = remote.logical + 1;
    }
    return this.#advance(wallMs, logical);
  }

  #advance(wallMs: number, logical: number): Timestamp {
    const borrowedMs = Math.floor(logical / LOGICAL_PER_MS);
    const nextWallMs = wallMs + borrowedMs;
    const nextLogical = logical % LOGICAL_PER_MS;
    if (nextWallMs > WALL_MS_MAX) throw new RangeError('the clock is beyond its 48 bits of milliseconds');
    if (this.#persistUpperBound !== undefined && nextWallMs >= this.#upperBoundMs) {
      const upperBoundMs = Math.min(WALL_MS_MAX, nextWallMs + this.#upperBoundStepMs);
      this.#persistUpperBound(upperBoundMs);
      this.#upperBoundMs = upperBoundMs;
    }
    this.#wallMs = nextWallMs;
    this.#logical = nextLogical;
    this.#borrowedMs += borrowedMs;
    return { wallMs: nextWallMs, logical: nextLogical, node: this.node };
  }

  /** An invalid reading counts as "no time has passed", so the clock stays monotonic. */
  #readPhysical(): number {
    const readingMs = Math.floor(this.#physicalMs());
    if (!(readingMs >= 0 && readingMs <= WALL_MS_MAX)) {
      this.#badReadings += 1;
      return this.#physicalMaxMs;
    }
    if (readingMs < this.#physicalMaxMs - this.maxOffsetMs / 10) this.#backwardJumps += 1;
    this.#physicalMaxMs = Math.max(this.#physicalMaxMs, readingMs);
    return readingMs;
  }
}
