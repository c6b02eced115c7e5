import { type Request, type RequestHandler, type Response } from 'express';
import { type backbeat, CallError } from '@whoosh/contracts';
import { HttpError } from '../domain/failure.ts';
import { type Access } from '../domain/access.ts';
import { limitedSeatOf } from '../domain/agent-scope.ts';
import { ALL_RIGHTS } from '../domain/rights.ts';
import { lastEventId, SSE_HEARTBEAT, sseFrame, type Frame } from '../domain/sse.ts';
import { type BeatSubscriber } from '../events/beat-subscriber.ts';
import { redactReport } from '../domain/redact.ts';
import { type FrameSource, type ReaderRights } from '../events/frame-source.ts';
import { authorize } from './authorize.ts';
import { type Log } from './error-handler.ts';

const READERS_MAX = 1_000;
/** Closes the connection of a client that has more unread bytes than this. The client reconnects and continues. */
const READER_BUFFER_BYTES_MAX = 64 * 1024;
const HEARTBEAT_MS = 15_000;
const DRAIN_WAIT_MS = 30_000;
/** After the end of a stream, waits this long for unread bytes, so that a slow client does not block the shutdown. */
const END_WAIT_MS = 2_000;
/** How long a client should wait before it reconnects. */
const RETRY_MS = 2_000;
/** The maximum delay of a timer. A stream ends then, even if its token is valid for longer, and the client reconnects. */
const TIMER_MS_MAX = 2 ** 31 - 1;
const COMPLETE = sseFrame({ event: 'end', data: '{}' });
const RESET = sseFrame({ event: 'reset', data: '{}' });

export interface EventStreamOptions {
  readonly who: Access;
  /** With `reader`, the source must leave out the frames of other repositories. */
  readonly sourceOf: (request: Request, reader: ReaderRights | undefined) => Promise<FrameSource>;
  /** The one query parameter of the path, with its value. */
  readonly parameter: `${string}=${string}`;
  /** Undefined: the stream has no beats. */
  readonly beats?: BeatSubscriber | undefined;
  readonly log: Log;
  readonly stopping: AbortSignal;
  readonly nowMs: () => number;
  readonly readers: { inc(): void; dec(): void };
  readonly onCut: (why: 'slow' | 'expired') => void;
}

/** Serves an event stream: each event right after it was stored. With `?beats=1`, also beats and BarReports. */
export function serveEvents(options: EventStreamOptions): RequestHandler {
  let open = 0;
  return async (request, response) => {
    const { expiresAtMs, principal, readRights, isRevoked } = authorize(options.who, request, response, {
      limited: 'filtered',
    });
    if (limitedSeatOf(principal) !== undefined)
      throw new CallError('permission_denied', 'Agents that WHOOSH has started may not read all events.');
    const after = lastIdOf(request);
    const beats = wantsBeats(request, options.parameter) ? options.beats : undefined;
    const rights = (await readRights?.()) ?? ALL_RIGHTS;
    const source = await options.sourceOf(request, readRights && { rights, readRights });
    if (!source.isOpen || options.stopping.aborted)
      throw new CallError('unavailable', 'The event stream is unavailable. Try again later.');
    const isGone = await isGap(source, after);
    if (open >= READERS_MAX)
      throw new CallError(
        'resource_exhausted',
        `This gateway already serves ${READERS_MAX} event streams. Close one, or try again later.`,
      );
    // The client can disconnect during the waits above, and the reader would then wait forever for `close`.
    if (request.socket.destroyed) return;
    open += 1;
    options.readers.inc();
    try {
      const isLimited = rights.kind === 'limited';
      await new Reader(request, response, options).run({
        source,
        after,
        isGone,
        beats,
        expiresAtMs,
        isRevoked,
        isLimited,
      });
    } finally {
      open -= 1;
      options.readers.dec();
    }
  };
}

interface StreamRequest {
  readonly source: FrameSource;
  readonly after: number | undefined;
  readonly isGone: boolean;
  readonly beats: BeatSubscriber | undefined;
  readonly expiresAtMs: number | undefined;
  readonly isRevoked: (() => Promise<boolean>) | undefined;
  readonly isLimited: boolean;
}

/** One open event stream. Ends when the client disconnects or is too slow, its token expires, or the process stops. */
class Reader {
  readonly #response: Response;
  readonly #options: EventStreamOptions;
  readonly #ended = new AbortController();

  constructor(request: Request, response: Response, options: EventStreamOptions) {
    this.#response = response;
    this.#options = options;
    // An event stream has no time limit.
    request.socket.setTimeout(0);
    response.once('close', () => this.#ended.abort());
  }

  async run(wanted: StreamRequest): Promise<void> {
    const { stopping } = this.#options;
    const { source, beats } = wanted;
    const signal = this.#ended.signal;
    this.#start(wanted);
    const cleanups: (() => void)[] = [];
    try {
      const beating = setInterval(() => {
        this.#send(SSE_HEARTBEAT);
        void wanted.isRevoked?.().then((isRevoked) => isRevoked && this.#end());
      }, HEARTBEAT_MS);
      cleanups.push(() => clearInterval(beating));
      cleanups.push(this.#endAt(wanted.expiresAtMs));
      const stop = () => this.#end();
      stopping.addEventListener('abort', stop);
      cleanups.push(() => stopping.removeEventListener('abort', stop));
      if (beats) cleanups.push(this.#followBeats(beats, wanted.isLimited));
      const live = (frame: Frame) => this.#send(sseFrame(frame));
      const replay = async (frame: Frame) => this.#sendPatiently(sseFrame(frame));
      const after = wanted.isGone ? undefined : wanted.after;
      const reset = () => this.#send(RESET);
      const complete = () => {
        if (!this.#response.writableEnded) this.#response.write(COMPLETE);
        stop();
      };
      cleanups.push(await source.subscribe(live, { after, replay, signal, reset, end: stop, complete }));
      if (!signal.aborted) await new Promise((resolve) => signal.addEventListener('abort', resolve));
    } finally {
      for (const cleanup of cleanups) cleanup();
    }
  }

  #start(wanted: StreamRequest): void {
    const response = this.#response;
    response.status(200);
    response.setHeader('Content-Type', 'text/event-stream; charset=utf-8');
    response.setHeader('Cache-Control', 'no-store, no-transform');
    response.setHeader('X-Accel-Buffering', 'no');
    response.write(`retry: ${RETRY_MS}\n\n`);
    // The stream no longer contains the missed events, so the client must load the lists again.
    if (wanted.isGone) response.write(RESET);
  }

  #followBeats(beats: BeatSubscriber, isLimited: boolean): () => void {
    if (beats.frame) this.#send(sseFrame({ event: 'beat', data: JSON.stringify(beats.frame) }));
    return beats.listen((event, body) => {
      const shown = isLimited && event === 'report' ? redactReport(body as backbeat.BarReport) : body;
      this.#send(sseFrame({ event, data: JSON.stringify(shown) }));
    });
  }

  #endAt(expiresAtMs: number | undefined): () => void {
    if (expiresAtMs === undefined) return () => undefined;
    const waitMs = Math.min(Math.max(0, expiresAtMs - this.#options.nowMs()), TIMER_MS_MAX);
    const timer = setTimeout(() => {
      this.#options.onCut('expired');
      this.#end();
    }, waitMs);
    return () => clearTimeout(timer);
  }

  #end(): void {
    this.#response.end();
    const cut = setTimeout(() => this.#response.destroy(), END_WAIT_MS);
    this.#ended.signal.addEventListener('abort', () => clearTimeout(cut), { once: true });
  }

  #send(text: string): void {
    if (this.#response.writableEnded || this.#ended.signal.aborted) return;
    if (this.#response.writableLength > READER_BUFFER_BYTES_MAX) {
      this.#options.onCut('slow');
      this.#response.destroy();
      return;
    }
    this.#response.write(text);
  }

  /** Sends an old event. Waits for a slow client, up to a limit, because it did not choose the speed of the replay. */
  async #sendPatiently(text: string): Promise<void> {
    if (this.#response.writableEnded || this.#ended.signal.aborted) return;
    if (this.#response.write(text)) return;
    const { promise, resolve } = Promise.withResolvers<void>();
    const timer = setTimeout(() => this.#response.destroy(), DRAIN_WAIT_MS);
    const proceed = () => resolve();
    this.#response.once('drain', proceed);
    this.#ended.signal.addEventListener('abort', proceed, { once: true });
    await promise;
    clearTimeout(timer);
    this.#response.removeListener('drain', proceed);
    this.#ended.signal.removeEventListener('abort', proceed);
  }
}

function lastIdOf(request: Request): number | undefined {
  const after = lastEventId(request.get('last-event-id'));
  if (after === 'malformed')
    throw new HttpError(
      'invalid_argument',
      'Last-Event-ID is invalid. Send the `id` of the last received event.',
    );
  return after;
}

function wantsBeats(request: Request, parameter: string): boolean {
  for (const name of Object.keys(request.query)) {
    if (name === parameter.split('=')[0]) continue;
    throw new HttpError('invalid_argument', `This path supports only the query parameter ${parameter}.`);
  }
  const beats = request.query['beats'];
  return beats === '1' || beats === 'true';
}

async function isGap(source: FrameSource, after: number | undefined): Promise<boolean> {
  if (after === undefined) return false;
  const { first, last } = await source.bounds();
  return after + 1 < first || after > last;
}
