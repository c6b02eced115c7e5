import { once } from 'node:events';
import { createServer, request } from 'node:http';
import { type AddressInfo } from 'node:net';

export interface PathProxy extends AsyncDisposable {
  /** The address of the server behind the proxy, with a slash at the end. */
  readonly url: string;
}

/**
 * Serves a server below a path, as `location /whoosh/ { proxy_pass http://gateway/; }` of nginx does. All other paths are 404.
 *
 * @param bytesMax `client_max_body_size` of nginx. It answers 413 to a larger body
 */
export async function proxyBelow(path: string, target: string, bytesMax = Infinity): Promise<PathProxy> {
  const server = createServer((incoming, outgoing) => {
    const { url = '', method, headers } = incoming;
    if (!url.startsWith(path)) {
      outgoing.writeHead(404).end();
      return;
    }
    const forwarded = request(`${target}/${url.slice(path.length)}`, { method, headers }, (response) => {
      outgoing.writeHead(response.statusCode ?? 502, response.headers);
      outgoing.flushHeaders();
      response.pipe(outgoing);
    });
    forwarded.on('error', () => outgoing.destroy());
    outgoing.on('close', () => forwarded.destroy());
    let bytes = 0;
    incoming.on('data', (chunk: Buffer) => {
      bytes += chunk.length;
      if (bytes <= bytesMax || outgoing.headersSent) return;
      incoming.unpipe(forwarded);
      outgoing.writeHead(413).flushHeaders();
    });
    incoming.pipe(forwarded);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`,
    async [Symbol.asyncDispose]() {
      const closed = once(server, 'close');
      server.close();
      server.closeAllConnections();
      await closed;
    },
  };
}
