/** One HTTP request with its response. It uses `node:http`, because `fetch` needs several times the processor time for each request. */
import http, { type IncomingMessage } from 'node:http';
import https from 'node:https';
import { pipeline, type Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { cleanText } from '@whoosh/stdx';

/** The status with which a response that is too large is rejected here. Gitea itself uses it for requests. */
export const TOO_LARGE = 413;
/** In JSON, only these escapes can give a NUL or half of a character. */
const UNCLEAN_ESCAPE = /\\u(?:0000|d[89a-f])/i;

export type BodyReader = (chunks: AsyncIterable<Uint8Array>) => Promise<void>;

export interface HttpRequest {
  readonly method: string;
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  /** A form, or a value that is sent as JSON. */
  readonly body: unknown;
  /** Each of them ends the request. */
  readonly signals: readonly AbortSignal[];
  /** For the request and the whole response. */
  readonly timeoutMs: number;
  /** Everybody can write comments of several megabytes, and one issue must not fill the memory. */
  readonly bytesMax: number;
  /** Takes the body of a successful response piece by piece. The response has no data then. */
  readonly read: BodyReader | undefined;
}

export interface HttpResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string | undefined>>;
  /** Parsed JSON, or else the text. Both are cleaned. */
  readonly data: unknown;
}

/** Follows no redirect. Rejects when no complete response arrives. */
export async function exchange(request: HttpRequest): Promise<HttpResponse> {
  const { method, signals, timeoutMs } = request;
  const content = await encode(request.body);
  for (const signal of signals) signal.throwIfAborted();
  const url = new URL(request.url);
  const headers = {
    ...request.headers,
    'accept-encoding': 'gzip',
    ...(content && { 'content-type': content.type, 'content-length': content.bytes.byteLength }),
  };
  const outgoing = (url.protocol === 'https:' ? https : http).request(url, { method, headers });
  let endedBy: Error | undefined;
  const end = (reason: string): void => void outgoing.destroy((endedBy = new Error(reason)));
  const cancel = (): void => end('the request was cancelled');
  const timer = setTimeout(end, timeoutMs, `timeout after ${timeoutMs / 1_000} s`);
  for (const signal of signals) signal.addEventListener('abort', cancel);
  try {
    const incoming = await new Promise<IncomingMessage>((resolve, reject) => {
      outgoing.on('response', resolve).on('error', reject).end(content?.bytes);
    });
    const response = await receive(incoming, request);
    // A response without a length looks complete when its connection ends.
    if (endedBy !== undefined) throw endedBy;
    return response;
  } catch (error) {
    throw endedBy ?? error;
  } finally {
    clearTimeout(timer);
    for (const signal of signals) signal.removeEventListener('abort', cancel);
  }
}

async function encode(body: unknown): Promise<{ type: string; bytes: Uint8Array } | undefined> {
  if (body === undefined) return undefined;
  if (!(body instanceof FormData))
    return { type: 'application/json; charset=utf-8', bytes: Buffer.from(JSON.stringify(body)) };
  const form = new Response(body);
  return { type: form.headers.get('content-type') ?? '', bytes: await form.bytes() };
}

async function receive(incoming: IncomingMessage, { bytesMax, read }: HttpRequest): Promise<HttpResponse> {
  const status = incoming.statusCode ?? 0;
  // Only `set-cookie` is a list, and nobody reads it.
  const headers = incoming.headers as HttpResponse['headers'];
  const isPacked = headers['content-encoding'] === 'gzip' && status !== 204;
  // The reader of the result gets the errors of both streams.
  const body: Readable = isPacked ? pipeline(incoming, createGunzip(), () => undefined) : incoming;
  let bytes = 0;
  async function* limited(): AsyncGenerator<Uint8Array> {
    for await (const chunk of body as AsyncIterable<Buffer>) {
      bytes += chunk.byteLength;
      if (bytes > bytesMax) return;
      yield chunk;
    }
  }
  let chunks: Uint8Array[] = [];
  try {
    if (read === undefined || status >= 300) chunks = await Array.fromAsync(limited());
    else await read(limited());
  } finally {
    // This closes the connection only when the response was not read to its end.
    incoming.destroy();
  }
  if (bytes > bytesMax) return { status: TOO_LARGE, headers: {}, data: { message: tooLargeText(bytesMax) } };
  return { status, headers, data: decode(Buffer.concat(chunks), headers['content-type'] ?? '') };
}

export function tooLargeText(bytesMax: number): string {
  return `the response is larger than ${Math.round(bytesMax / 1_048_576)} MiB`;
}

function decode(bytes: Buffer, type: string): unknown {
  const text = new TextDecoder().decode(bytes);
  if (!/^application\/json\b/i.test(type)) return cleanText(text);
  try {
    const value: unknown = JSON.parse(text);
    return UNCLEAN_ESCAPE.test(text) ? cleanText(value) : value;
  } catch {
    // The caller reports the unknown form.
    return cleanText(text);
  }
}
