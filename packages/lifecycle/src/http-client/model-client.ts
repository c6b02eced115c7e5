/** The one way to the server of a model: for the calls of agents, the checks of a provider, and the composer. It follows no redirect. */
import { Agent as HttpAgent, type IncomingMessage, type ProxyEnv } from 'node:http';
import { Agent as HttpsAgent } from 'node:https';
import { NoData, type OutgoingRequest, sendRequest } from './send-request.ts';

/** An address that drops packets would keep the call for minutes. */
const CONNECT_MS_MAX = 10_000;
const ERROR_BYTES_MAX = 256 * 1024;
const LOOPBACK = /^(?:localhost|127(?:\.\d+){3}|\[::1\])$/;

export interface ModelCall extends Pick<OutgoingRequest, 'url' | 'headers' | 'signal' | 'onSent'> {
  /** Undefined for a GET. */
  readonly body: Buffer | undefined;
  /** Replaces the proxy of the environment. */
  readonly proxy?: string | undefined;
}

/** The connection failed before the answer. The message is the address, with the proxy before it. */
export class Unreachable extends Error {
  override readonly name = 'Unreachable';
}

/** Resolves when the headers of the answer have arrived. Rejects with {@link Unreachable}, unless the caller or silence has ended the call. */
export async function callModel({ proxy, headers, body, ...request }: ModelCall): Promise<IncomingMessage> {
  const { url, signal } = request;
  const proxyEnv = proxyOf(proxy, url);
  try {
    return await sendRequest({
      ...request,
      method: body === undefined ? 'GET' : 'POST',
      // A compressed response could not be counted.
      headers: { ...headers, 'accept-encoding': 'identity', 'content-length': body && String(body.length) },
      body: body && [body],
      agent: url.protocol === 'https:' ? new HttpsAgent({ proxyEnv }) : new HttpAgent({ proxyEnv }),
      connectMsMax: CONNECT_MS_MAX,
    });
  } catch (cause) {
    if (signal.aborted || cause instanceof NoData) throw cause;
    const used = URL.parse(proxyEnv?.[url.protocol === 'https:' ? 'HTTPS_PROXY' : 'HTTP_PROXY'] ?? '');
    throw new Unreachable(`${url.origin}${used === null ? '' : ` (proxy: ${used.host})`}`, { cause });
  }
}

/** As curl does, also without `NODE_USE_ENV_PROXY`. A proxy cannot reach this machine's own servers. */
function proxyOf(proxy: string | undefined, { hostname }: URL): ProxyEnv | undefined {
  if (proxy !== undefined) return { HTTP_PROXY: proxy, HTTPS_PROXY: proxy };
  if (LOOPBACK.test(hostname)) return undefined;
  const read = (name: string) => process.env[name.toLowerCase()] || process.env[name] || undefined;
  const address = (name: string) => read(name)?.replace(/^(?!\w+:\/\/)/, 'http://');
  return {
    HTTP_PROXY: address('HTTP_PROXY'),
    HTTPS_PROXY: address('HTTPS_PROXY'),
    NO_PROXY: read('NO_PROXY'),
  };
}

/** The body of an error, without the key: some servers repeat the key that they reject. */
export async function readErrorBody(answer: IncomingMessage, secrets: readonly string[]): Promise<Buffer> {
  let body = Buffer.alloc(0);
  try {
    for await (const chunk of answer as AsyncIterable<Buffer>) {
      body = Buffer.concat([body, chunk]);
      if (body.length > ERROR_BYTES_MAX) break;
    }
  } catch {
    // The status tells enough.
  }
  return Buffer.from(secrets.reduce((text, one) => text.replaceAll(one, '***'), body.toString()));
}
