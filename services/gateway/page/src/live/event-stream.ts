import { EventSourceParserStream } from 'eventsource-parser/stream';
import type { Api } from './api.ts';

export interface StreamEvent {
  readonly event: string;
  readonly data: unknown;
}

export type ConnectionState = 'connecting' | 'live' | 'lost';

interface StreamOptions {
  readonly api: Api;
  readonly path: string;
  readonly onEvent: (event: StreamEvent) => void;
  readonly onStateChange: (state: ConnectionState) => void;
  readonly onUnauthorized: () => void;
}

const RETRY_MS_MIN = 1_000;
const RETRY_MS_MAX = 15_000;
/** The gateway's events are much shorter, so a longer one counts as a lost connection. */
const EVENT_CHARACTERS_MAX = 16 * 1024 * 1024;

/**
 * Reads an event stream until the returned function is called. Uses fetch, because an EventSource cannot send a token. After a
 * lost connection, it continues behind the last event that it received.
 */
export function readEvents({ api, path, onEvent, onStateChange, onUnauthorized }: StreamOptions): () => void {
  const ended = new AbortController();
  let lastId: string | undefined;

  const read = async (): Promise<void> => {
    const headers = { ...api.headers, ...(lastId !== undefined && { 'Last-Event-ID': lastId }) };
    const response = await fetch(api.url(path), { headers, signal: ended.signal });
    api.noteRateLimit(response);
    if (response.status === 401) {
      onUnauthorized();
      ended.abort();
    }
    if (!response.ok || !response.body) throw new Error(`${path}: ${response.status}`);
    onStateChange('live');
    const reader = response.body
      .pipeThrough(new TextDecoderStream())
      .pipeThrough(new EventSourceParserStream({ maxBufferSize: EVENT_CHARACTERS_MAX }))
      .getReader();
    for (;;) {
      const { done, value } = await reader.read();
      if (done) return;
      onEvent({ event: value.event ?? 'message', data: JSON.parse(value.data) });
      lastId = value.id ?? lastId;
    }
  };

  const follow = async (): Promise<void> => {
    let waitMs = RETRY_MS_MIN;
    while (!ended.signal.aborted) {
      const startedAt = performance.now();
      try {
        await read();
      } catch {
        // Connect again after every kind of error.
      }
      if (ended.signal.aborted) return;
      if (performance.now() - startedAt > RETRY_MS_MAX) waitMs = RETRY_MS_MIN;
      onStateChange('lost');
      const limitedMs = api.limitedUntilMs.value - Date.now();
      await new Promise((resolve) => setTimeout(resolve, Math.max(waitMs, limitedMs)));
      waitMs = Math.min(waitMs * 2, RETRY_MS_MAX);
    }
  };
  void follow();
  return () => ended.abort();
}
