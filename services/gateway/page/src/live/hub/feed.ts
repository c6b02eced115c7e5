import { Connection } from './connection.ts';
import {
  type ConnectionState,
  REQUEST_MS_MAX,
  SHARED_AGE_MS_MAX,
  type StreamEvent,
  type StreamKind,
  type StreamNews,
  type Target,
} from './messages.ts';

export interface Reader {
  readonly tab: { readonly isVisible: boolean };
  readonly tell: (news: StreamNews) => void;
}

const EVENTS_KEPT = 5_000;
const RESET: StreamNews = { type: 'event', event: { event: 'reset', data: {} } };

/** One event stream with all its readers. It keeps what a reader needs who comes later. */
export class Feed {
  readonly kind: StreamKind;
  readonly target: Target;
  readonly readers = new Set<Reader>();
  /** Called before the readers learn that events may be missing. */
  readonly #onGap: () => void;
  readonly #connection: Connection;
  #state: ConnectionState = 'connecting';
  #kept: { readonly atMs: number; readonly event: StreamEvent }[] = [];
  #beat: StreamEvent | undefined;
  #hasLostBeginning = false;
  #isResumedBlindly = false;

  constructor(kind: StreamKind, target: Target, onGap: () => void) {
    this.kind = kind;
    this.target = target;
    this.#onGap = onGap;
    this.#connection = new Connection(target, (news) => this.#onNews(news));
  }

  get isWatched(): boolean {
    return [...this.readers].some(({ tab }) => tab.isVisible);
  }

  get isRunning(): boolean {
    return this.#connection.isRunning;
  }

  /** False for a transcript that is too long to keep. A new reader then needs a feed of its own. */
  get takesReaders(): boolean {
    return !this.#hasLostBeginning;
  }

  add(reader: Reader): void {
    this.readers.add(reader);
    for (const { event } of this.#kept) reader.tell({ type: 'event', event });
    if (this.#state !== 'connecting') reader.tell({ type: 'state', state: this.#state });
    this.sendBeat(reader);
  }

  /** Hidden tabs get no beats, because a frozen tab would collect them. */
  sendBeat({ tab, tell }: Reader): void {
    if (this.#beat && tab.isVisible) tell({ type: 'event', event: this.#beat });
  }

  run(shallRun: boolean): void {
    if (shallRun) return this.#connection.start();
    if (!this.isRunning) return;
    this.#connection.stop();
    this.#beat = undefined;
    // Without the id of an event, the gateway cannot repeat the changes during the pause.
    this.#isResumedBlindly = this.kind === 'changes' && this.#connection.lastId === undefined;
  }

  #onNews(news: StreamNews): void {
    if (news.type === 'event' && news.event.event === 'beat') {
      this.#beat = news.event;
      for (const reader of this.readers) this.sendBeat(reader);
      return;
    }
    if (news.type === 'event') this.#keep(news.event);
    const isResumed = news.type === 'state' && news.state === 'live';
    if (isResumed && this.#state === 'lost' && this.kind === 'changes') this.#onGap();
    if (isResumed && this.#isResumedBlindly && this.#state === 'live') this.#onNews(RESET);
    if (isResumed) this.#isResumedBlindly = false;
    if (news.type === 'state') this.#state = news.state;
    for (const { tell } of this.readers) tell(news);
    if (news.type === 'refused' && (news.status === 403 || news.status === 404) && this.#kept.length > 0) {
      this.#connection.lastId = undefined;
      this.#onNews(RESET);
    }
  }

  #keep(event: StreamEvent): void {
    if (event.event === 'reset') {
      this.#kept = [];
      if (this.kind === 'changes') this.#onGap();
      return;
    }
    if (this.#hasLostBeginning) return;
    const atMs = Date.now();
    this.#kept.push({ atMs, event });
    if (this.kind === 'changes') {
      const fromMs = atMs - SHARED_AGE_MS_MAX - REQUEST_MS_MAX;
      while ((this.#kept[0]?.atMs ?? atMs) < fromMs) this.#kept.shift();
    }
    if (this.#kept.length <= EVENTS_KEPT) return;
    this.#kept = [];
    if (this.kind === 'changes') this.#onGap();
    else this.#hasLostBeginning = true;
  }
}
