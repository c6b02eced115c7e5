import { type backbeat } from '@whoosh/contracts';
import { EventSourceParserStream } from 'eventsource-parser/stream';

export interface Got {
  readonly id?: string;
  readonly event?: string;
  readonly data?: string;
}

/** A small client for the event stream. */
export async function readEvents(url: string, bearer: string, lastEventId?: number) {
  const ended = new AbortController();
  const response = await fetch(url, {
    signal: ended.signal,
    headers: {
      Authorization: `Bearer ${bearer}`,
      ...(lastEventId !== undefined && { 'Last-Event-ID': String(lastEventId) }),
    },
  });
  const got: Got[] = [];
  let isOver = false;
  const follow = async () => {
    const events = response.body
      ?.pipeThrough(new TextDecoderStream())
      .pipeThrough(new EventSourceParserStream());
    for await (const { id, event, data } of events ?? []) {
      got.push({ ...(id !== undefined && { id }), ...(event !== undefined && { event }), data });
    }
  };
  void follow()
    .catch(() => undefined)
    .finally(() => {
      isOver = true;
    });
  return {
    status: response.status,
    headers: response.headers,
    got,
    names: () => got.map(({ event }) => event),
    isOver: () => isOver,
    [Symbol.dispose]: () => ended.abort(),
  };
}

export function beatsOf(got: readonly Got[]): backbeat.BeatFrame[] {
  return got
    .filter(({ event }) => event === 'beat')
    .map(({ data }) => JSON.parse(data ?? '') as backbeat.BeatFrame);
}
