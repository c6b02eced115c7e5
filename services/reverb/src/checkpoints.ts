import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import { type JsMsg } from '@nats-io/jetstream';
import { type Bus, PublishRejected } from '@whoosh/bus';
import { PAYLOAD_BYTES_MAX, STREAMS } from '@whoosh/contracts';
import { type StreamPosition } from './claim-decoder.ts';
import { type BookCheckpoint } from './domain/checkpoint.ts';
import { CheckpointLog } from './domain/checkpoint-log.ts';
import { WindowAggregator } from './domain/window-aggregator.ts';

const STREAM = STREAMS.BACKBEAT_CLAIMS.name;
/** Sequence of the marker before the checkpoint. */
const MARKER_HEADER = 'Backbeat-Marker';
/**
 * The shortest time between two checkpoints. After a restart, reverb reads at most this much of the stream
 * again.
 */
export const CHECKPOINT_EVERY_MS = 10_000;

/** A larger checkpoint was not written by reverb. */
const UNPACKED_BYTES_MAX = 256 * 1024 * 1024;

const pack = promisify(gzip);
const unpack = promisify(gunzip);

/**
 * Stores the state after a marker in the claims stream, so that older messages can be purged and a restarted
 * reverb continues from there. Without a checkpoint, the stream is read from its beginning.
 */
export class Checkpoints {
  readonly #bus: Bus;
  readonly #clusterId: string;
  readonly #log: CheckpointLog;
  /** The checkpoint that this reader started with. Older ones are irrelevant. */
  #begun = 0;

  constructor(bus: Bus, clusterId: string, everyMs: number) {
    this.#bus = bus;
    this.#clusterId = clusterId;
    this.#log = new CheckpointLog(everyMs);
  }

  get #subject(): string {
    return `backbeat.${this.#clusterId}.checkpoint`;
  }

  /**
   * Returns the state to start with. Calls `onUnreadable` for an invalid checkpoint and ignores it; then the
   * stream is read from its beginning.
   */
  async load(onUnreadable: (cause: unknown) => void, ownAgent?: string): Promise<WindowAggregator> {
    const message = await this.#newest();
    if (message === null) return new WindowAggregator(ownAgent);
    this.#begun = message.seq;
    const marker = markerOf(message.header.get(MARKER_HEADER), message.seq) ?? 0;
    this.#log.recordCheckpoint({ sequence: message.seq, marker, storedAtMs: message.time.getTime() });
    try {
      const unpacked = await unpack(message.data, { maxOutputLength: UNPACKED_BYTES_MAX });
      return WindowAggregator.restore(JSON.parse(unpacked.toString()) as BookCheckpoint, ownAgent);
    } catch (cause) {
      onUnreadable(cause);
      return new WindowAggregator(ownAgent);
    }
  }

  /**
   * Records a checkpoint in the stream, from any replica. Returns false if reverb did not write it. Throws if
   * it follows a marker that this reader never received: the missing part was purged, so the reader must
   * restart from the checkpoint. Checkpoints before the one it started with are ignored, because a restart
   * would change nothing.
   */
  recordCheckpoint(
    message: JsMsg,
    { sequence, storedAtMs }: StreamPosition,
    markerSequence: number,
  ): boolean {
    const marker = markerOf(message.headers?.get(MARKER_HEADER), sequence);
    this.#log.recordCheckpoint({ sequence, marker: marker ?? 0, storedAtMs });
    if (marker === undefined) return false;
    if (marker > markerSequence && sequence > this.#begun)
      throw new Error(`the checkpoint after ${marker} is newer than the last read marker ${markerSequence}`);
    return true;
  }

  isDue(storedAtMs: number): boolean {
    return this.#log.isDue(storedAtMs);
  }

  /**
   * Writes a checkpoint and purges the messages before the previous one, so that a slow replica still finds
   * what it needs. All reports up to there must be stored. Returns `overtaken` if another replica has written
   * a checkpoint since, or one after a later marker. An older state must not follow a newer one, because a
   * restart would begin with it.
   */
  async write(checkpoint: BookCheckpoint): Promise<'written' | 'too_large' | 'overtaken'> {
    let sequence: number | undefined;
    this.#log.beginWriting();
    try {
      const packed = await pack(JSON.stringify(checkpoint));
      if (packed.byteLength > PAYLOAD_BYTES_MAX / 2) return 'too_large';
      if (!this.#log.isNewer(checkpoint.sequence)) return 'overtaken';
      sequence = await this.#store(packed, checkpoint.sequence);
    } finally {
      this.#log.endWriting(sequence);
    }
    if (sequence === undefined) return 'overtaken';
    if (this.#log.purgeBefore > 0) {
      await this.#bus.jsm.streams.purge(STREAM, {
        filter: `backbeat.${this.#clusterId}.>`,
        seq: this.#log.purgeBefore,
      });
    }
    return 'written';
  }

  /** Returns undefined if another replica has written a newer checkpoint since the last known one. */
  async #store(packed: Uint8Array, marker: number): Promise<number | undefined> {
    try {
      const { seq } = await this.#bus.publishToStream(this.#subject, packed, {
        headers: { [MARKER_HEADER]: String(marker) },
        expectLastSubjectSequence: this.#log.last,
      });
      return seq;
    } catch (cause) {
      if (!(cause instanceof PublishRejected && cause.reason === 'lost')) throw cause;
      // The stream's limits can have removed the last one.
      if ((await this.#newest()) === null) this.#log.forget();
      return undefined;
    }
  }

  #newest() {
    return this.#bus.jsm.streams.getMessage(STREAM, { last_by_subj: this.#subject });
  }
}

/** The marker before the checkpoint; undefined if the header is impossible. */
function markerOf(header: string | undefined, sequence: number): number | undefined {
  const marker = header === undefined || header === '' ? Number.NaN : Number(header);
  return marker >= 0 && marker < sequence ? marker : undefined;
}
