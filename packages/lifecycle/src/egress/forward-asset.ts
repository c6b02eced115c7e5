/** Loads a file for the browser that takes screenshots. The client chooses only the address, so no cookie or body can leave. */
import { once } from 'node:events';
import { type IncomingMessage, request as requestHttp, type ServerResponse } from 'node:http';
import { isIP, type Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { connect } from 'node:tls';
import { type Asset } from './domain/assets.ts';
import { type Dial } from './forward-http.ts';

/** Google Fonts chooses the format of a font by the browser. */
const BROWSER =
  'Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 Safari/537.36';

/** The client follows a redirect with a new request, which is checked again. `whoosh-asset` tells the host's answer from a refusal. */
export async function forwardAsset(
  { url, target }: Asset,
  response: ServerResponse,
  dial: Dial,
): Promise<void> {
  const socket = await dial(target);
  response.once('close', () => socket.destroy());
  const upstream = requestHttp({
    createConnection: () => (url.protocol === 'https:' ? startTls(socket, target.host) : socket),
    path: url.pathname + url.search,
    headers: {
      host: url.host,
      'user-agent': BROWSER,
      accept: '*/*',
      'accept-encoding': 'identity',
      connection: 'close',
    },
  }).end();
  const [answer] = (await once(upstream, 'response')) as [IncomingMessage];
  upstream.on('error', () => response.destroy());
  const kept = ['content-type', 'location'].flatMap((name) => {
    const value = answer.headers[name];
    return typeof value === 'string' ? [name, value] : [];
  });
  response.writeHead(answer.statusCode ?? 502, [...kept, 'whoosh-asset', 'forwarded']);
  await pipeline(answer, response);
}

/** Node's HTTP client rejects a socket with unread bytes, and the handshake of a fast host is such. So it gets a plain stream. */
function startTls(socket: Socket, host: string): Duplex {
  const secure = connect({ socket, host, ...(!isIP(host) && { servername: host }) });
  // @types/node lacks this documented form.
  return Duplex.from({ readable: secure, writable: secure } as never);
}
