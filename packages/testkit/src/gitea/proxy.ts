/** A proxy in front of a real Gitea: network faults, request counts, and the behaviour of other versions. */
import { once } from 'node:events';
import { createServer, type IncomingMessage, request as httpRequest, type ServerResponse } from 'node:http';
import { type AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { setTimeout as delay } from 'node:timers/promises';

const API = '/api/v1';
/** These describe one connection or one encoding of a body, so they are wrong after a rewrite. */
const TRANSPORT_HEADERS = ['host', 'connection', 'content-length', 'content-encoding', 'transfer-encoding'];

export interface GiteaFault {
  /** The path after `/api/v1`, or the whole path outside of it. `*` matches any text. Default: all paths. */
  readonly path?: string;
  readonly method?: string;
  /** Replaces the response. The default is 200 when only `body` is given. */
  readonly status?: number;
  /** Sent as JSON, but it need not be valid. */
  readonly body?: string;
  readonly retryAfterS?: number;
  /** Closes the connection instead of responding. */
  readonly disconnects?: boolean;
  /** The request waits this long before anything else happens. */
  readonly delayMs?: number;
  /** Gitea executes the request, and only its response is lost. */
  readonly takesEffect?: boolean;
  /** Hits only this many requests. Default: all. */
  readonly times?: number;
}

export interface ProxiedRequest {
  method: string;
  /** The path after `/api/v1`. A path of another API keeps its start, such as `/api/forgejo/v1/version`. */
  path: string;
  query: URLSearchParams;
  headers: Headers;
  /** Parsed JSON, a Buffer for other content, or undefined. */
  body: unknown;
}

export interface ProxiedResponse {
  status: number;
  headers: Headers;
  /** Parsed JSON, a Buffer for other content, or undefined. */
  body: unknown;
}

/** May change `request` before it calls `forward`, change the response afterwards, wait, or respond by itself. */
export type Interceptor = (
  request: ProxiedRequest,
  forward: () => Promise<ProxiedResponse>,
) => ProxiedResponse | Promise<ProxiedResponse>;

export interface GiteaProxy extends AsyncDisposable {
  readonly url: string;
  /** `METHOD /path` of each request, in order of arrival. */
  readonly requests: readonly string[];
  /** Counts the requests that match a pattern such as `GET /repos/acme/*`. */
  count(pattern: string): number;
  /** Replaces all faults. The first one that matches a request applies. */
  setFaults(...faults: readonly GiteaFault[]): void;
  /** Applies to requests below `/api/` until it is disposed. The newest interceptor is nearest to Gitea. */
  intercept(interceptor: Interceptor): Disposable;
  /** Runs `work` while no API request is at Gitea, so that clients of the proxy see its changes all at once. */
  whilePaused<T>(work: () => T | Promise<T>): Promise<T>;
}

/** Requests outside of `/api/`, such as those of git, are streamed. */
export async function startGiteaProxy(target: string, { port = 0 } = {}): Promise<GiteaProxy> {
  const requests: string[] = [];
  const interceptors = new Set<Interceptor>();
  const running = new Set<Promise<unknown>>();
  const stopped = new AbortController();
  let faults: { readonly fault: GiteaFault; left: number }[] = [];
  let pause: Promise<unknown> | undefined;

  const takeFault = (method: string, path: string): GiteaFault => {
    const found = faults.find(
      ({ fault, left }) =>
        left > 0 && (fault.method ?? method) === method && matches(fault.path ?? '*', path),
    );
    if (found !== undefined) found.left -= 1;
    return found?.fault ?? {};
  };

  const callApi = async (request: ProxiedRequest): Promise<ProxiedResponse> => {
    while (pause !== undefined) await pause;
    const chain = [...interceptors];
    const step = async (at: number): Promise<ProxiedResponse> =>
      chain[at]?.(request, () => step(at + 1)) ?? send(target, request);
    const response = step(0);
    running.add(response);
    return response.finally(() => running.delete(response));
  };

  const serve = async (incoming: IncomingMessage, outgoing: ServerResponse): Promise<void> => {
    const { method = 'GET', url: address = '/' } = incoming;
    const url = new URL(`${target}${address}`);
    const path = url.pathname.startsWith(`${API}/`) ? url.pathname.slice(API.length) : url.pathname;
    requests.push(`${method} ${path}`);
    const fault = takeFault(method, path);
    const isReplaced = fault.status !== undefined || fault.body !== undefined || fault.disconnects === true;
    if (fault.delayMs !== undefined) await delay(fault.delayMs, undefined, { signal: stopped.signal });
    if (isReplaced && fault.takesEffect !== true) return respondWithFault(outgoing, fault);
    if (!url.pathname.startsWith('/api/')) {
      const response = await stream(url, incoming, outgoing);
      if (isReplaced) return buffer(response).then(() => respondWithFault(outgoing, fault));
      outgoing.writeHead(response.statusCode ?? 502, response.headers).flushHeaders();
      return pipeline(response, outgoing);
    }
    const headers = new Headers(incoming.headers as Record<string, string>);
    const body = decode(await buffer(incoming), headers);
    const response = await callApi({ method, path, query: url.searchParams, headers, body });
    if (isReplaced) return respondWithFault(outgoing, fault);
    outgoing.writeHead(response.status, endToEnd(response.headers)).end(encode(response.body));
  };

  // Like Gitea, the proxy keeps idle connections. A client that reuses one must not meet its end.
  const server = createServer({ keepAliveTimeout: 0 }, (incoming, outgoing) => {
    serve(incoming, outgoing).catch(() => outgoing.destroy());
  }).listen(port, '127.0.0.1');
  await once(server, 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    requests,
    count: (pattern) => requests.filter((request) => matches(pattern, request)).length,
    setFaults(...next) {
      faults = next.map((fault) => ({ fault, left: fault.times ?? Infinity }));
    },
    intercept(interceptor) {
      interceptors.add(interceptor);
      return { [Symbol.dispose]: () => void interceptors.delete(interceptor) };
    },
    async whilePaused(work) {
      while (pause !== undefined) await pause;
      const result = Promise.allSettled(running).then(work);
      pause = Promise.allSettled([result]).then(() => (pause = undefined));
      return result;
    },
    async [Symbol.asyncDispose]() {
      stopped.abort();
      const closed = new Promise((resolve) => server.close(resolve));
      server.closeAllConnections();
      await closed;
    },
  };
}

function matches(pattern: string, text: string): boolean {
  const parts = pattern.split('*').map((part) => part.replaceAll(/\W/g, '\\$&'));
  return new RegExp(`^${parts.join('.*')}$`).test(text);
}

function respondWithFault(outgoing: ServerResponse, fault: GiteaFault): void {
  const { status = 200, body = '{"message":"A fault of the test proxy."}', retryAfterS } = fault;
  if (fault.disconnects === true) return void outgoing.destroy();
  if (retryAfterS !== undefined) outgoing.setHeader('retry-after', retryAfterS);
  outgoing.writeHead(status, { 'content-type': 'application/json' }).end(body);
}

function stream(url: URL, incoming: IncomingMessage, outgoing: ServerResponse): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    const forwarded = httpRequest(url, { method: incoming.method, headers: incoming.headers }, resolve);
    forwarded.on('error', reject);
    outgoing.on('close', () => forwarded.destroy());
    incoming.pipe(forwarded);
  });
}

async function send(target: string, request: ProxiedRequest): Promise<ProxiedResponse> {
  const { method, path, query, headers, body } = request;
  const url = new URL(`${target}${path.startsWith('/api/') ? '' : API}${path}`);
  url.search = query.toString();
  const response = await fetch(url, {
    method,
    redirect: 'manual',
    headers: endToEnd(headers),
    body: encode(body) ?? null,
  });
  return {
    status: response.status,
    headers: new Headers(response.headers),
    body: decode(Buffer.from(await response.arrayBuffer()), response.headers),
  };
}

function endToEnd(headers: Headers): Record<string, string> {
  return Object.fromEntries([...headers].filter(([name]) => !TRANSPORT_HEADERS.includes(name)));
}

function decode(bytes: Buffer, headers: Headers): unknown {
  if (bytes.length === 0) return undefined;
  if (!headers.get('content-type')?.includes('json')) return bytes;
  try {
    return JSON.parse(bytes.toString());
  } catch {
    return bytes;
  }
}

function encode(body: unknown): string | Uint8Array<ArrayBuffer> | undefined {
  return body instanceof Uint8Array ? new Uint8Array(body) : JSON.stringify(body);
}
