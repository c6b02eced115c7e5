/** Reads the gateway's Server-Sent Events (HTML standard, section 9.2). After a lost connection it continues at the last event. */
import { setTimeout as delay } from 'node:timers/promises';
import { EventSourceParserStream } from 'eventsource-parser/stream';
import { type Rest } from './rest.ts';

const reconnectAfterMs = 500;
const frameCharactersMax = 1_000_000;

export interface ServerSentEvent {
  readonly id: string | undefined;
  readonly event: string;
  readonly data: unknown;
}

/** Yields events until the signal aborts. */
export async function* serverSentEvents(
  rest: Rest,
  path: string,
  signal: AbortSignal,
): AsyncGenerator<ServerSentEvent> {
  let lastId: string | undefined;
  while (!signal.aborted) {
    try {
      const resume = lastId === undefined ? {} : { 'last-event-id': lastId };
      const reply = await rest.stream(path, resume, signal);
      for await (const event of readEvents(reply)) {
        lastId = event.id ?? lastId;
        yield event;
      }
    } catch {
      // The gateway may be restarting. The next connection delivers the missed events.
    }
    await delay(reconnectAfterMs, undefined, { signal }).catch(() => {});
  }
}

/** Skips events whose data is not JSON, and throws when one is too long. */
export async function* readEvents({ body }: Response): AsyncGenerator<ServerSentEvent> {
  const parser = new EventSourceParserStream({ maxBufferSize: frameCharactersMax });
  for await (const { id, event = 'message', data } of body
    ?.pipeThrough(new TextDecoderStream())
    .pipeThrough(parser) ?? []) {
    try {
      yield { id, event, data: JSON.parse(data) as unknown };
    } catch (cause) {
      if (!(cause instanceof SyntaxError)) throw cause;
    }
  }
}
