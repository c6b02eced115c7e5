import { once } from 'node:events';
import {
  type IncomingHttpHeaders,
  type IncomingMessage,
  request as requestHttp,
  type ServerResponse,
} from 'node:http';
import { type Socket } from 'node:net';
import { pipeline } from 'node:stream/promises';
import { formatTarget, HTTP_PORT, type Target } from './domain/target.ts';

/** Opens the connection to the target, or rejects with the reason. */
export type Dial = (target: Target) => Promise<Socket>;

/** These headers are for the next program only, not for the server behind it. */
const HOP_BY_HOP: readonly string[] = [
  'connection',
  'keep-alive',
  'proxy-authenticate',
  'proxy-authorization',
  'proxy-connection',
  'te',
  'trailer',
  'upgrade',
];

/** Sends a request for plain HTTP to its target and returns the response. */
export async function forwardHttp(
  request: IncomingMessage,
  response: ServerResponse,
  target: Target & { readonly path: string },
  dial: Dial,
): Promise<void> {
  const socket = await dial(target);
  const upstream = requestHttp({
    createConnection: () => socket,
    method: request.method,
    path: target.path,
    // The client's `Host` header could name another site of the same server.
    headers: { ...endToEnd(request.headers), host: formatTarget(target, [HTTP_PORT]), connection: 'close' },
  });
  response.once('close', () => socket.destroy());
  const answered = once(upstream, 'response') as Promise<[IncomingMessage]>;
  // A server may answer before it has read the whole body. A failed upload also ends the wait for the answer.
  void pipeline(request, upstream).catch(() => undefined);
  const [answer] = await answered;
  response.writeHead(answer.statusCode ?? 502, answer.statusMessage, endToEnd(answer.headers));
  await pipeline(answer, response);
}

/** The headers without those for the proxy only. `transfer-encoding` stays: Node decodes the body and encodes it again. */
function endToEnd(headers: IncomingHttpHeaders): IncomingHttpHeaders {
  const named = (headers.connection ?? '').split(',').map((name) => name.trim().toLowerCase());
  return Object.fromEntries(
    Object.entries(headers).filter(([name]) => !HOP_BY_HOP.includes(name) && !named.includes(name)),
  );
}
