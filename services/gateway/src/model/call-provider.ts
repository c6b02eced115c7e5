/** The one way to a provider, for the calls of agents and for checks. */
import { Agent as HttpAgent, type IncomingMessage, type ProxyEnv } from 'node:http';
import { Agent as HttpsAgent } from 'node:https';
import {
  classifyConnectionError,
  type Failure,
  keyHeaders,
  providerUrl,
} from '@whoosh/agent-profiles/providers';
import { forward, NoData } from '../relay/forward.ts';
import { type Endpoint, secretsOf } from './endpoints.ts';

/** An address that drops packets would keep the call for minutes. */
const CONNECT_MS_MAX = 10_000;
const ERROR_BYTES_MAX = 256 * 1024;
const LOOPBACK = /^(?:localhost|127(?:\.\d+){3}|\[::1\])$/;

export interface ProviderRequest {
  /** As the provider itself serves it, with its query. */
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  /** Undefined for a GET. */
  readonly body: Buffer | undefined;
  readonly signal: AbortSignal;
  readonly onSent?: () => void;
}

/** The connection to the provider failed before its answer. */
export class ConnectionFailed extends Error {
  override readonly name = 'ConnectionFailed';
  readonly failure: Failure;

  constructor(failure: Failure, options: ErrorOptions) {
    super(failure.reason, options);
    this.failure = failure;
  }
}

/** Resolves when the headers of the answer have arrived. Rejects with {@link ConnectionFailed} unless the gateway has ended the call. */
export async function callProvider(
  endpoint: Endpoint,
  { path, headers, body, ...request }: ProviderRequest,
): Promise<IncomingMessage> {
  const url = providerUrl(endpoint.provider, endpoint.url, path);
  const own = Object.entries(endpoint.headers ?? {}).map(
    ([name, value]) => [name.toLowerCase(), value] as const,
  );
  const proxyEnv = proxyOf(endpoint, url);
  try {
    return await forward({
      ...request,
      url,
      method: body === undefined ? 'GET' : 'POST',
      headers: {
        ...headers,
        ...keyHeaders(endpoint.provider, url, endpoint.key),
        ...Object.fromEntries(own),
        // A compressed response could not be counted.
        'accept-encoding': 'identity',
        'content-length': body && String(body.length),
      },
      body: body && [body],
      agent: url.protocol === 'https:' ? new HttpsAgent({ proxyEnv }) : new HttpAgent({ proxyEnv }),
      connectMsMax: CONNECT_MS_MAX,
    });
  } catch (error) {
    const cause = (error as Error).cause ?? error;
    if (request.signal.aborted || cause instanceof NoData) throw error;
    const proxy = URL.parse(proxyEnv?.[url.protocol === 'https:' ? 'HTTPS_PROXY' : 'HTTP_PROXY'] ?? '');
    const place = `${url.origin}${proxy === null ? '' : ` (proxy: ${proxy.host})`}`;
    throw new ConnectionFailed(classifyConnectionError(cause, place), { cause });
  }
}

/** As curl does, also without `NODE_USE_ENV_PROXY`. A proxy cannot reach this machine's own servers. */
function proxyOf({ proxy }: Endpoint, { hostname }: URL): ProxyEnv | undefined {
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
export async function readErrorBody(answer: IncomingMessage, endpoint: Endpoint): Promise<Buffer> {
  let body = Buffer.alloc(0);
  try {
    for await (const chunk of answer as AsyncIterable<Buffer>) {
      body = Buffer.concat([body, chunk]);
      if (body.length > ERROR_BYTES_MAX) break;
    }
  } catch {
    // The status tells enough.
  }
  return Buffer.from(secretsOf(endpoint).reduce((text, one) => text.replaceAll(one, '***'), body.toString()));
}
