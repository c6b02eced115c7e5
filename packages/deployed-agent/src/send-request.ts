import http, { type IncomingMessage } from 'node:http';
import https from 'node:https';
import { Readable } from 'node:stream';

const REDIRECTS = new Set([301, 302, 303, 307, 308]);

export interface OutgoingRequest {
  readonly method: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string | Uint8Array | Readable | undefined;
  /** Also ends the reading of the response. */
  readonly signal: AbortSignal;
}

/**
 * Sends a request, and rejects a redirect. The caller reads the response to its end. Each task starts a new process, in which `fetch` would
 * need several times the processor time.
 */
export function sendRequest(
  url: string | URL,
  { body, ...options }: OutgoingRequest,
): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    const address = new URL(url);
    const request = (address.protocol === 'https:' ? https : http).request(address, options, (response) => {
      if (!REDIRECTS.has(response.statusCode ?? 0)) return resolve(response);
      response.destroy();
      reject(new Error(`${address.origin} answered with a redirect`));
    });
    request.on('error', reject);
    if (!(body instanceof Readable)) return void request.end(body);
    body.on('error', (cause) => request.destroy(cause)).pipe(request);
    // The sender of the body may read its answer only after it has sent everything.
    request.on('close', () => body.unpipe(request).resume());
  });
}
