import { EventSourceParserStream } from 'eventsource-parser/stream';
import { LIMITED_SECONDS, type StreamNews, type Target } from './messages.ts';

const RETRY_MS_MIN = 1_000;
const RETRY_MS_MAX = 15_000;
/** The gateway sends a heartbeat every 15 seconds. After a laptop's sleep, a dead connection looks like a silent one. */
const SILENCE_MS_MAX = 45_000;
/** The gateway's events are much shorter, so a longer one counts as a lost connection. */
const EVENT_CHARACTERS_MAX = 16 * 1024 * 1024;

/** Reads one event stream with fetch, because an EventSource cannot send a token. It always continues behind its last event. */
export class Connection {
  lastId: string | undefined;
  readonly #target: Target;
  readonly #tell: (news: StreamNews) => void;
  #running: AbortController | undefined;
  #notBeforeMs = 0;

  constructor(target: Target, tell: (news: StreamNews) => void) {
    this.#target = target;
    this.#tell = tell;
  }

  get isRunning(): boolean {
    return this.#running !== undefined;
  }

  start(): void {
    if (this.#running) return;
    this.#running = new AbortController();
    void this.#follow(this.#running.signal);
  }

  stop(): void {
    this.#running?.abort();
    this.#running = undefined;
  }

  async #follow(stopped: AbortSignal): Promise<void> {
    let waitMs = RETRY_MS_MIN;
    while (!stopped.aborted) {
      const startedMs = Date.now();
      // Connect again after every kind of error.
      if (startedMs >= this.#notBeforeMs) await this.#read(stopped).catch(() => undefined);
      if (stopped.aborted) return;
      if (Date.now() - startedMs > RETRY_MS_MAX) waitMs = RETRY_MS_MIN;
      this.#tell({ type: 'state', state: 'lost' });
      await new Promise((resolve) => setTimeout(resolve, Math.max(waitMs, this.#notBeforeMs - Date.now())));
      waitMs = Math.min(waitMs * 2, RETRY_MS_MAX);
    }
  }

  async #read(stopped: AbortSignal): Promise<void> {
    const ended = new AbortController();
    let timer: ReturnType<typeof setTimeout> | undefined;
    const heard = () => {
      clearTimeout(timer);
      timer = setTimeout(() => ended.abort(), SILENCE_MS_MAX);
    };
    try {
      heard();
      const body = await this.#open(AbortSignal.any([stopped, ended.signal]));
      if (body === null || stopped.aborted) return;
      this.#tell({ type: 'state', state: 'live' });
      const reader = body
        .pipeThrough(new TextDecoderStream())
        .pipeThrough(new EventSourceParserStream({ maxBufferSize: EVENT_CHARACTERS_MAX, onComment: heard }))
        .getReader();
      for (;;) {
        const { done, value } = await reader.read();
        if (done || stopped.aborted) return;
        heard();
        const event = { event: value.event ?? 'message', data: JSON.parse(value.data) as unknown };
        // After a reset, the old id would cause another one.
        this.lastId = value.id ?? (event.event === 'reset' ? undefined : this.lastId);
        this.#tell({ type: 'event', event });
      }
    } finally {
      clearTimeout(timer);
      ended.abort();
    }
  }

  async #open(signal: AbortSignal): Promise<Response['body']> {
    const { url, headers } = this.#target;
    const response = await fetch(url, {
      headers: { ...headers, ...(this.lastId !== undefined && { 'Last-Event-ID': this.lastId }) },
      // Otherwise the browser's cache lets a second request for the same address wait for the first.
      cache: 'no-store',
      signal,
    });
    if (response.ok) return response.body;
    const { status } = response;
    const retryAfter = response.headers.get('Retry-After');
    if (status === 429) this.#notBeforeMs = Date.now() + (Number(retryAfter) || LIMITED_SECONDS) * 1_000;
    this.#tell({ type: 'refused', status, retryAfter });
    return null;
  }
}
