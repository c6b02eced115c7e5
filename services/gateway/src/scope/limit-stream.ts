import { pause } from '@whoosh/lifecycle';
import { type StoredFrame } from '../domain/event-ring.ts';
import { isSameAccess } from '../domain/limited-access.ts';
import { type Rights } from '../domain/rights.ts';
import { type FrameSource, type ReaderRights, type SubscribeOptions } from '../events/frame-source.ts';

/** How often a stream without events compares the rights of its reader. */
const RIGHTS_CHECK_MS = 5_000;
/** The pause before a service is asked again for the repository of a frame. */
const RETRY_MS = 1_000;
const QUEUED_FRAMES_MAX = 5_000;

export interface StreamLimit extends ReaderRights {
  /** Returns null for a frame that belongs to no repository. Throws when a service does not answer. */
  readonly findRepository: (frame: StoredFrame) => Promise<string | null>;
  /** For a stream that has only frames of these repositories. It ends when the reader loses or gains one of them. */
  readonly dependsOn?: readonly string[];
}

/** Passes on only the frames of the reader's repositories, in order. Sends `reset` when its rights change. */
export function limitStream(source: FrameSource, limit: StreamLimit): FrameSource {
  return {
    isOpen: source.isOpen,
    bounds: () => source.bounds(),
    async subscribe(_live, options) {
      const filter = new FrameFilter(limit, options);
      const replay = (frame: StoredFrame) => filter.pass(frame);
      const unsubscribe = await source.subscribe((frame) => filter.enqueue(frame), { ...options, replay });
      const timer = setInterval(() => void filter.refreshRights(), RIGHTS_CHECK_MS);
      return () => {
        clearInterval(timer);
        unsubscribe();
      };
    },
  };
}

class FrameFilter {
  readonly #limit: StreamLimit;
  readonly #client: SubscribeOptions;
  readonly #queue: StoredFrame[] = [];
  #rights: Rights;
  #hasEnded = false;

  constructor(limit: StreamLimit, client: SubscribeOptions) {
    this.#limit = limit;
    this.#client = client;
    this.#rights = limit.rights;
  }

  get #isOpen(): boolean {
    return !this.#hasEnded && !this.#client.signal.aborted;
  }

  enqueue(frame: StoredFrame): void {
    if (this.#queue.length >= QUEUED_FRAMES_MAX) this.#resetAndEnd();
    else if (this.#queue.push(frame) === 1) void this.#drain();
  }

  /** A frame stays in the queue until it was passed on, so only one loop runs. */
  async #drain(): Promise<void> {
    for (let frame = this.#queue[0]; frame !== undefined; frame = this.#queue[0]) {
      await this.pass(frame);
      this.#queue.shift();
    }
  }

  async pass(frame: StoredFrame): Promise<void> {
    const repositoryId = this.#rights.kind === 'all' ? null : await this.#findRepository(frame);
    await this.refreshRights();
    const rights = this.#rights;
    const isVisible = rights.kind === 'all' || rights.repositories.has(repositoryId ?? '');
    if (isVisible && this.#isOpen) await this.#client.replay(frame);
  }

  /** Waits for a service that does not answer, because the reader must neither miss the frame nor get a foreign one. */
  async #findRepository(frame: StoredFrame): Promise<string | null> {
    while (this.#isOpen) {
      try {
        return await this.#limit.findRepository(frame);
      } catch {
        await pause(RETRY_MS, this.#client.signal);
      }
    }
    return null;
  }

  async refreshRights(): Promise<void> {
    if (!this.#isOpen) return;
    const now = await this.#limit.readRights().catch(() => undefined);
    const before = this.#rights;
    // When the client reconnects, it learns why: its sign-in has ended, or its rights are unknown.
    if (now?.kind !== before.kind) return this.#resetAndEnd();
    this.#rights = now;
    if (now.kind === 'all' || before.kind === 'all') return;
    const { dependsOn } = this.#limit;
    if (dependsOn === undefined) {
      if (!isSameAccess(before.repositories, now.repositories)) this.#client.reset();
    } else if (dependsOn.some((id) => before.repositories.has(id) !== now.repositories.has(id))) {
      this.#resetAndEnd();
    }
  }

  #resetAndEnd(): void {
    if (!this.#isOpen) return;
    this.#client.reset();
    this.#hasEnded = true;
    this.#client.end();
  }
}
