import { addAbortListener } from 'node:events';
import { Readable } from 'node:stream';
import { connectionOptions, proxyOf, proxyOfEnvironment } from './proxy.ts';
import { sendRequest } from './send-request.ts';

const REDIRECTS_MAX = 10;
const REDIRECTS: ReadonlySet<number> = new Set([301, 302, 303, 307, 308]);
const WITHOUT_BODY: ReadonlySet<number> = new Set([204, 205, 304]);

export type ProxiedFetch =
  /** Only a plain GET follows redirects, so no key reaches another server. */
  | {
      readonly signal: AbortSignal;
      readonly redirect?: never;
      readonly method?: never;
      readonly headers?: never;
      readonly body?: never;
    }
  | {
      readonly signal: AbortSignal;
      readonly redirect: 'manual';
      readonly method?: string;
      readonly headers?: Readonly<Record<string, string>>;
      readonly body?: string | Uint8Array<ArrayBuffer>;
    };

/** Like `fetch`, but follows `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY`. Node can turn that on only for all requests of a process. */
export async function fetchThroughProxy(address: string | URL, init: ProxiedFetch): Promise<Response> {
  let url = new URL(address);
  // With `NODE_USE_ENV_PROXY`, `fetch` would also send a request for this machine to the proxy.
  const { HTTP_PROXY, HTTPS_PROXY } = proxyOfEnvironment();
  if (HTTP_PROXY === undefined && HTTPS_PROXY === undefined) return fetch(url, init);
  for (let redirects = 0; ; redirects++) {
    const response = await fetchOnce(url, init);
    const location = response.headers.get('location');
    const follows = init.redirect !== 'manual' && REDIRECTS.has(response.status) && redirects < REDIRECTS_MAX;
    if (!follows || location === null) return response;
    await response.body?.cancel();
    url = new URL(location, url);
  }
}

async function fetchOnce(
  url: URL,
  { method = 'GET', headers, body, signal }: ProxiedFetch,
): Promise<Response> {
  const bytes = typeof body === 'string' ? Buffer.from(body) : body;
  const answer = await sendRequest({
    url,
    method,
    headers: { 'User-Agent': 'WHOOSH', ...headers, 'content-length': bytes && String(bytes.length) },
    body: bytes && [bytes],
    signal,
    ...connectionOptions(url, proxyOf(undefined, url)),
  }).catch((error: unknown) => {
    signal.throwIfAborted();
    throw error;
  });
  // As with `fetch`, the body fails with the signal's reason. By itself it would fail with "aborted".
  const listener = addAbortListener(signal, () => answer.destroy(signal.reason as Error));
  answer.once('close', () => listener[Symbol.dispose]());
  const { statusCode: status = 0 } = answer;
  const head = { status, headers: answer.headers as Record<string, string> };
  if (!WITHOUT_BODY.has(status)) return new Response(Readable.toWeb(answer) as ReadableStream, head);
  answer.resume();
  return new Response(null, head);
}
