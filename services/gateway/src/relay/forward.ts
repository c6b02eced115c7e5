import { once } from 'node:events';
import { type Agent, type ClientRequest, type IncomingMessage, request as requestHttp } from 'node:http';
import { request as requestHttps } from 'node:https';
import { pipeline } from 'node:stream/promises';
import { type Request, type Response } from 'express';
import { CallError } from '@whoosh/contracts';

/** Ends a relayed request when no byte moved for this time. Models think for minutes before they answer. */
const RELAY_IDLE_MS = 10 * 60_000;
/** Longer, so that the client gets the error. After a closed connection, it would repeat a model call that costs money. */
const CLIENT_IDLE_MS = RELAY_IDLE_MS + 60_000;
/** The maximum duration of a relayed request. */
export const RELAY_TOTAL_MS = 60 * 60_000;

export interface Forwarded {
  readonly url: URL;
  readonly method: string;
  readonly headers: Readonly<Record<string, string | undefined>>;
  /** Undefined: the request has no body. */
  readonly body?: AsyncIterable<Uint8Array> | Iterable<Uint8Array> | undefined;
  readonly signal: AbortSignal;
  /** Called when the whole request was sent. */
  readonly onSent?: () => void;
  /** For a proxy. It must not keep connections. */
  readonly agent?: Agent;
  readonly connectMsMax?: number;
}

/** The cause of an error when the other server stayed silent. */
export class NoData extends Error {
  override readonly name = 'NoData';
}

/**
 * Sends a request to another server and returns its response as soon as the headers have arrived. Neither body is buffered. The server
 * may answer before it has read the whole body.
 */
export async function forward({
  url,
  method,
  headers,
  body,
  signal,
  onSent,
  agent,
  connectMsMax,
}: Forwarded): Promise<IncomingMessage> {
  const send = url.protocol === 'https:' ? requestHttps : requestHttp;
  const sent = Object.entries(headers).filter(([, value]) => value !== undefined);
  // A connection of its own for each request: a reused one can close while the body is sent, and the body cannot be sent twice.
  const outgoing = send(url, { method, headers: Object.fromEntries(sent), agent: agent ?? false, signal });
  outgoing.setTimeout(RELAY_IDLE_MS, () => outgoing.destroy(new NoData('no data for too long')));
  if (onSent) outgoing.once('finish', onSent);
  try {
    const answered = once(outgoing, 'response') as Promise<[IncomingMessage]>;
    const [response] = await Promise.race([
      answered,
      sendBody(outgoing, body, answered),
      ...(connectMsMax === undefined ? [] : [limitConnecting(outgoing, connectMsMax)]),
    ]);
    return response;
  } catch (cause) {
    if (cause instanceof CallError) throw cause;
    if (signal.aborted) throw new CallError('unavailable', 'The gateway ended this request. Repeat it.');
    throw new CallError('unavailable', `${url.host} did not answer. Try again later.`, { cause });
  }
}

/** Rejects when no connection is made in time, and never resolves. Behind a proxy, the request has no socket until its tunnel is open. */
async function limitConnecting(outgoing: ClientRequest, ms: number): Promise<never> {
  const { promise, reject } = Promise.withResolvers<never>();
  const timer = setTimeout(() => {
    const error = Object.assign(new Error('no connection'), { code: 'ETIMEDOUT' });
    outgoing.destroy(error);
    reject(error);
  }, ms);
  const stop = () => clearTimeout(timer);
  outgoing.once('close', stop);
  outgoing.once('socket', (socket) => (socket.connecting ? socket.once('connect', stop) : stop()));
  return promise;
}

/** Sends the body, then waits for the response. */
async function sendBody(
  outgoing: ClientRequest,
  body: Forwarded['body'],
  answered: Promise<[IncomingMessage]>,
): Promise<[IncomingMessage]> {
  if (body === undefined) outgoing.end();
  else await pipeline(body, outgoing);
  return answered;
}

/** After the stop signal, relayed requests have this time to finish. Then the relay ends them, and the agent repeats them. */
const STOP_WAIT_MS = 5_000;

/** Aborts some time after `stopping`. */
export function endOfRelays(stopping: AbortSignal): AbortSignal {
  const end = new AbortController();
  stopping.addEventListener('abort', () => setTimeout(() => end.abort(), STOP_WAIT_MS).unref(), {
    once: true,
  });
  return end.signal;
}

const CLOSE_LISTENERS_MAX = 20;

/** Aborts when the client disconnects, the process stops, or the request takes too long. */
export function relaySignal(request: Request, response: Response, ending: AbortSignal): AbortSignal {
  request.socket.setTimeout(CLIENT_IDLE_MS);
  const closed = new AbortController();
  // Piping the body adds seven listeners. With those for metrics, logs and traces, Node would report a leak.
  response.setMaxListeners(CLOSE_LISTENERS_MAX);
  response.once('close', () => closed.abort());
  return AbortSignal.any([closed.signal, ending, AbortSignal.timeout(RELAY_TOTAL_MS)]);
}
