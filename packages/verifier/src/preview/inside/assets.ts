/** Loads the files of other hosts through the egress proxy, which decides about the host and sends no header of the page. */
import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';

const FILES_MAX = 300;
const FILE_BYTES_MAX = 10 * 1024 * 1024;
const TOTAL_BYTES_MAX = 100 * 1024 * 1024;
const TIMEOUT_MS = 8_000;

/** The names of the DevTools protocol. */
export const ASSET_TYPES = ['Stylesheet', 'Script', 'Font', 'Image'];

export type Asset =
  | 'blocked'
  | 'unreachable'
  | { readonly responseCode: number; readonly responseHeaders: readonly object[]; readonly body: string };

/** Each file is loaded once for all pages. */
export class Assets {
  readonly #proxy: string | undefined;
  readonly #loaded = new Map<string, Promise<Asset>>();
  #bytes = 0;

  constructor(proxy: string | undefined) {
    this.#proxy = proxy;
  }

  async load(url: string): Promise<Asset> {
    if (this.#proxy === undefined || (this.#loaded.size >= FILES_MAX && !this.#loaded.has(url)))
      return 'blocked';
    const address = new URL(`/asset?${new URLSearchParams({ url })}`, this.#proxy);
    return await this.#loaded.getOrInsertComputed(url, () =>
      this.#request(address).catch(() => 'unreachable' as const),
    );
  }

  async #request(address: URL): Promise<Asset> {
    const request = get(address, { agent: false, signal: AbortSignal.timeout(TIMEOUT_MS) });
    const [answer] = (await once(request, 'response')) as [IncomingMessage];
    request.on('error', () => undefined);
    const chunks: Buffer[] = [];
    let bytes = 0;
    for await (const chunk of answer as AsyncIterable<Buffer>) {
      [bytes, this.#bytes] = [bytes + chunk.length, this.#bytes + chunk.length];
      if (bytes > FILE_BYTES_MAX || this.#bytes > TOTAL_BYTES_MAX) return 'blocked';
      chunks.push(chunk);
    }
    const { statusCode = 0, headers } = answer;
    if (headers['whoosh-asset'] === undefined) return statusCode < 500 ? 'blocked' : 'unreachable';
    if (statusCode >= 500 || statusCode === 429) return 'unreachable';
    // Fonts, modules and files with an integrity hash need the first header.
    const sent = {
      'access-control-allow-origin': '*',
      'content-type': headers['content-type'],
      location: headers.location,
    };
    return {
      responseCode: statusCode,
      responseHeaders: Object.entries(sent).flatMap(([name, value]) => (value ? { name, value } : [])),
      body: Buffer.concat(chunks).toString('base64'),
    };
  }
}
